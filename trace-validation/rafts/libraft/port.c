/* Connects unmodified libraft to the protocol of `raft conform`. To build it: gcc -o port port.c -lraft
 *
 * libraft needs an I/O backend, which calls it back when a request is done. This one reports each write and message to
 * `raft conform`. It encodes them as words in a JSON string, and gets them back unchanged. */
#include <raft.h>
#include <stdlib.h>
#include <string.h>

enum { LONGEST_LOG = 4096, LONGEST_LINE = 1 << 20 };

static struct raft raft;
static struct raft_io io;
static struct raft_fsm fsm;
static raft_io_tick_cb on_tick;
static raft_io_recv_cb on_message;
static raft_time now;
static unsigned long long seed;

static struct { raft_term term; raft_id vote; struct raft_entry log[LONGEST_LOG]; unsigned length; } disk;

/* Completed requests, whose callbacks run after libraft has returned. */
static struct { struct raft_io_append *append; struct raft_io_send *send; } done[LONGEST_LOG];
static unsigned pending;

static char answer[LONGEST_LINE];
static size_t used;
#define SAY(...) (used += (size_t)snprintf(answer + used, sizeof answer - used, __VA_ARGS__))

/* ---- entries, in the trace format and as this program's own words */

static void describe(const struct raft_entry *e, unsigned n)
{
    SAY("[");
    for (unsigned k = 0; k < n; k++)
        SAY("%s{\"term\":%llu,\"value\":\"%s\"}", k > 0 ? "," : "", e[k].term, e[k].type == RAFT_COMMAND ? (char *)e[k].buf.base : "");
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
    e.buf.base = raft_malloc(e.buf.len + 1);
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
    *term = disk.term, *vote = disk.vote, *snapshot = NULL, *first = 1, *n = disk.length;
    *entries = raft_malloc(disk.length * sizeof **entries);
    for (unsigned k = 0; k < disk.length; k++)
        (*entries)[k] = copy(disk.log[k]);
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
    done[pending].append = request, done[pending++].send = NULL;
    return 0;
}

static int cut(struct raft_io *i, raft_index from)
{
    (void)i;
    disk.length = (unsigned)from - 1;
    SAY(",{\"write\":\"cut %llu\",\"is\":{\"log\":{\"from\":%llu,\"entries\":[]}}}", from, from);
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
    } else {
        SAY("%llu %llu %llu\"", m->timeout_now.term, m->timeout_now.last_log_index, m->timeout_now.last_log_term);
    }
    SAY("}");
    request->cb = cb;
    if (cb != NULL) /* TimeoutNow has none */
        done[pending].append = NULL, done[pending++].send = request;
    return 0;
}

static int apply(struct raft_fsm *f, const struct raft_buffer *value, void **result)
{
    (void)f;
    *result = NULL;
    SAY(",{\"apply\":{\"index\":%llu,\"value\":\"%s\"}}", raft.last_applied + 1, (char *)value->base);
    return 0;
}

/* ---- inputs */

static void receive(char *words)
{
    struct raft_message m = {.server_id = strtoull(words, &words, 10)};
    m.type = (unsigned short)strtoul(words, &words, 10);
    char address[32];
    snprintf(address, sizeof address, "n%llu", m.server_id);
    m.server_address = address;
    unsigned long long v[6] = {0};
    int numbers = m.type == RAFT_IO_REQUEST_VOTE ? 6 : m.type == RAFT_IO_APPEND_ENTRIES ? 5 : 3;
    for (int k = 0; k < numbers; k++)
        v[k] = strtoull(words, &words, 10);
    if (m.type == RAFT_IO_REQUEST_VOTE) {
        m.request_vote = (struct raft_request_vote){v[0], v[1], v[2], v[3], v[4], v[5]};
    } else if (m.type == RAFT_IO_REQUEST_VOTE_RESULT) {
        m.request_vote_result = (struct raft_request_vote_result){v[0], v[1], (raft_tribool)v[2]};
    } else if (m.type == RAFT_IO_APPEND_ENTRIES_RESULT) {
        m.append_entries_result = (struct raft_append_entries_result){v[0], v[1], v[2]};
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

static void proposed(struct raft_apply *request, int status, void *result) { (void)status, (void)result; raft_free(request); }

static void propose(char *value)
{
    struct raft_buffer b = {.len = strcspn(value, "\"") + 1};
    b.base = raft_calloc(1, b.len);
    memcpy(b.base, value, b.len - 1);
    struct raft_apply *request = raft_calloc(1, sizeof *request);
    if (raft_apply(&raft, request, &b, 1, proposed) != 0)
        raft_free(request), raft_free(b.base);
}

static void transferred(struct raft_transfer *request) { raft_free(request); }

static void transfer(raft_id to)
{
    struct raft_transfer *request = raft_calloc(1, sizeof *request);
    if (raft_transfer(&raft, request, to, transferred) != 0)
        raft_free(request);
}

static long number(const char *line, const char *field) { return strtol(strstr(line, field) + strlen(field), NULL, 10); }

static void start(char *line)
{
    raft_id id = (raft_id)number(line, "\"id\":\"n");
    memset(&disk, 0, sizeof disk);
    memset(&raft, 0, sizeof raft);
    now = 0, pending = 0;
    seed = (unsigned long long)number(line, "\"seed\":") * 31 + id;
    io = (struct raft_io){.version = 1, .init = begin, .close = end, .load = load, .start = run, .set_term = store_term, .set_vote = store_vote,
        .send = transmit, .append = append, .truncate = cut, .time = clock_now, .random = draw};
    fsm = (struct raft_fsm){.version = 1, .apply = apply};
    /* Every log begins with the cluster's configuration, in term 1. */
    struct raft_configuration servers;
    raft_configuration_init(&servers);
    char *at = strstr(line, "\"servers\":[");
    for (unsigned k = 1; *at != ']'; at++) {
        char address[32];
        snprintf(address, sizeof address, "n%u", k);
        if (*at == 'n')
            raft_configuration_add(&servers, k++, address, RAFT_VOTER);
    }
    disk.term = 1, disk.length = 1, disk.log[0] = (struct raft_entry){.term = 1, .type = RAFT_CHANGE};
    raft_configuration_encode(&servers, &disk.log[0].buf);
    for (at = strstr(line, "\"disk\":[") + strlen("\"disk\":["); *at != ']'; at++) {
        if (*at != '"')
            continue;
        char *words = strchr(at, ' ');
        unsigned long long n = strtoull(words, &words, 10);
        if (at[1] == 't')
            disk.term = n, disk.vote = strtoull(words, &words, 10);
        else if (at[1] == 'c')
            disk.length = (unsigned)n - 1;
        else
            for (; n > 0; n--)
                disk.log[disk.length++] = decode(&words);
        at = strchr(words, '"');
    }
    raft_init(&raft, &io, &fsm, id, "here");
    raft_set_election_timeout(&raft, (unsigned)number(line, "\"minElectionTimeout\":"));
    raft_set_heartbeat_timeout(&raft, (unsigned)number(line, "\"heartbeatInterval\":"));
    raft_set_snapshot_threshold(&raft, 1 << 30);
    raft_set_pre_vote(&raft, strstr(line, "\"prevote\"") != NULL);
    raft_start(&raft);
}

static void say_state(bool begins)
{
    bool leads = raft.state == RAFT_LEADER, stands = raft.state == RAFT_CANDIDATE && !raft.candidate_state.in_pre_vote;
    SAY("],\"state\":{\"currentTerm\":%llu,\"role\":\"%s\",\"commitIndex\":%llu,\"votedFor\":", raft.current_term,
        leads ? "Leader" : stands ? "Candidate" : "Follower", raft.commit_index);
    raft.voted_for == 0 ? SAY("null") : SAY("\"n%llu\"", raft.voted_for);
    SAY(",\"matchIndex\":{");
    for (unsigned k = 0; leads && k < raft.configuration.n; k++)
        SAY("%s\"n%llu\":%llu", k > 0 ? "," : "", raft.configuration.servers[k].id, raft.leader_state.progress[k].match_index);
    SAY("}");
    if (begins) {
        SAY(",\"log\":{\"from\":1,\"entries\":");
        describe(disk.log, disk.length);
        SAY("}");
    }
    SAY("}}\n");
}

int main(void)
{
    char *line = NULL, *at;
    size_t size = 0;
    while (getline(&line, &size, stdin) > 0) {
        bool starts = strncmp(line, "{\"start\"", 8) == 0;
        used = 0;
        if (starts && strstr(line, "\"disk\"") == NULL) {
            SAY("{\"protocol\":3,\"reuse\":true,\"with\":[\"prevote\",\"transfer\"]}\n");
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
            else if ((at = strstr(line, "\"value\":\"")) != NULL)
                propose(at + strlen("\"value\":\""));
            for (unsigned k = 0; k < pending; k++) {
                if (done[k].send != NULL)
                    done[k].send->cb(done[k].send, 0);
                else
                    done[k].append->cb(done[k].append, 0);
            }
            pending = 0;
            say_state(starts);
        }
        fwrite(answer, 1, used, stdout);
        fflush(stdout);
    }
}
