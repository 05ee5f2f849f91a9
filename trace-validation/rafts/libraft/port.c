/* Connects unmodified libraft to the protocol of `raft conform`. To build it: gcc -o port port.c -lraft
 *
 * libraft needs an I/O backend, which calls it back when a request is done. This one reports each write and message to
 * `raft conform`. It encodes them as words in a JSON string, and gets them back unchanged.
 *
 * A server takes a snapshot only when the schedule says so, and keeps 2 trailing entries instead of 2,048. Every server
 * starts with the initial configuration in its log, even if it is added later. Each raft_io call is one write, fsynced
 * immediately, but a truncation becomes durable only with the next write. The state machine is a hash of the applied
 * values, which is the data of each snapshot. A proposal's reply is the result of raft_apply or of its callback.
 *
 * On startup, a sole voter becomes leader without an election and commits its whole log. Random runs report this as
 * `Lead: not allowed`, `Ignore: role` or `Ignore: commitIndex`. It is harmless if no other server has led that term. */
#include <raft.h>
#include <stdlib.h>
#include <string.h>

enum { MOST_SERVERS = 9, LONGEST_LOG = 4096, LONGEST_LINE = 1 << 20, TRAILING_ENTRIES = 2, NEVER = 1 << 30 };

static struct raft raft;
static struct raft_io io;
static struct raft_fsm fsm;
static raft_io_tick_cb on_tick;
static raft_io_recv_cb on_message;
static raft_time now;
static unsigned long long seed;
static unsigned long long digest; /* the state machine: a hash of the applied values */
static bool members, learners;
static raft_id to_promote; /* a server that has just been added, without a vote */

/* The entry with index i is log[i - 1]. Those up to the index `removed` are gone. Without a snapshot, its index is 0. */
static struct {
    raft_term term;
    raft_id vote;
    struct raft_entry log[LONGEST_LOG];
    unsigned removed, length;
    struct raft_snapshot snapshot;
} disk;

/* Completed requests, whose callbacks run after libraft has returned. */
static struct completion {
    struct raft_io_append *append;
    struct raft_io_send *send;
    struct raft_io_snapshot_put *put;
    struct raft_io_snapshot_get *get;
} done[LONGEST_LOG];
static unsigned pending;

static char answer[LONGEST_LINE];
static size_t used;
#define SAY(...) (used += (size_t)snprintf(answer + used, sizeof answer - used, __VA_ARGS__))

/* ---- configurations and snapshots */

static const char *address(raft_id id)
{
    static char name[32];
    snprintf(name, sizeof name, "n%llu", id);
    return name;
}

/* libraft exports no decoder. After a version and a count, each server has an id of 8 bytes, an address and a role. */
static struct raft_configuration configuration_in(const struct raft_entry *e)
{
    struct raft_configuration c = {0};
    const char *bytes = e->buf.base, *at = bytes + 9;
    for (int k = 0; k < bytes[1]; k++) {
        const char *role = at + 8 + strlen(at + 8) + 1;
        raft_configuration_add(&c, (raft_id)at[0], at + 8, *role);
        at = role + 1;
    }
    return c;
}

/* Returns the role of a server, or -1 if it is no member. */
static int role_of(raft_id id)
{
    for (unsigned k = 0; k < raft.configuration.n; k++)
        if (raft.configuration.servers[k].id == id)
            return raft.configuration.servers[k].role;
    return -1;
}

/* Returns the server that was added and is not promoted yet, or 0. */
static raft_id spare_in(const struct raft_configuration *c) { return c->servers[c->n - 1].role == RAFT_SPARE ? c->servers[c->n - 1].id : 0; }

static void say_voters(const struct raft_configuration *c)
{
    SAY("\"voters\":[[");
    for (unsigned k = 0, said = 0; k < c->n; k++)
        if (c->servers[k].role == RAFT_VOTER)
            SAY("%s\"n%llu\"", said++ > 0 ? "," : "", c->servers[k].id);
    SAY("]]");
}

/* A snapshot's data is one buffer, which holds a digest. */
static struct raft_buffer *buffer_of(unsigned long long number)
{
    struct raft_buffer *b = raft_malloc(sizeof *b);
    *b = (struct raft_buffer){memcpy(raft_malloc(sizeof number), &number, sizeof number), sizeof number};
    return b;
}

static unsigned long long digest_in(const struct raft_buffer *b) { return *(unsigned long long *)b->base; }

static void encode_snapshot(const struct raft_snapshot *s, const struct raft_buffer *data)
{
    SAY(" %llu %llu %llu %llu %u", s->index, s->term, digest_in(data), s->configuration_index, s->configuration.n);
    for (unsigned k = 0; k < s->configuration.n; k++)
        SAY(" %llu %d", s->configuration.servers[k].id, s->configuration.servers[k].role);
}

static struct raft_snapshot decode_snapshot(char **words)
{
    struct raft_snapshot s = {.index = strtoull(*words, words, 10)};
    s.term = strtoull(*words, words, 10);
    s.bufs = buffer_of(strtoull(*words, words, 10)), s.n_bufs = 1;
    s.configuration_index = strtoull(*words, words, 10);
    for (unsigned long n = strtoul(*words, words, 10); n > 0; n--) {
        raft_id id = strtoull(*words, words, 10);
        raft_configuration_add(&s.configuration, id, address(id), (int)strtol(*words, words, 10));
    }
    return s;
}

static struct raft_snapshot *copy_snapshot(const struct raft_snapshot *s)
{
    struct raft_snapshot *copy = raft_malloc(sizeof *copy);
    *copy = (struct raft_snapshot){s->index, s->term, {0}, s->configuration_index, buffer_of(digest_in(s->bufs)), 1};
    for (const struct raft_server *v = s->configuration.servers; v < s->configuration.servers + s->configuration.n; v++)
        raft_configuration_add(&copy->configuration, v->id, v->address, v->role);
    return copy;
}

/* A snapshot without trailing entries is a leader's, and replaces the whole log. */
static void keep_snapshot(struct raft_snapshot s, unsigned trailing)
{
    disk.snapshot = s;
    if (trailing == 0)
        disk.removed = disk.length = (unsigned)s.index;
    else if (s.index > disk.removed + trailing)
        disk.removed = (unsigned)s.index - trailing;
}

/* ---- entries, in the trace format and as this program's own words */

static void describe(const struct raft_entry *e, unsigned n)
{
    SAY("[");
    for (unsigned k = 0; k < n; k++) {
        struct raft_configuration c = members && e[k].type == RAFT_CHANGE ? configuration_in(&e[k]) : (struct raft_configuration){0};
        SAY("%s{\"term\":%llu,", k > 0 ? "," : "", e[k].term);
        if (c.n > 0 && spare_in(&c) == 0)
            say_voters(&c);
        else
            SAY("\"value\":\"%s\"", e[k].type == RAFT_COMMAND ? (char *)e[k].buf.base : "");
        SAY("}");
        raft_configuration_close(&c);
    }
    SAY("]");
}

static void encode(const struct raft_entry *e, unsigned n)
{
    for (unsigned k = 0; k < n; k++) {
        SAY(" %llu %u %zu ", e[k].term, e[k].type, e[k].buf.len);
        for (size_t b = 0; b < e[k].buf.len; b++)
            SAY("%02x", ((unsigned char *)e[k].buf.base)[b]);
    }
}

static struct raft_entry decode(char **words)
{
    struct raft_entry e = {.term = strtoull(*words, words, 10)};
    e.type = (unsigned short)strtoul(*words, words, 10);
    e.buf.len = strtoul(*words, words, 10);
    e.buf.base = e.batch = raft_malloc(e.buf.len + 1);
    char *hex = *words + 1;
    for (size_t b = 0; b < e.buf.len; b++, hex += 2)
        ((unsigned char *)e.buf.base)[b] = (unsigned char)strtoul((char[]){hex[0], hex[1], 0}, NULL, 16);
    *words = hex;
    return e;
}

static struct raft_entry copy(struct raft_entry e)
{
    void *bytes = raft_malloc(e.buf.len + 1);
    memcpy(bytes, e.buf.base, e.buf.len);
    e.buf.base = e.batch = bytes;
    return e;
}

/* ---- libraft's I/O backend */

static int begin(struct raft_io *i, raft_id id, const char *address) { (void)i, (void)id, (void)address; return 0; }
static void end(struct raft_io *i, raft_io_close_cb cb) { cb(i); }
static raft_time clock_now(struct raft_io *i) { (void)i; return now; }

static int draw(struct raft_io *i, int min, int max)
{
    (void)i;
    seed = seed * 6364136223846793005ULL + 1442695040888963407ULL;
    return min + (int)((seed >> 33) % (unsigned long long)(max - min));
}

static int load(struct raft_io *i, raft_term *term, raft_id *vote, struct raft_snapshot **snapshot, raft_index *first,
                struct raft_entry *entries[], size_t *n)
{
    (void)i;
    *term = disk.term, *vote = disk.vote, *first = disk.removed + 1, *n = disk.length - disk.removed;
    *snapshot = disk.snapshot.index > 0 ? copy_snapshot(&disk.snapshot) : NULL;
    *entries = raft_malloc(*n * sizeof **entries);
    for (unsigned k = 0; k < *n; k++)
        (*entries)[k] = copy(disk.log[disk.removed + k]);
    return 0;
}

static int run(struct raft_io *i, unsigned interval, raft_io_tick_cb tick, raft_io_recv_cb receive)
{
    (void)i, (void)interval;
    on_tick = tick, on_message = receive;
    return 0;
}

static int store_vote(struct raft_io *i, raft_id vote)
{
    (void)i;
    disk.vote = vote;
    SAY(",{\"write\":\"term %llu %llu\",\"is\":{\"currentTerm\":%llu,\"votedFor\":", disk.term, vote, disk.term);
    vote == 0 ? SAY("null") : SAY("\"n%llu\"", vote);
    SAY("}},{\"sync\":true}");
    return 0;
}

static int store_term(struct raft_io *i, raft_term term)
{
    disk.term = term;
    return store_vote(i, 0);
}

static int append(struct raft_io *i, struct raft_io_append *request, const struct raft_entry entries[], unsigned n, raft_io_append_cb cb)
{
    (void)i;
    SAY(",{\"write\":\"append %u", n);
    encode(entries, n);
    SAY("\",\"is\":{\"log\":{\"from\":%u,\"entries\":", disk.length + 1);
    describe(entries, n);
    SAY("}}},{\"sync\":true}");
    for (unsigned k = 0; k < n; k++)
        disk.log[disk.length++] = copy(entries[k]);
    request->cb = cb;
    done[pending++] = (struct completion){.append = request};
    return 0;
}

static int cut(struct raft_io *i, raft_index from)
{
    (void)i;
    disk.length = (unsigned)from - 1;
    SAY(",{\"write\":\"cut %llu\",\"is\":{\"log\":{\"from\":%llu,\"entries\":[]}}}", from, from);
    return 0;
}

static int put_snapshot(struct raft_io *i, unsigned trailing, struct raft_io_snapshot_put *request, const struct raft_snapshot *s,
                        raft_io_snapshot_put_cb cb)
{
    (void)i;
    SAY(",{\"write\":\"snapshot %u", trailing);
    encode_snapshot(s, s->bufs);
    SAY("\"");
    if (trailing == 0)
        SAY(",\"is\":{\"snapshot\":{\"index\":%llu,\"term\":%llu},\"log\":{\"from\":%llu,\"entries\":[]}}", s->index, s->term, s->index + 1);
    SAY("},{\"sync\":true}");
    keep_snapshot(*copy_snapshot(s), trailing);
    request->cb = cb;
    done[pending++] = (struct completion){.put = request};
    return 0;
}

static int get_snapshot(struct raft_io *i, struct raft_io_snapshot_get *request, raft_io_snapshot_get_cb cb)
{
    (void)i;
    request->cb = cb;
    done[pending++] = (struct completion){.get = request};
    return 0;
}

static int transmit(struct raft_io *i, struct raft_io_send *request, const struct raft_message *m, raft_io_send_cb cb)
{
    (void)i;
    SAY(",{\"to\":\"n%llu\",\"send\":\"%llu %u ", m->server_id, raft.id, m->type);
    if (m->type == RAFT_IO_REQUEST_VOTE) {
        const struct raft_request_vote *v = &m->request_vote;
        SAY("%llu %llu %llu %llu %d %d\"", v->term, v->candidate_id, v->last_log_index, v->last_log_term, v->disrupt_leader, v->pre_vote);
        if (!v->pre_vote)
            SAY(",\"is\":{\"type\":\"RequestVote\",\"term\":%llu,\"lastLogIndex\":%llu,\"lastLogTerm\":%llu}", v->term, v->last_log_index,
                v->last_log_term);
    } else if (m->type == RAFT_IO_REQUEST_VOTE_RESULT) {
        const struct raft_request_vote_result *v = &m->request_vote_result;
        SAY("%llu %d %d\"", v->term, v->vote_granted, v->pre_vote);
        if (v->pre_vote != raft_tribool_true)
            SAY(",\"is\":{\"type\":\"RequestVoteResponse\",\"term\":%llu,\"voteGranted\":%s}", v->term, v->vote_granted ? "true" : "false");
    } else if (m->type == RAFT_IO_APPEND_ENTRIES) {
        const struct raft_append_entries *a = &m->append_entries;
        SAY("%llu %llu %llu %llu %u", a->term, a->prev_log_index, a->prev_log_term, a->leader_commit, a->n_entries);
        encode(a->entries, a->n_entries);
        SAY("\",\"is\":{\"type\":\"AppendEntries\",\"term\":%llu,\"prevLogIndex\":%llu,\"prevLogTerm\":%llu,\"leaderCommit\":%llu,\"entries\":",
            a->term, a->prev_log_index, a->prev_log_term, a->leader_commit);
        describe(a->entries, a->n_entries);
        SAY("}");
    } else if (m->type == RAFT_IO_APPEND_ENTRIES_RESULT) {
        const struct raft_append_entries_result *r = &m->append_entries_result;
        SAY("%llu %llu %llu\",\"is\":{\"type\":\"AppendEntriesResponse\",\"term\":%llu,\"success\":%s,\"matchIndex\":%llu}", r->term, r->rejected,
            r->last_log_index, r->term, r->rejected ? "false" : "true", r->rejected ? r->rejected : r->last_log_index);
    } else if (m->type == RAFT_IO_INSTALL_SNAPSHOT) {
        const struct raft_install_snapshot *s = &m->install_snapshot;
        SAY("%llu", s->term);
        encode_snapshot(&(struct raft_snapshot){.index = s->last_index, s->last_term, s->conf, s->conf_index}, &s->data);
        SAY("\",\"is\":{\"type\":\"AppendEntries\",\"term\":%llu,\"prevLogIndex\":0,\"prevLogTerm\":0,\"leaderCommit\":%llu,", s->term, s->last_index);
        SAY("\"entries\":{\"length\":%llu,\"lastTerm\":%llu}}", s->last_index, s->last_term);
    } else {
        SAY("%llu %llu %llu\"", m->timeout_now.term, m->timeout_now.last_log_index, m->timeout_now.last_log_term);
    }
    SAY("}");
    request->cb = cb;
    if (cb != NULL) /* TimeoutNow has none */
        done[pending++] = (struct completion){.send = request};
    return 0;
}

/* ---- the state machine */

static int apply(struct raft_fsm *f, const struct raft_buffer *value, void **result)
{
    (void)f;
    *result = NULL;
    for (size_t b = 0; b < value->len; b++)
        digest = 31 * digest + ((unsigned char *)value->base)[b];
    SAY(",{\"apply\":{\"index\":%llu,\"value\":\"%s\",\"contents\":\"%llx\"}}", raft.last_applied + 1, (char *)value->base, digest);
    return 0;
}

/* libraft asks for a snapshot after it has applied entries. The input `compact` lowers its threshold until then. */
static int take_snapshot(struct raft_fsm *f, struct raft_buffer *buffers[], unsigned *n)
{
    (void)f;
    *buffers = buffer_of(digest), *n = 1;
    raft_set_snapshot_threshold(&raft, NEVER);
    return 0;
}

static int restore(struct raft_fsm *f, struct raft_buffer *state)
{
    (void)f;
    digest = digest_in(state);
    raft_free(state->base);
    return 0;
}

/* ---- inputs */

static void receive(char *words)
{
    struct raft_message m = {.server_id = strtoull(words, &words, 10)};
    m.type = (unsigned short)strtoul(words, &words, 10);
    char sender[32];
    m.server_address = strcpy(sender, address(m.server_id));
    unsigned long long v[6] = {0};
    int numbers = m.type == RAFT_IO_REQUEST_VOTE ? 6 : m.type == RAFT_IO_APPEND_ENTRIES ? 5 : m.type == RAFT_IO_INSTALL_SNAPSHOT ? 1 : 3;
    for (int k = 0; k < numbers; k++)
        v[k] = strtoull(words, &words, 10);
    if (m.type == RAFT_IO_REQUEST_VOTE) {
        m.request_vote = (struct raft_request_vote){v[0], v[1], v[2], v[3], v[4], v[5]};
    } else if (m.type == RAFT_IO_REQUEST_VOTE_RESULT) {
        m.request_vote_result = (struct raft_request_vote_result){v[0], v[1], (raft_tribool)v[2]};
    } else if (m.type == RAFT_IO_APPEND_ENTRIES_RESULT) {
        m.append_entries_result = (struct raft_append_entries_result){v[0], v[1], v[2]};
    } else if (m.type == RAFT_IO_INSTALL_SNAPSHOT) {
        struct raft_snapshot s = decode_snapshot(&words);
        m.install_snapshot = (struct raft_install_snapshot){v[0], s.index, s.term, s.configuration, s.configuration_index, *s.bufs};
    } else if (m.type == RAFT_IO_TIMEOUT_NOW) {
        m.timeout_now = (struct raft_timeout_now){v[0], v[1], v[2]};
    } else {
        m.append_entries = (struct raft_append_entries){v[0], v[1], v[2], v[3], NULL, (unsigned)v[4]};
        if (v[4] > 0)
            m.append_entries.entries = raft_malloc(v[4] * sizeof(struct raft_entry));
        for (unsigned k = 0; k < v[4]; k++)
            m.append_entries.entries[k] = decode(&words);
    }
    on_message(&io, &m);
}

/* Returns a copy of the JSON string that follows `field`, which ends with the string's opening quote. */
static char *string(const char *line, const char *field)
{
    const char *text = strstr(line, field) + strlen(field);
    size_t length = strcspn(text, "\"");
    return memcpy(raft_calloc(1, length + 1), text, length);
}

/* The data of a request is the ID of its proposal. */
static void reply(const struct raft_apply *request, const char *outcome)
{
    SAY(",{\"reply\":{\"id\":\"%s\",\"outcome\":\"%s\"}}", (char *)request->data, outcome);
}

/* An error, such as RAFT_LEADERSHIPLOST, leaves the outcome open. */
static void proposed(struct raft_apply *request, int status, void *result)
{
    (void)result;
    if (status == 0)
        reply(request, "committed");
    raft_free(request->data), raft_free(request);
}

static void propose(const char *line)
{
    char *value = string(line, "\"value\":\"");
    struct raft_apply *request = raft_calloc(1, sizeof *request);
    request->data = string(line, "\"id\":\"");
    int status = raft_apply(&raft, request, &(struct raft_buffer){value, strlen(value) + 1}, 1, proposed);
    if (status == RAFT_NOTLEADER)
        reply(request, "rejected");
    if (status != 0)
        raft_free(request->data), raft_free(request), raft_free(value);
}

static void transferred(struct raft_transfer *request) { raft_free(request); }

static void transfer(raft_id to)
{
    struct raft_transfer *request = raft_calloc(1, sizeof *request);
    if (raft_transfer(&raft, request, to, transferred) != 0)
        raft_free(request);
}

/* Whether the JSON array that follows `field` has the name of this server. */
static bool lists(const char *line, const char *field, raft_id id)
{
    const char *array = strstr(line, field), *name = strstr(array, address(id));
    return name != NULL && name < strchr(array, ']');
}

static void added(struct raft_change *request, int status)
{
    (void)request;
    to_promote = status == 0 ? spare_in(&raft.configuration) : 0;
}

/* libraft changes one server at a time. It adds a server as a spare, and promotes it by a second entry. No other change is made in between,
 * so that `describe` knows the first entry by its spare. */
static void change_voter(raft_id id)
{
    static struct raft_change request; /* libraft refuses a second one */
    raft_id spare = spare_in(&raft.configuration);
    if (spare != 0 && spare != id)
        return;
    if (role_of(id) < 0)
        raft_add(&raft, &request, id, address(id), added);
    else if (role_of(id) != RAFT_VOTER)
        raft_assign(&raft, &request, id, RAFT_VOTER, NULL);
    else if (learners)
        raft_assign(&raft, &request, id, RAFT_STANDBY, NULL);
    else
        raft_remove(&raft, &request, id, NULL);
}

static void change_voters(const char *line)
{
    raft_id changed = 0;
    unsigned changes = 0;
    for (raft_id id = 1; id <= MOST_SERVERS; id++)
        if (lists(line, "\"voters\":", id) != (role_of(id) == RAFT_VOTER))
            changed = id, changes++;
    if (changes == 1 && strstr(line, "],[") == NULL)
        change_voter(changed);
}

static long number(const char *line, const char *field) { return strtol(strstr(line, field) + strlen(field), NULL, 10); }

static void start(char *line)
{
    raft_id id = (raft_id)number(line, "\"id\":\"n");
    memset(&disk, 0, sizeof disk);
    memset(&raft, 0, sizeof raft);
    now = 0, pending = 0, digest = 0;
    members = strstr(line, "\"members\"") != NULL, learners = strstr(line, "\"learners\"") != NULL;
    seed = (unsigned long long)number(line, "\"seed\":") * 31 + id;
    io = (struct raft_io){.version = 1, .init = begin, .close = end, .load = load, .start = run, .set_term = store_term, .set_vote = store_vote,
        .send = transmit, .append = append, .truncate = cut, .snapshot_put = put_snapshot, .snapshot_get = get_snapshot,
        .time = clock_now, .random = draw};
    fsm = (struct raft_fsm){.version = 1, .apply = apply, .snapshot = take_snapshot, .restore = restore};
    /* Every log begins with the cluster's configuration, in term 1. */
    struct raft_configuration servers;
    raft_configuration_init(&servers);
    for (raft_id k = 1; lists(line, "\"servers\":", k); k++) {
        bool votes = lists(line, "\"voters\":", k);
        if (votes || learners)
            raft_configuration_add(&servers, k, address(k), votes ? RAFT_VOTER : RAFT_STANDBY);
    }
    disk.term = 1, disk.length = 1, disk.log[0] = (struct raft_entry){.term = 1, .type = RAFT_CHANGE};
    raft_configuration_encode(&servers, &disk.log[0].buf);
    for (char *at = strstr(line, "\"disk\":[") + strlen("\"disk\":["); *at != ']'; at++) {
        if (*at != '"')
            continue;
        char *words = strchr(at, ' ');
        unsigned long long n = strtoull(words, &words, 10);
        if (at[1] == 't')
            disk.term = n, disk.vote = strtoull(words, &words, 10);
        else if (at[1] == 'c')
            disk.length = (unsigned)n - 1;
        else if (at[1] == 's')
            keep_snapshot(decode_snapshot(&words), (unsigned)n);
        else
            for (; n > 0; n--)
                disk.log[disk.length++] = decode(&words);
        at = strchr(words, '"');
    }
    raft_init(&raft, &io, &fsm, id, "here");
    unsigned timeout = (unsigned)number(line, "\"minElectionTimeout\":");
    raft_set_election_timeout(&raft, timeout);
    raft_set_install_snapshot_timeout(&raft, 2 * timeout);
    raft_set_max_catch_up_round_duration(&raft, 5 * timeout);
    raft_set_heartbeat_timeout(&raft, (unsigned)number(line, "\"heartbeatInterval\":"));
    raft_set_snapshot_threshold(&raft, NEVER);
    raft_set_snapshot_trailing(&raft, TRAILING_ENTRIES);
    raft_set_pre_vote(&raft, strstr(line, "\"prevote\"") != NULL);
    raft_start(&raft);
}

static void say_state(bool begins)
{
    bool leads = raft.state == RAFT_LEADER, stands = raft.state == RAFT_CANDIDATE && !raft.candidate_state.in_pre_vote;
    SAY("\"state\":{\"currentTerm\":%llu,\"role\":\"%s\",\"commitIndex\":%llu,\"votedFor\":", raft.current_term,
        leads ? "Leader" : stands ? "Candidate" : "Follower", raft.commit_index);
    raft.voted_for == 0 ? SAY("null") : SAY("\"n%llu\"", raft.voted_for);
    SAY(",\"matchIndex\":{");
    for (unsigned k = 0; leads && k < raft.configuration.n; k++)
        SAY("%s\"n%llu\":%llu", k > 0 ? "," : "", raft.configuration.servers[k].id, raft.leader_state.progress[k].match_index);
    SAY("}");
    if (members) {
        SAY(",");
        say_voters(&raft.configuration);
    }
    if (begins) {
        SAY(",\"log\":{\"from\":1,\"entries\":");
        describe(disk.log, disk.length);
        SAY("}");
    }
    SAY("}");
}

static void end_step(void)
{
    SAY(",{");
    say_state(false);
    SAY("}");
}

/* Runs the callbacks of completed requests, and of those that they make. */
static void call_back(void)
{
    for (struct completion *c = done; c < done + pending; c++) {
        if (c->append != NULL) {
            if (raft.state == RAFT_LEADER)
                end_step(); /* its own copy may complete a quorum */
            c->append->cb(c->append, 0);
        } else if (c->put != NULL) {
            c->put->cb(c->put, 0);
        } else if (c->get != NULL) {
            c->get->cb(c->get, copy_snapshot(&disk.snapshot), 0);
        } else {
            c->send->cb(c->send, 0);
        }
    }
    pending = 0;
}

int main(void)
{
    char *line = NULL, *at;
    size_t size = 0;
    while (getline(&line, &size, stdin) > 0) {
        bool starts = strncmp(line, "{\"start\"", 8) == 0;
        used = 0;
        if (starts && strstr(line, "\"disk\"") == NULL) {
            SAY("{\"protocol\":3,\"reuse\":true,\"replies\":true,\"votersTakeEffect\":\"appended\",");
            SAY("\"with\":[\"prevote\",\"transfer\",\"snapshots\",\"members\",\"learners\",\"one-voter\"]}\n");
        } else {
            SAY("{\"did\":[{}");
            if (starts)
                start(line);
            else if (strncmp(line, "{\"tick\"", 7) == 0)
                now++, on_tick(&io);
            else if ((at = strstr(line, "{\"message\":\"")) != NULL)
                receive(at + strlen("{\"message\":\""));
            else if (strncmp(line, "{\"transfer\"", 11) == 0)
                transfer((raft_id)number(line, "\"to\":\"n"));
            else if (strncmp(line, "{\"compact\"", 10) == 0)
                raft_set_snapshot_threshold(&raft, 1);
            else if (strncmp(line, "{\"changeVoters\"", 15) == 0)
                change_voters(line);
            else if (strncmp(line, "{\"propose\"", 10) == 0)
                propose(line);
            call_back();
            if (to_promote != 0) {
                end_step();
                change_voter(to_promote);
                to_promote = 0;
                call_back();
            }
            if (raft.state == RAFT_UNAVAILABLE) {
                fprintf(stderr, "libraft has shut down: %s\n", raft_errmsg(&raft));
                return 1;
            }
            SAY("],");
            say_state(starts && disk.snapshot.index == 0);
            SAY("}\n");
        }
        fwrite(answer, 1, used, stdout);
        fflush(stdout);
    }
}
