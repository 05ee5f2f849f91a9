// Connects NuRaft to `raft conform`: its clock, timers and background threads, and the inputs.
//
// The adapter needs C++17 on Linux and nlohmann's JSON library. It shortens the timeouts and sets reserved_log_items_
// to 0, which matters only with snapshots. Learners are part of the initial configuration, and are promoted and demoted
// with flip_learner_flag. A call consists of two messages and fails after the maximum election timeout.
//
// Each entry is one write, fsynced at the end of a batch. Term and vote are written together, to a separate file. The
// state machine is a hash of the applied values, which is the only object of each snapshot. A proposal's reply is the
// result of append_entries, with async_handler and without auto-forwarding.
//
// No saved schedule duplicates a message, and only one has crashes. Random runs report three more behaviors. They are
// not counted as findings, because none is known to lose data unless a message is duplicated:
// - A follower keeps entries that conflict with an installed snapshot until the leader sends later ones.
// - A joining server installs a snapshot from an older term.
// - A follower with a snapshot receives the log's first entries again and overwrites them. The log store then exits.
#include <libnuraft/peer.hxx>

#include <list>
#include <utility>

#include "transport.hxx"

constexpr int TICK_MS = 10;

// NuRaft reads both clocks itself, and seeds its election timeouts with the system clock.
static long clock_ms, clock_seed;

std::chrono::steady_clock::time_point std::chrono::steady_clock::now() noexcept {
    return time_point(hours(24) + milliseconds(clock_ms));
}

std::chrono::system_clock::time_point std::chrono::system_clock::now() noexcept {
    return time_point(milliseconds(clock_ms) + nanoseconds(clock_seed));
}

// It also sleeps at each start.
extern "C" int nanosleep(const timespec*, timespec*) { return 0; }

struct Timers : delayed_task_scheduler {
    struct Timer {
        long due;
        ptr<delayed_task> task;
    };
    std::list<Timer> timers;

    void schedule(ptr<delayed_task>& task, int32 delay_ms) override {
        cancel_impl(task);
        task->reset();
        timers.push_back({clock_ms + delay_ms, task});
    }

    void cancel_impl(ptr<delayed_task>& task) override {
        timers.remove_if([&](Timer& timer) { return timer.task == task; });
    }

    // Runs the first timer that is due, and returns whether there was one.
    bool run_due_timer() {
        for (auto [due, task] : timers) {
            if (due > clock_ms) continue;
            cancel_impl(task);
            task->execute();
            return true;
        }
        return false;
    }
};

// With a global manager, NuRaft starts no threads, and asks the manager to run their work.
struct Background : global_mgr {
    bool append = false, commit = false;

    void init_raft_server(raft_server*) override {}
    void close_raft_server(raft_server*) override {}
    void request_append(ptr<raft_server>) override { append = true; }
    void request_commit(ptr<raft_server>) override { commit = true; }
};

// A subclass only to reach protected members: it overrides nothing.
struct Raft : raft_server {
    using raft_server::append_entries_in_bg_exec, raft_server::commit_in_bg_exec, raft_server::process_req;
    using raft_server::election_task_, raft_server::peers_, raft_server::role_, raft_server::state_;
    using raft_server::raft_server;
};

static bool uses(const json& start, const char* feature) {
    json with = start.value("with", json::array());
    return std::count(with.begin(), with.end(), feature);
}

static raft_params parameters(const json& start) {
    raft_params params;
    params.election_timeout_lower_bound_ = TICK_MS * start["minElectionTimeout"].get<int>();
    params.election_timeout_upper_bound_ = TICK_MS * start["maxElectionTimeout"].get<int>();
    params.heart_beat_interval_ = TICK_MS * start["heartbeatInterval"].get<int>();
    params.max_append_size_ = start["maxEntries"];
    params.rpc_failure_backoff_ = params.heart_beat_interval_;
    params.reserved_log_items_ = 0;  // so that leaders send snapshots
    params.return_method_ = raft_params::async_handler;
    return params;
}

struct Server {
    long now_ms = 0, seed;
    bool members, learners;
    ptr<StateManager> storage;
    ptr<Transport> transport = cs_new<Transport>();
    ptr<Timers> timers = cs_new<Timers>();
    Background background;
    ptr<Raft> raft;

    explicit Server(const json& start) : members(uses(start, "members")), learners(uses(start, "learners")) {
        int id = id_of(start["id"]);
        clock_ms = 0;
        clock_seed = seed = std::hash<std::string>()(start["seed"].dump() + name_of(id)) % 1000000000;
        std::set<int> voters = ids_of(start.contains("voters") ? start["voters"][0] : start["servers"]);
        storage = cs_new<StateManager>(id, voters, learners ? ids_of(start["servers"]) : voters, start["disk"]);
        transport->timeout = start["maxElectionTimeout"];

        raft_server::init_options options;
        options.start_server_in_constructor_ = false;
        options.raft_callback_ = [this](cb_func::Type event, cb_func::Param*) {
            if (event == cb_func::BecomeFollower || event == cb_func::BecomeLeader) storage->in_election = false;
            return cb_func::Ok;
        };
        raft = cs_new<Raft>(new context(storage, cs_new<StateMachine>(storage->log), nullptr, nullptr, transport, timers,
                                        parameters(start), &background),
                            options);
        raft->start_server(/* skip_initial_election_timeout */ storage->waits_for_invitation());
    }

    ~Server() {
        raft->shutdown();
        transport->calls.clear();
    }

    json state() {
        bool leads = raft->role_ == srv_role::leader;
        json state = {{"currentTerm", raft->get_term()},
                      {"votedFor", vote_of(*raft->state_)},
                      {"role", leads ? "Leader" : storage->in_election ? "Candidate" : "Follower"},
                      {"commitIndex", raft->get_target_committed_log_idx()}};
        if (leads)
            for (auto& [id, peer] : raft->peers_) state["matchIndex"][name_of(id)] = peer->get_matched_idx();
        if (members && !storage->waits_for_invitation()) state["voters"] = describe(*raft->get_config());
        return state;
    }

    void handle(const json& input) {
        clock_ms = now_ms;
        clock_seed = seed;
        if (input.contains("tick")) tick();
        if (input.contains("electionTimeout")) election_timeout();
        if (input.contains("message")) receive(input["message"]);
        if (input.contains("propose")) propose(input["propose"]["value"], input["propose"]["id"]);
        if (input.contains("transfer")) raft->yield_leadership(false, id_of(input["transfer"]["to"]));
        if (input.contains("compact")) raft->create_snapshot();
        if (input.contains("changeVoters")) change_voters(ids_of(input["changeVoters"]["voters"].back()));
        run_background_work();
        now_ms = clock_ms;
    }

    void run_background_work() {
        while (background.append || background.commit) {
            if (std::exchange(background.append, false)) raft->append_entries_in_bg_exec();
            if (std::exchange(background.commit, false)) raft->commit_in_bg_exec();
        }
    }

    // Each call that fails and each timer is a step of its own.
    void tick() {
        clock_ms += TICK_MS;
        transport->ticks++;
        while (transport->fail_overdue_call() || timers->run_due_timer()) {
            run_background_work();
            did.push_back({{"state", state()}});
        }
    }

    // NuRaft ignores an election timer that fires early, so the clock jumps to it.
    void election_timeout() {
        for (auto [due, task] : timers->timers) {
            if (task != raft->election_task_) continue;
            clock_ms = std::max(clock_ms, due);
            timers->cancel_impl(task);
            return task->execute();
        }
    }

    void receive(const json& message) {
        if (message.contains("response")) return transport->receive_response(message);
        auto request = request_of(message, raft->get_id());
        if (auto response = raft->process_req(*request, {})) send_response(message["request"], *response, *request);
    }

    // Any other result code, such as CANCELLED, leaves the outcome open.
    void propose(const std::string& value, const std::string& id) {
        raft->append_entries({buffer_of(value)})->when_ready([id](cmd_result<ptr<buffer>>& result, ptr<std::exception>&) {
            auto reply = [&](const char* outcome) { did.push_back({{"reply", {{"id", id}, {"outcome", outcome}}}}); };
            if (result.get_result_code() == cmd_result_code::OK) reply("committed");
            if (result.get_result_code() == cmd_result_code::NOT_LEADER) reply("rejected");
        });
    }

    // NuRaft adds, removes, promotes or demotes one server at a time.
    void change_voters(const std::set<int>& wanted) {
        std::set<int> current = voters_of(*raft->get_config());
        for (int id : wanted)
            if (!current.count(id)) return void(learners ? raft->flip_learner_flag(id, false) : raft->add_srv(srv_config(id, name_of(id))));
        for (int id : current)
            if (!wanted.count(id)) return void(learners ? raft->flip_learner_flag(id, true) : raft->remove_srv(id));
    }
};

int main() {
    // NuRaft exits if its connections are busy at 20 election timeouts. Here, these can follow each other without a tick.
    auto limits = raft_server::get_raft_limits();
    limits.busy_connection_limit_ = 0;
    raft_server::set_raft_limits(limits);

    std::ios::sync_with_stdio(false);
    std::map<int, std::unique_ptr<Server>> servers;
    for (std::string line; std::getline(std::cin, line);) {
        json input = json::parse(line);
        if (input.contains("start") && !input["start"].contains("disk")) {
            std::cout << R"({"protocol":3,"reuse":true,"many":true,"with":["transfer","snapshots","members","learners","one-voter"],)"
                      << R"("replies":true,"votersTakeEffect":"committed"})" << std::endl;
            continue;
        }
        auto& server = servers[input.value("server", 0)];
        if (input.contains("start")) {
            server.reset();
            did.clear();
            server = std::make_unique<Server>(input["start"]);
        } else {
            server->handle(input);
        }
        std::cout << json{{"did", did}, {"state", server->state()}} << '\n';
        did.clear();
        if (!input.value("more", false)) std::cout.flush();
    }
    std::cout.flush();
    std::_Exit(0);
}
