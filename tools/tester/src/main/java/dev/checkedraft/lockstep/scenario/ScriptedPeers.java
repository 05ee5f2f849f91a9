package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import dev.checkedraft.server.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Records a test case from one Java server, with simulated peers that respond only when a script tells them to. */
final class ScriptedPeers {
    /** The name of the server under test. */
    static final String ID = "a";

    enum Response {
        ACCEPT,
        /** Accepts every request, except Appends that would commit the joint configuration. */
        STAY_JOINT,
        REJECT
    }

    // Entry kinds, as in FORMATS.md.
    static final long COMMAND_KIND = 1;
    private static final long VOTERS_KIND = 2;

    /** Whether {@link #flush} leaves the pending Save incomplete, as a stalled disk would. */
    boolean isDiskStalled = false;

    private final SeededRandom random;
    private final CaseRecorder recorder = new CaseRecorder();
    private final List<Field> pendingRequests = new ArrayList<>();

    /** The terms of the entries that the server has persisted or the peers have sent, by index. */
    private final Map<Long, Long> entryTerms = new HashMap<>();

    private final List<String> voters;
    private final String statusCall;
    private final long clusterId;
    private long jointEntryIndex = Long.MAX_VALUE;

    ScriptedPeers(SeededRandom random, List<String> voters, String statusCall) {
        this.random = random;
        this.voters = voters;
        this.statusCall = statusCall;
        clusterId = BytesRewrite.clusterId(Tokens.EMPTY, voters);
    }

    /** Starts the server with an empty log. */
    void open(String settings) {
        String identity = ID + " " + Tokens.list(voters);
        String state = Line.of(recorder.server.answer("create " + identity)).field("bytes");
        submit(("open " + identity + " " + state + " 0 " + settings).strip());
    }

    /** Submits an input, unless the server has stopped, as it does if the script contradicts a committed entry. */
    Line submit(String input) {
        return recorder.submit(input);
    }

    void submitAndFlush(String input) {
        submit(input);
        flush();
    }

    TestCase testCase() {
        return recorder.testCase;
    }

    /** A numeric status field; 0 once the server has stopped. */
    long status(ToLongFunction<Status> field) {
        Status status = recorder.server.status();
        return status == null ? 0 : field.applyAsLong(status);
    }

    boolean leads() {
        return recorder.server.leads();
    }

    boolean hasEnteredJointConsensus() {
        return jointEntryIndex < Long.MAX_VALUE;
    }

    /** Takes the server's outputs and completes their Saves, until no Save is pending or the disk is stalled. */
    void flush() {
        takeOutput();
        while (recorder.isSaving() && !isDiskStalled) {
            submit("saved");
            takeOutput();
        }
    }

    private void takeOutput() {
        Line output = submit("takeOutput");
        output.items("packets").forEach(token -> pendingRequests.add(Formats.readHex(token)));
        for (String token : output.items("save")) {
            Field save = Formats.readHex(token);
            long index = save.number("lastIndex") - save.part("entries").parts().size();
            for (Field entry : save.part("entries").parts()) {
                entryTerms.put(++index, entry.number("term"));
                if (entry.number("kind") == VOTERS_KIND
                        && entry.part("voters").parts().size() == 2) {
                    jointEntryIndex = index;
                }
            }
        }
    }

    void dropRequests() {
        pendingRequests.clear();
    }

    /** Makes these peers respond to their pending requests, in random order. */
    void respond(List<String> peers, Response kind) {
        for (String peer : random.shuffled(peers)) {
            for (Field request : pendingRequests) {
                String response = request.tokenOf("to").equals(peer) ? response(request, kind) : null;
                if (response != null) {
                    submit("receive " + response);
                }
            }
        }
        pendingRequests.removeIf(request -> peers.contains(request.tokenOf("to")));
        submit(statusCall);
        flush();
    }

    private @Nullable String response(Field request, Response kind) {
        if (kind != Response.ACCEPT
                && request.name().equals("Append")
                && ForgedPackets.lastIndex(request) >= jointEntryIndex) {
            return ForgedPackets.response(
                    request, "AppendResponse", /* success */ 0, jointEntryIndex - 1, request.number("attempt"));
        }
        return ForgedPackets.responseTo(request, kind != Response.REJECT);
    }

    /**
     * Delivers an Append from a leader of the next term, with {@code count} commands after the index {@code after}. The
     * entry at that index must already have been in a Save, from which its term is known.
     */
    void appendInNextTerm(String leader, long after, int count) {
        append(leader, status(Status::term) + 1, after, entryTerms.getOrDefault(after, 0L), count);
    }

    /** Delivers an Append with one-byte commands, which depend only on their index and term. */
    void append(String leader, long term, long prevLogIndex, long prevLogTerm, int count) {
        List<Long> fields = new ArrayList<>(List.of(prevLogIndex, prevLogIndex == 0 ? 0 : prevLogTerm, (long) count));
        for (long index = prevLogIndex + 1; index <= prevLogIndex + count; index++) {
            fields.addAll(List.of(term, COMMAND_KIND, /* length */ 1L, (term + index) % 128));
            entryTerms.put(index, term);
        }
        fields.addAll(List.of(status(Status::commitIndex), /* attempt */ 1L, /* acknowledged */ 0L));
        send(leader, term, "Append", fields.stream().mapToLong(Long::longValue).toArray());
    }

    void reject(String peer, long index, long attempt) {
        send(peer, status(Status::term), "AppendResponse", /* success */ 0, index, attempt);
    }

    void askToRejoin(String peer, long barrier) {
        send(peer, status(Status::term), "Rejoin", /* a name of one byte */ 1, 'r', barrier);
    }

    /** Delivers a packet from a peer. {@link Formats} lists the fields of each kind. */
    void send(String peer, long term, String kind, long... fields) {
        submit("receive " + packet(peer, term, kind, fields));
    }

    String packet(String peer, long term, String kind, long... fields) {
        return ForgedPackets.packet(clusterId, term, peer, ID, kind, fields);
    }
}
