// NuRaft's log store, state manager and state machine, on the simulated disk.
#pragma once

#include <deque>
#include <iostream>
#include <map>

#include "entries.hxx"

// What the server did because of the current input.
inline json did = json::array();

inline void write_record(const char* file, const json& record, const json& is = nullptr) {
    did.push_back({{"write", record}, {"file", file}});
    if (!is.is_null()) did.back()["is"] = is;
}

inline void sync_file(const char* file) { did.push_back({{"sync", file}}); }

// Follows the comments in log_store.hxx. Snapshots are in the same file as the entries.
struct Log : log_store {
    std::deque<Entry> entries;
    ulong start = 1;
    ptr<snapshot> last_snapshot;
    ptr<snapshot> received;  // complete, but not installed yet
    std::map<ulong, std::string> digests;  // each snapshot's data, by its index. A leader may still be sending an older snapshot

    void recover(const json& record) {
        if (record.contains("entry")) put(record["index"], decode(record["entry"]));
        if (record.contains("snapshot")) {
            last_snapshot = snapshot::deserialize(*from_hex(record["snapshot"]));
            digests[last_snapshot->get_last_log_idx()] = record["digest"];
        }
        if (record.contains("compact")) remove_up_to(record["compact"]);
    }

    void put(ulong index, const Entry& entry) {
        entries.resize(index - start);
        entries.push_back(copy_of(entry));
    }

    void remove_up_to(ulong index) {
        for (; start <= index; start++)
            if (!entries.empty()) entries.pop_front();
    }

    bool has(ulong index) const { return start <= index && index < next_slot(); }

    Entry get(ulong index) const {
        return has(index) ? copy_of(entries[index - start]) : cs_new<log_entry>(0, buffer::alloc(sizeof(ulong)));
    }

    ulong next_slot() const override { return start + entries.size(); }
    ulong start_index() const override { return start; }
    Entry last_entry() const override { return get(next_slot() - 1); }
    Entry entry_at(ulong index) override { return get(index); }
    ulong term_at(ulong index) override { return has(index) ? entries[index - start]->get_term() : 0; }

    ptr<Entries> log_entries(ulong from, ulong end) override {
        auto found = cs_new<Entries>();
        for (ulong index = from; index < end; index++) found->push_back(get(index));
        return found;
    }

    ulong append(Entry& entry) override {
        write_at(next_slot(), entry);
        return next_slot() - 1;
    }

    void write_at(ulong index, Entry& entry) override {
        if (index < start) {
            std::cerr << "NuRaft overwrites entry " << index << ", which a snapshot has replaced\n";
            std::_Exit(1);
        }
        ulong previous_term = index == start && last_snapshot ? last_snapshot->get_last_log_term() : term_at(index - 1);
        put(index, entry);
        write_record("log", {{"index", index}, {"entry", encode(entry)}},
                     {{"log", {{"from", index}, {"entries", describe({entry}, previous_term)}}}});
    }

    void end_of_append_batch(ulong, ulong) override { flush(); }

    bool flush() override {
        sync_file("log");
        return true;
    }

    // NuRaft compacts the log before it applies a received snapshot. One record has both, so that no crash separates them.
    bool compact(ulong index) override {
        json record = {{"compact", index}}, is;
        if (received) {
            last_snapshot = std::move(received);
            record["snapshot"] = to_hex(last_snapshot->serialize());
            record["digest"] = digests.at(last_snapshot->get_last_log_idx());
            is["snapshot"] = {{"index", index}, {"term", last_snapshot->get_last_log_term()}};
        }
        remove_up_to(index);
        write_record("log", record, is);
        return flush();
    }

    // Only for a new server that lacks at least log_sync_stop_gap_ entries, 99,999 by default.
    ptr<buffer> pack(ulong, int32) override { std::abort(); }
    void apply_pack(ulong, buffer&) override { std::abort(); }
};

// Stores the term, the vote and the committed configuration.
struct StateManager : state_mgr {
    int id;
    std::set<int> first_voters, first_members;  // the other members are learners
    ptr<Log> log = cs_new<Log>();
    std::string state, config;  // as last saved
    bool in_election = false;   // NuRaft is also a candidate while it only asks for PreVotes

    StateManager(int id, const std::set<int>& first_voters, const std::set<int>& first_members, const json& disk)
        : id(id), first_voters(first_voters), first_members(first_members) {
        for (auto& record : disk) {
            state = record.value("state", state);
            config = record.value("config", config);
            log->recover(record);
        }
    }

    bool waits_for_invitation() const { return config.empty() && !first_members.count(id); }

    ptr<cluster_config> load_config() override {
        if (!config.empty()) return cluster_config::deserialize(*from_hex(config));
        auto first = cs_new<cluster_config>();
        for (int member : waits_for_invitation() ? std::set<int>{id} : first_members) {
            auto server = cs_new<srv_config>(member, name_of(member));
            server->set_learner(first_members.count(member) && !first_voters.count(member));
            first->get_servers().push_back(server);
        }
        return first;
    }

    void save_config(const cluster_config& next) override {
        config = to_hex(next.serialize());
        write_record("config", {{"config", config}});
        sync_file("config");
    }

    ptr<srv_state> read_state() override { return state.empty() ? cs_new<srv_state>() : srv_state::deserialize(*from_hex(state)); }

    void save_state(const srv_state& next) override {
        if (next.get_term() > read_state()->get_term()) in_election = next.get_voted_for() == id;
        state = to_hex(next.serialize());
        write_record("state", {{"state", state}}, {{"currentTerm", next.get_term()}, {"votedFor", vote_of(next)}});
        sync_file("state");
    }

    ptr<log_store> load_log_store() override { return log; }
    int32 server_id() override { return id; }

    void system_exit(int code) override {
        std::cerr << "NuRaft calls system_exit(" << code << ")\n";
        std::_Exit(1);
    }
};

// Keeps a hash of the applied values, which is also the only object in a snapshot.
struct StateMachine : state_machine {
    ptr<Log> log;
    ulong applied = 0;
    std::string digest = "0";

    explicit StateMachine(ptr<Log> log) : log(log) {
        if (log->last_snapshot) apply_snapshot(*log->last_snapshot);
    }

    ptr<buffer> commit(ulong index, buffer& value) override {
        digest = std::to_string(std::hash<std::string>()(digest + text_of(value)));
        did.push_back({{"apply", {{"index", index}, {"value", text_of(value)}, {"contents", digest}}}});
        applied = index;
        return nullptr;
    }

    void commit_config(ulong index, ptr<cluster_config>&) override { applied = index; }
    ulong last_commit_index() override { return applied; }
    ptr<snapshot> last_snapshot() override { return log->last_snapshot; }

    void create_snapshot(snapshot& taken, async_result<bool>::handler_type& done) override {
        log->last_snapshot = snapshot::deserialize(*taken.serialize());
        log->digests[taken.get_last_log_idx()] = digest;
        write_record("log", {{"snapshot", to_hex(taken.serialize())}, {"digest", digest}});
        bool stored = log->flush();
        ptr<std::exception> no_error;
        done(stored, no_error);
    }

    int read_logical_snp_obj(snapshot& sent, void*&, ulong, ptr<buffer>& data, bool& is_last) override {
        data = buffer_of(log->digests.at(sent.get_last_log_idx()));
        is_last = true;
        return 0;
    }

    void save_logical_snp_obj(snapshot& sent, ulong& object, buffer& data, bool, bool) override {
        log->received = snapshot::deserialize(*sent.serialize());
        log->digests[sent.get_last_log_idx()] = text_of(data);
        object++;
    }

    bool apply_snapshot(snapshot& installed) override {
        applied = installed.get_last_log_idx();
        digest = log->digests.at(applied);
        return true;
    }
};
