// NuRaft's calls, as a request and a response on the simulated network.
#pragma once

#include <unistd.h>

#include <map>

#include "storage.hxx"

// The meaning of a request, or null if the Raft paper does not have it.
inline json describe(req_msg& request) {
    ulong term = request.get_term(), index = request.get_last_log_idx(), log_term = request.get_last_log_term();
    switch (request.get_type()) {
        case request_vote_request:
            return {{"type", "RequestVote"}, {"term", term}, {"lastLogIndex", index}, {"lastLogTerm", log_term}};
        case append_entries_request:
            return {{"type", "AppendEntries"}, {"term", term}, {"prevLogIndex", index}, {"prevLogTerm", log_term},
                    {"entries", describe(request.log_entries(), log_term)}, {"leaderCommit", request.get_commit_idx()}};
        case install_snapshot_request:
            return {{"type", "AppendEntries"}, {"term", term}, {"prevLogIndex", 0}, {"prevLogTerm", 0},
                    {"entries", {{"length", index}, {"lastTerm", log_term}}}, {"leaderCommit", index}};
        default:
            return nullptr;
    }
}

inline json describe(resp_msg& response, req_msg& request) {
    bool accepted = response.get_accepted();
    auto matches = [&](ulong index) -> json {
        return {{"type", "AppendEntriesResponse"}, {"term", response.get_term()}, {"success", accepted}, {"matchIndex", index}};
    };
    switch (response.get_type()) {
        case request_vote_response:
            return {{"type", "RequestVoteResponse"}, {"term", response.get_term()}, {"voteGranted", accepted}};
        case append_entries_response:
            return matches(accepted ? response.get_next_idx() - 1 : request.get_last_log_idx());
        case install_snapshot_response:
            return matches(accepted ? request.get_last_log_idx() : 0);
        default:
            return nullptr;
    }
}

inline void send_message(const json& message, int to, const json& is) {
    did.push_back({{"send", message}, {"to", name_of(to)}});
    if (!is.is_null()) did.back()["is"] = is;
}

inline void send_request(const std::string& call, req_msg& request) {
    json entries = json::array();
    for (auto& entry : request.log_entries()) entries.push_back(encode(entry));
    send_message({{"request", call}, {"type", request.get_type()}, {"term", request.get_term()}, {"from", request.get_src()},
                  {"logTerm", request.get_last_log_term()}, {"logIndex", request.get_last_log_idx()},
                  {"commit", request.get_commit_idx()}, {"entries", entries}},
                 request.get_dst(), describe(request));
}

inline ptr<req_msg> request_of(const json& message, int to) {
    auto request = cs_new<req_msg>(message["term"], message["type"], message["from"], to, message["logTerm"],
                                   message["logIndex"], message["commit"]);
    for (auto& entry : message["entries"]) request->log_entries().push_back(decode(entry));
    return request;
}

inline void send_response(const std::string& call, resp_msg& response, req_msg& request) {
    json message = {{"response", call}, {"type", response.get_type()}, {"term", response.get_term()},
                    {"next", response.get_next_idx()}, {"accepted", response.get_accepted()}};
    if (response.get_ctx()) message["context"] = to_hex(response.get_ctx());
    send_message(message, request.get_src(), describe(response, request));
}

// The calls of one server that wait for their responses.
struct Transport : rpc_client_factory {
    struct Call {
        ptr<req_msg> request;
        rpc_handler done;
        long deadline;
    };

    struct Connection : rpc_client {
        Transport& transport;
        uint64_t id;

        explicit Connection(Transport& transport) : transport(transport), id(++transport.connections) {}
        uint64_t get_id() const override { return id; }
        bool is_abandoned() const override { return false; }

        void send(ptr<req_msg>& request, rpc_handler& done, uint64_t) override {
            transport.calls[++last_call] = {request, done, transport.ticks + transport.timeout};
            send_request(process + std::to_string(last_call), *request);
        }
    };

    // A call's name is unique over all starts, so that no response reaches a server that has restarted since.
    static inline const std::string process = std::to_string(getpid()) + ".";
    static inline long last_call = 0;

    std::map<long, Call> calls;
    long ticks = 0, timeout = 0, connections = 0;

    ptr<rpc_client> create_client(const std::string&) override { return cs_new<Connection>(*this); }

    void receive_response(const json& message) {
        std::string name = message["response"];
        if (name.rfind(process, 0) != 0) return;
        auto found = calls.extract(std::stol(name.substr(process.size())));
        if (!found) return;
        Call& call = found.mapped();
        auto response = cs_new<resp_msg>(message["term"], message["type"], call.request->get_dst(), call.request->get_src(),
                                         message["next"], message["accepted"]);
        if (message.contains("context")) response->set_ctx(from_hex(message["context"]));
        ptr<rpc_exception> no_error;
        call.done(response, no_error);
    }

    // Ends the oldest call with an error if it is overdue, and returns whether it was.
    bool fail_overdue_call() {
        if (calls.empty() || calls.begin()->second.deadline > ticks) return false;
        Call call = calls.extract(calls.begin()).mapped();
        ptr<resp_msg> no_response;
        auto error = cs_new<rpc_exception>("timeout", call.request);
        call.done(no_response, error);
        return true;
    }
};
