/* Connects unmodified willemt/raft to the protocol of `raft conform`. Its arguments are the options to test: snapshots, members,
 * one-voter. It needs Jansson.
 *
 * The adapter also implements snapshot transfer and the steps of a membership change, which the library leaves to the
 * application. Each callback is one write, fsynced immediately. The state machine is a hash of the applied values,
 * which the adapter saves and loads itself.
 *
 * A proposal is rejected if raft_recv_entry returns RAFT_ERR_NOT_LEADER. Otherwise its client waits for
 * raft_msg_entry_response_committed, as in the library's README.
 *
 * Records, messages and entries are JSON arrays and objects of this program's own, which it gets back unchanged. */
#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "raft.h"

static raft_server_t *raft;
static json_t *servers;         /* the names; a node's id is its position */
static json_t *did;             /* the answer to the current input */
static json_t *snapshot;        /* [index, term, [[id, votes], ...], digest] */
static uint32_t digest;         /* the state machine: a hash of the applied values */
static bool restoring;          /* the disk is read: nothing is written */
static uint64_t seed;

/* The library draws its election timeouts with rand(). This one depends on the run and the server only. */
int rand(void)
{
    seed = seed * 6364136223846793005ULL + 1442695040888963407ULL;
    return (int)(seed >> 33);
}

static const char *name(raft_node_id_t id) { return json_string_value(json_array_get(servers, (size_t)id)); }

static raft_node_id_t id_of(const char *n)
{
    for (size_t k = 0; k < json_array_size(servers); k++)
        if (strcmp(name((int)k), n) == 0)
            return (raft_node_id_t)k;
    abort();
}

/* ---- entries: the buffer of each is JSON: the value or, in a change of members, {"node":2,"voters":["n1","n2"]} */

static json_t *describe(const raft_entry_t *e, int n)
{
    json_t *all = json_array();
    for (int k = 0; k < n; k++) {
        json_t *data = e[k].data.buf, *one = json_pack("{s:I}", "term", (json_int_t)e[k].term);
        if (raft_entry_is_voting_cfg_change((raft_entry_t *)&e[k]))
            json_object_set_new(one, "voters", json_pack("[O]", json_object_get(data, "voters")));
        else if (raft_entry_is_cfg_change((raft_entry_t *)&e[k]))
            json_object_set_new(one, "value", json_string(""));
        else
            json_object_set(one, "value", data);
        json_array_append_new(all, one);
    }
    return all;
}

static json_t *encode(const raft_entry_t *e, int n)
{
    json_t *all = json_array();
    for (int k = 0; k < n; k++)
        json_array_append_new(all, json_pack("[I,i,i,O]", (json_int_t)e[k].term, e[k].id, e[k].type, (json_t *)e[k].data.buf));
    return all;
}

static raft_entry_t decode(json_t *own)
{
    raft_entry_t e = {0};
    json_int_t term;
    json_t *value;
    json_unpack(own, "[I,i,i,O]", &term, &e.id, &e.type, &value);
    e.term = term;
    e.data.buf = value;
    e.data.len = (unsigned)json_string_length(value);
    return e;
}

/* ---- what the library does */

static void add(json_t *deed) { json_array_append_new(did, deed); }

static void wrote(json_t *record, json_t *is)
{
    add(json_pack("{s:o,s:o}", "write", record, "is", is));
    add(json_pack("{s:b}", "sync", 1));
}

static void send_to(raft_node_id_t to, const char *type, json_t *own, json_t *is)
{
    json_object_set_new(is, "type", json_string(type));
    add(json_pack("{s:{s:s,s:i,s:o},s:s,s:o}", "send", "type", type, "from", raft_get_nodeid(raft), "body", own, "to", name(to), "is", is));
}

static int persist_term(raft_server_t *r, void *u, raft_term_t term, raft_node_id_t vote)
{
    (void)r, (void)u, (void)vote;
    if (!restoring)
        wrote(json_pack("{s:I}", "term", (json_int_t)term), json_pack("{s:I,s:n}", "currentTerm", (json_int_t)term, "votedFor"));
    return 0;
}

static int persist_vote(raft_server_t *r, void *u, raft_node_id_t vote)
{
    (void)u;
    if (!restoring)
        wrote(json_pack("{s:i}", "vote", vote),
              json_pack("{s:I,s:s}", "currentTerm", (json_int_t)raft_get_current_term(r), "votedFor", name(vote)));
    return 0;
}

static int log_offer(raft_server_t *r, void *u, raft_entry_t *e, raft_index_t index)
{
    (void)r, (void)u;
    if (!restoring)
        wrote(json_pack("{s:o}", "append", encode(e, 1)), json_pack("{s:{s:I,s:o}}", "log", "from", (json_int_t)index, "entries", describe(e, 1)));
    return 0;
}

static int log_pop(raft_server_t *r, void *u, raft_entry_t *e, raft_index_t index)
{
    (void)r, (void)u, (void)e;
    wrote(json_pack("{s:I}", "pop", (json_int_t)index), json_pack("{s:{s:I,s:[]}}", "log", "from", (json_int_t)index, "entries"));
    return 0;
}

static int log_poll(raft_server_t *r, void *u, raft_entry_t *e, raft_index_t index)
{
    (void)r, (void)u, (void)e, (void)index;   /* the record of the snapshot has discarded it */
    return 0;
}

static int send_requestvote(raft_server_t *r, void *u, raft_node_t *to, msg_requestvote_t *m)
{
    (void)r, (void)u;
    send_to(raft_node_get_id(to), "RequestVote",
            json_pack("[I,i,I,I]", (json_int_t)m->term, m->candidate_id, (json_int_t)m->last_log_idx, (json_int_t)m->last_log_term),
            json_pack("{s:I,s:I,s:I}", "term", (json_int_t)m->term, "lastLogIndex", (json_int_t)m->last_log_idx, "lastLogTerm",
                      (json_int_t)m->last_log_term));
    return 0;
}

static int send_appendentries(raft_server_t *r, void *u, raft_node_t *to, msg_appendentries_t *m)
{
    (void)r, (void)u;
    send_to(raft_node_get_id(to), "AppendEntries",
            json_pack("[I,I,I,I,o]", (json_int_t)m->term, (json_int_t)m->prev_log_idx, (json_int_t)m->prev_log_term,
                      (json_int_t)m->leader_commit, encode(m->entries, m->n_entries)),
            json_pack("{s:I,s:I,s:I,s:I,s:o}", "term", (json_int_t)m->term, "prevLogIndex", (json_int_t)m->prev_log_idx, "prevLogTerm",
                      (json_int_t)m->prev_log_term, "leaderCommit", (json_int_t)m->leader_commit, "entries", describe(m->entries, m->n_entries)));
    return 0;
}

static void answer_append(raft_node_id_t to, const msg_appendentries_response_t *m)
{
    send_to(to, "AppendEntriesResponse",
            json_pack("[I,i,I,I]", (json_int_t)m->term, m->success, (json_int_t)m->current_idx, (json_int_t)m->first_idx),
            json_pack("{s:I,s:b,s:I}", "term", (json_int_t)m->term, "success", m->success, "matchIndex",
                      (json_int_t)(m->success ? m->current_idx : m->first_idx - 1)));
}

/* ---- members: a server joins without a vote until it has the log, and leaves after its vote is gone */

static bool contains(json_t *all, json_t *one)
{
    size_t k;
    json_t *other;
    json_array_foreach(all, k, other)
        if (json_equal(other, one))
            return true;
    return false;
}

static json_t *voters(void)
{
    json_t *all = json_array();
    for (int k = 0; k < raft_get_num_nodes(raft); k++) {
        raft_node_t *node = raft_get_node_from_idx(raft, k);
        if (raft_node_is_active(node) && raft_node_is_voting(node))
            json_array_append_new(all, json_string(name(raft_node_get_id(node))));
    }
    return all;
}

static int node_of(raft_server_t *r, void *u, raft_entry_t *e, raft_index_t index)
{
    (void)r, (void)u, (void)index;
    return (int)json_integer_value(json_object_get(e->data.buf, "node"));
}

/* A server cannot return with the same id: when it reads the log, it is inactive from its removal on. */
static bool was_removed(raft_node_id_t id)
{
    for (raft_index_t i = 1; i <= raft_get_current_idx(raft); i++) {
        raft_entry_t *e = raft_get_entry_from_idx(raft, i);
        if (e != NULL && e->type == RAFT_LOGTYPE_DEMOTE_NODE && node_of(raft, NULL, e, i) == id)
            return true;
    }
    return false;
}

/* Appends a change of this type to the log of the leader. */
static int change(int type, raft_node_id_t id)
{
    size_t k;
    json_t *one, *after = json_array(), *now = voters();
    json_array_foreach(now, k, one)
        if (id_of(json_string_value(one)) != id)
            json_array_append(after, one);
    if (type == RAFT_LOGTYPE_ADD_NODE)
        json_array_append_new(after, json_string(name(id)));
    json_decref(now);
    msg_entry_t e = {.type = type, .data = {json_pack("{s:i,s:o}", "node", id, "voters", after), 1}};
    msg_entry_response_t response;
    return raft_recv_entry(raft, &e, &response);
}

/* The changes that follow from an earlier one. Each is a step of its own, after the input. */
static struct { int type; raft_node_id_t id; } next[64];
static int changes;

static int has_sufficient_logs(raft_server_t *r, void *u, raft_node_t *node)
{
    (void)r, (void)u;
    if (was_removed(raft_node_get_id(node)))
        return 0;
    next[changes].type = RAFT_LOGTYPE_ADD_NODE;
    next[changes++].id = raft_node_get_id(node);
    return 0;
}

static void change_voters(json_t *wanted)
{
    json_t *one, *now = voters();
    size_t k;
    int added = 0, removed = 0;
    raft_node_id_t id = -1;
    json_array_foreach(wanted, k, one)
        if (!contains(now, one))
            added++, id = id_of(json_string_value(one));
    json_array_foreach(now, k, one)
        if (!contains(wanted, one))
            removed++, id = id_of(json_string_value(one));
    json_decref(now);
    if (added + removed != 1 || (added > 0 && was_removed(id)))
        return;   /* the library changes one server at a time */
    raft_node_t *node = raft_get_node(raft, id);
    if (removed > 0)
        change(RAFT_LOGTYPE_DEMOTE_NODE, id);
    else
        change(node != NULL && raft_node_has_sufficient_logs(node) ? RAFT_LOGTYPE_ADD_NODE : RAFT_LOGTYPE_ADD_NONVOTING_NODE, id);
}

static int apply(raft_server_t *r, void *u, raft_entry_t *e, raft_index_t index)
{
    if (e->type == RAFT_LOGTYPE_DEMOTE_NODE && raft_is_leader(r) && node_of(r, u, e, index) != raft_get_nodeid(r)) {
        next[changes].type = RAFT_LOGTYPE_REMOVE_NODE;
        next[changes++].id = node_of(r, u, e, index);
    }
    if (raft_entry_is_cfg_change(e))   /* a server that is removed would shut down; this one goes on without a vote */
        return e->type == RAFT_LOGTYPE_REMOVE_NODE && node_of(r, u, e, index) == raft_get_nodeid(r) ? RAFT_ERR_SHUTDOWN : 0;
    for (const char *c = json_string_value(e->data.buf); *c != 0; c++)
        digest = 31 * digest + (unsigned char)*c;
    add(json_pack("{s:{s:I,s:O,s:o}}", "apply", "index", (json_int_t)index, "value", (json_t *)e->data.buf, "contents", json_sprintf("%x", digest)));
    return 0;
}

/* ---- snapshots, as in the library's README */

static int send_snapshot(raft_server_t *r, void *u, raft_node_t *to)
{
    (void)u;
    json_int_t index = raft_get_snapshot_last_idx(r), term = raft_get_snapshot_last_term(r);
    send_to(raft_node_get_id(to), "AppendEntries", json_pack("{s:O,s:I}", "snapshot", snapshot, "term", (json_int_t)raft_get_current_term(r)),
            json_pack("{s:I,s:i,s:i,s:I,s:{s:I,s:I}}", "term", (json_int_t)raft_get_current_term(r), "prevLogIndex", 0, "prevLogTerm", 0,
                      "leaderCommit", index, "entries", "length", index, "lastTerm", term));
    return 0;
}

static int load_snapshot(json_t *given)
{
    json_int_t index, term, contents;
    json_t *members, *member;
    size_t k;
    json_unpack(given, "[I,I,o,I]", &index, &term, &members, &contents);
    int e = raft_begin_load_snapshot(raft, term, index);
    if (e != 0)
        return e;
    digest = (uint32_t)contents;
    json_array_foreach(members, k, member) {
        int id, votes;
        json_unpack(member, "[i,b]", &id, &votes);
        raft_node_t *node = raft_get_node(raft, id);
        if (node == NULL)
            node = raft_add_node(raft, NULL, id, 0);
        raft_node_set_active(node, 1);
        if (votes != raft_node_is_voting(node))
            raft_node_set_voting(node, votes);
    }
    json_decref(snapshot);
    snapshot = json_incref(given);
    return raft_end_load_snapshot(raft);
}

static void receive_snapshot(raft_node_id_t from, json_t *own)
{
    json_t *given = json_object_get(own, "snapshot");
    json_int_t index = json_integer_value(json_array_get(given, 0));
    raft_term_t leads = json_integer_value(json_object_get(own, "term"));
    if (leads < raft_get_current_term(raft)) {
        answer_append(from, &(msg_appendentries_response_t){.term = raft_get_current_term(raft), .current_idx = raft_get_current_idx(raft),
            .first_idx = 1});
        return;
    }
    raft_set_current_term(raft, leads);
    raft_become_follower(raft);
    if (load_snapshot(given) == 0)
        wrote(json_pack("{s:O}", "snapshot", given), json_pack("{s:{s:I,s:O}}", "snapshot", "index", index, "term", json_array_get(given, 1)));
    bool has = index <= raft_get_commit_idx(raft);   /* if it was not needed, the leader does not know that yet */
    answer_append(from, &(msg_appendentries_response_t){.term = raft_get_current_term(raft), .success = has,
        .current_idx = has ? index : raft_get_current_idx(raft), .first_idx = 1});
}

static void compact(void)
{
    if (raft_begin_snapshot(raft, 0) != 0)
        return;
    json_t *members = json_array();
    for (int k = 0; k < raft_get_num_nodes(raft); k++) {
        raft_node_t *node = raft_get_node_from_idx(raft, k);
        if (raft_node_is_addition_committed(node))
            json_array_append_new(members, json_pack("[i,b]", raft_node_get_id(node), raft_node_is_voting_committed(node)));
    }
    json_decref(snapshot);
    snapshot = json_pack("[I,I,o,I]", (json_int_t)raft_get_snapshot_last_idx(raft), (json_int_t)raft_get_snapshot_last_term(raft), members,
                         (json_int_t)digest);
    add(json_pack("{s:{s:O}}", "write", "snapshot", snapshot));
    add(json_pack("{s:b}", "sync", 1));
    raft_end_snapshot(raft);
}

/* ---- clients */

static json_t *waiting;   /* [id, index, term] for each accepted proposal whose client has no reply yet */

static void reply(json_t *id, const char *outcome) { add(json_pack("{s:{s:O,s:s}}", "reply", "id", id, "outcome", outcome)); }

static void propose(json_t *proposal)
{
    json_t *value = json_incref(json_object_get(proposal, "value")), *id = json_object_get(proposal, "id");
    msg_entry_t e = {.type = RAFT_LOGTYPE_NORMAL, .data = {value, (unsigned)json_string_length(value)}};
    msg_entry_response_t response;
    int status = raft_recv_entry(raft, &e, &response);
    if (status == 0)
        json_array_append_new(waiting, json_pack("[O,I,I]", id, (json_int_t)response.idx, (json_int_t)response.term));
    else if (status == RAFT_ERR_NOT_LEADER)
        reply(id, "rejected");
}

/* The status -1 leaves the outcome open: this server has replaced the entry, but another may still commit it. */
static void answer_clients(void)
{
    for (size_t k = 0; k < json_array_size(waiting);) {
        json_t *id;
        json_int_t index, term;
        json_unpack(json_array_get(waiting, k), "[o,I,I]", &id, &index, &term);
        int status = raft_msg_entry_response_committed(raft, &(msg_entry_response_t){.idx = index, .term = term});
        if (status == 1)
            reply(id, "committed");
        if (status == 0)
            k++;
        else
            json_array_remove(waiting, k);
    }
}

/* ---- inputs */

static void receive(json_t *message)
{
    const char *type;
    int from;
    json_t *own;
    json_unpack(message, "{s:s,s:i,s:o}", "type", &type, "from", &from, "body", &own);
    raft_node_t *node = raft_get_node(raft, from);
    if (json_object_get(own, "snapshot") != NULL) {
        receive_snapshot(from, own);
        return;
    }
    json_int_t a, b, c, d;
    if (strcmp(type, "RequestVote") == 0) {
        msg_requestvote_t m = {0};
        msg_requestvote_response_t answer = {0};
        json_unpack(own, "[I,i,I,I]", &a, &m.candidate_id, &b, &c);
        m.term = a, m.last_log_idx = b, m.last_log_term = c;
        raft_recv_requestvote(raft, node, &m, &answer);
        send_to(from, "RequestVoteResponse", json_pack("[I,i]", (json_int_t)answer.term, answer.vote_granted),
                json_pack("{s:I,s:b}", "term", (json_int_t)answer.term, "voteGranted", answer.vote_granted == 1));
    } else if (strcmp(type, "RequestVoteResponse") == 0) {
        msg_requestvote_response_t m = {0};
        json_unpack(own, "[I,i]", &a, &m.vote_granted);
        m.term = a;
        raft_recv_requestvote_response(raft, node, &m);
    } else if (strcmp(type, "AppendEntries") == 0) {
        msg_appendentries_t m = {0};
        msg_appendentries_response_t answer = {0};
        json_t *entries;
        json_unpack(own, "[I,I,I,I,o]", &a, &b, &c, &d, &entries);
        m.term = a, m.prev_log_idx = b, m.prev_log_term = c, m.leader_commit = d;
        m.n_entries = (int)json_array_size(entries);
        m.entries = calloc((size_t)m.n_entries + 1, sizeof *m.entries);
        for (int k = 0; k < m.n_entries; k++)
            m.entries[k] = decode(json_array_get(entries, (size_t)k));
        raft_recv_appendentries(raft, node, &m, &answer);
        free(m.entries);
        answer_append(from, &answer);
    } else {
        msg_appendentries_response_t m = {0};
        json_unpack(own, "[I,i,I,I]", &a, &m.success, &b, &c);
        m.term = a, m.current_idx = b, m.first_idx = c;
        raft_recv_appendentries_response(raft, node, &m);
    }
}

static void start(json_t *with)
{
    const char *id;
    json_t *disk, *record, *initial;
    json_int_t given;
    int shortest, heartbeat;
    size_t k;
    if (raft != NULL)
        raft_free(raft);
    json_decref(servers);
    json_unpack(with, "{s:s,s:O,s:o,s:I,s:i,s:i,s:o}", "id", &id, "servers", &servers, "voters", &initial, "seed", &given,
                "minElectionTimeout", &shortest, "heartbeatInterval", &heartbeat, "disk", &disk);
    seed = (uint64_t)given * 31 + (uint64_t)id_of(id) + 1;
    rand();
    raft = raft_new();
    raft_cbs_t calls = {.send_requestvote = send_requestvote, .send_appendentries = send_appendentries, .applylog = apply,
        .persist_vote = persist_vote, .persist_term = persist_term, .log_offer = log_offer, .log_pop = log_pop, .log_poll = log_poll,
        .send_snapshot = send_snapshot, .log_get_node_id = node_of, .node_has_sufficient_logs = has_sufficient_logs};
    raft_set_callbacks(raft, &calls, NULL);
    raft_set_election_timeout(raft, shortest);
    raft_set_request_timeout(raft, heartbeat);
    json_array_foreach(json_array_get(initial, 0), k, record) {
        raft_node_id_t voter = id_of(json_string_value(record));
        raft_node_t *node = raft_add_node(raft, NULL, voter, voter == id_of(id));
        raft_node_set_voting_committed(node, 1);
        raft_node_set_addition_committed(node, 1);
    }
    if (raft_get_node(raft, id_of(id)) == NULL)
        raft_add_non_voting_node(raft, NULL, id_of(id), 1);
    json_decref(snapshot);
    snapshot = NULL;
    digest = 0;
    json_decref(waiting);
    waiting = json_array();

    /* The disk's records, in their order, give the last term and vote, and the log. */
    raft_term_t term = 0;
    raft_node_id_t vote = -1;
    json_t *log = json_array(), *last = NULL, *part;
    json_int_t base = 0;
    json_array_foreach(disk, k, record) {
        if ((part = json_object_get(record, "term")) != NULL)
            term = json_integer_value(part), vote = -1;
        else if ((part = json_object_get(record, "vote")) != NULL)
            vote = (raft_node_id_t)json_integer_value(part);
        else if ((part = json_object_get(record, "append")) != NULL)
            json_array_extend(log, part);
        else if ((part = json_object_get(record, "pop")) != NULL)
            json_array_remove(log, json_array_size(log) - 1);
        else {
            last = json_object_get(record, "snapshot");
            for (; base < json_integer_value(json_array_get(last, 0)); base++)
                json_array_remove(log, 0);
        }
    }
    restoring = true;
    if (last != NULL)
        load_snapshot(last);
    raft_set_current_term(raft, term);
    if (vote >= 0)
        raft_vote_for_nodeid(raft, vote);
    json_array_foreach(log, k, record) {
        raft_entry_t e = decode(record);
        raft_append_entry(raft, &e);
    }
    restoring = false;
    json_decref(log);
}

static json_t *state(void)
{
    int vote = raft_get_voted_for(raft);
    json_t *match = json_object(), *all = json_pack("{s:I,s:s,s:I,s:s?}", "currentTerm", (json_int_t)raft_get_current_term(raft), "role",
        raft_is_leader(raft) ? "Leader" : raft_is_candidate(raft) ? "Candidate" : "Follower", "commitIndex",
        (json_int_t)raft_get_commit_idx(raft), "votedFor", vote < 0 ? NULL : name(vote));
    for (int k = 0; raft_is_leader(raft) && k < raft_get_num_nodes(raft); k++) {
        raft_node_t *node = raft_get_node_from_idx(raft, k);
        if (node != raft_get_my_node(raft))
            json_object_set_new(match, name(raft_node_get_id(node)), json_integer(raft_node_get_match_idx(node)));
    }
    json_object_set_new(all, "matchIndex", match);
    json_object_set_new(all, "voters", json_pack("[o]", voters()));
    return all;
}

int main(int count, char **options)
{
    char *line = NULL;
    size_t size = 0;
    while (getline(&line, &size, stdin) > 0) {
        json_error_t error;
        json_t *input = json_loads(line, JSON_ALLOW_NUL, &error), *what, *answer;
        if (input == NULL) {
            fprintf(stderr, "%s in %s", error.text, line);
            return 1;
        }
        what = json_object_get(input, "start");
        if (what != NULL && json_object_get(what, "disk") == NULL) {
            json_t *with = json_array();
            for (int k = 1; k < count; k++)
                json_array_append_new(with, json_string(options[k]));
            answer = json_pack("{s:i,s:b,s:b,s:o,s:s}", "protocol", 3, "reuse", 1, "replies", 1, "with", with, "votersTakeEffect", "appended");
        } else {
            did = json_array();
            if (what != NULL) {
                start(what);
            } else if (json_object_get(input, "tick") != NULL) {
                raft_periodic(raft, 1);
            } else if (json_object_get(input, "electionTimeout") != NULL) {
                if (!raft_is_leader(raft))
                    raft_periodic(raft, 2 * raft_get_election_timeout(raft));
            } else if ((what = json_object_get(input, "message")) != NULL) {
                receive(what);
            } else if ((what = json_object_get(input, "changeVoters")) != NULL) {
                change_voters(json_array_get(json_object_get(what, "voters"), 0));
            } else if (json_object_get(input, "compact") != NULL) {
                compact();
            } else if ((what = json_object_get(input, "propose")) != NULL) {
                propose(what);
            }
            for (int k = 0; k < changes; k++) {
                add(json_pack("{s:o}", "state", state()));
                change(next[k].type, next[k].id);
            }
            changes = 0;
            answer_clients();
            answer = json_pack("{s:o,s:o}", "did", did, "state", state());
        }
        json_dumpf(answer, stdout, JSON_COMPACT);
        putchar('\n');
        fflush(stdout);
        json_decref(answer);
        json_decref(input);
    }
}
