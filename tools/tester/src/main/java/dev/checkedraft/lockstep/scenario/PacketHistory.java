package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.Line;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.NonNull;

/**
 * Detects forged packets in a test case: a response to an unsent request, a second leader in a term, or entries that
 * contradict earlier ones. Only ports with the {@code slips} (API misuse) feature must handle these as Java does.
 */
final class PacketHistory {
    private static final Set<String> LEADER_PACKETS =
            Set.of("Append", "Install", "UseSnapshot", "Confirm", "TimeoutNow", "Admit");

    private record Position(long term, long index) {}

    /** The highest term in which the server may have sent requests before this start; Long.MAX_VALUE if unknown. */
    private final long maxEarlierTerm;

    private final String id;

    /** The sent packets by recipient, newest first. */
    private final Map<String, Deque<Field>> sent = new HashMap<>();

    private final Map<Long, String> termLeaders = new HashMap<>();

    /** For a leader's term and an index, the term of the entry that this leader has at that index. */
    private final Map<Position, Long> leaderLogs = new HashMap<>();

    /** For an entry's term and index, the previous entry's term and the entry itself, unique by Log Matching. */
    private final Map<Position, String> entries = new HashMap<>();

    /** @param start the input that has started the server */
    PacketHistory(Line start) {
        id = start.argument(0);
        Field state = start.head().equals("open") ? Formats.readHex(start.argument(2)) : null;
        // A server that has rejoined may have reached any term before it lost its disk.
        maxEarlierTerm = state != null && state.tokenOf("hasRejoined").equals("0")
                ? state.number("currentTerm")
                : Long.MAX_VALUE;
    }

    /** Records what an input reveals about leaders and their logs. Returns whether correct peers could cause it. */
    boolean addInput(Line input) {
        return switch (input.head()) {
            case "receive", "receiveSnapshot" -> addReceived(Formats.readHex(input.argument(0)));
            case "reportSnapshot" -> {
                Field packet = Formats.readHex(input.argument(0));
                yield sentTo(packet.tokenOf("to")).contains(packet);
            }
            default -> true;
        };
    }

    /** Records the packets that the server sends in an answer. Returns false if they prove an earlier packet forged. */
    boolean addSent(Line answer) {
        boolean isConsistent = true;
        for (String token : answer.items("packets")) {
            Field packet = Formats.readHex(token);
            sentTo(packet.tokenOf("to")).addFirst(packet);
            isConsistent &= !LEADER_PACKETS.contains(packet.name()) || addLeaderPacket(packet);
        }
        return isConsistent;
    }

    private Deque<Field> sentTo(String recipient) {
        return sent.computeIfAbsent(recipient, _ -> new ArrayDeque<>());
    }

    private boolean addReceived(Field packet) {
        if (packet.tokenOf("to").isEmpty()
                || !packet.tokenOf(Formats.CORRUPTION).isEmpty()) {
            return false;
        }
        if (LEADER_PACKETS.contains(packet.name())) {
            return addLeaderPacket(packet);
        }
        if (packet.name().endsWith("Vote")) {
            // A Vote, PreVote or NamedVote needs no request, but its sender cannot have entries of the election's term.
            return packet.number("lastLogTerm") < packet.number("term");
        }
        return mayAnswerEarlierIncarnation(packet)
                || sentTo(packet.tokenOf("from")).stream().anyMatch(request -> isResponseTo(packet, request));
    }

    private boolean addLeaderPacket(Field packet) {
        long term = packet.number("term");
        return recordFact(termLeaders, term, packet.tokenOf("from"))
                && switch (packet.name()) {
                    case "Append" -> addEntries(term, packet);
                    case "Install", "UseSnapshot" ->
                        recordFact(
                                leaderLogs,
                                new Position(term, ForgedPackets.lastIndex(packet)),
                                packet.part("snapshot").number("term"));
                    default -> true;
                };
    }

    private boolean addEntries(long term, Field append) {
        long index = append.number("prevLogIndex");
        long previousTerm = append.number("prevLogTerm");
        boolean isConsistent = recordFact(leaderLogs, new Position(term, index), previousTerm);
        for (Field entry : append.part("entries").parts()) {
            index++;
            isConsistent &= recordFact(entries, new Position(entry.number("term"), index), previousTerm + " " + entry);
            previousTerm = entry.number("term");
            isConsistent &= recordFact(leaderLogs, new Position(term, index), previousTerm);
        }
        return isConsistent;
    }

    /** Stores a value unless its key already has one. Returns false if the key has a different value. */
    private static <K extends @NonNull Object, V extends @NonNull Object> boolean recordFact(
            Map<K, V> facts, K key, V value) {
        return value.equals(facts.computeIfAbsent(key, _ -> value));
    }

    private boolean mayAnswerEarlierIncarnation(Field response) {
        long term = response.number("term");
        if (response.name().equals("PreVoteResponse")) {
            return term - 1 <= maxEarlierTerm; // A PreVote carries the term of the proposed election.
        }
        if (mayAnswerOlderTerm(response)) {
            return maxEarlierTerm > 0;
        }
        // If this incarnation leads the term, no earlier one did, so only a vote response can be meant for one.
        return term <= maxEarlierTerm
                && (response.name().endsWith("VoteResponse") || !id.equals(termLeaders.get(term)));
    }

    /** Whether this may be the rejection of a request from an older term. A rejection carries its sender's term. */
    private static boolean mayAnswerOlderTerm(Field response) {
        return switch (response.name()) {
            case "VoteResponse", "NamedVoteResponse" -> response.number("voteGranted") == 0;
            case "AppendResponse" -> response.number("success") == 0 && response.number("attempt") == 0;
            default -> false;
        };
    }

    private static boolean isResponseTo(Field response, Field request) {
        if (request.number("term") != response.number("term")) {
            return request.number("term") < response.number("term") && mayAnswerOlderTerm(response);
        }
        boolean isMatchingKind = response.name().equals(request.name() + "Response");
        return switch (response.name()) {
            // The response to a snapshot has attempt 0.
            case "AppendResponse" ->
                ForgedPackets.lastIndex(request) >= response.number("matchIndex")
                        && (response.number("attempt") == 0
                                || response.tokenOf("attempt").equals(request.tokenOf("attempt")));
            case "ConfirmResponse" ->
                isMatchingKind
                        && request.number("round") == response.number("round")
                        && request.number("stamp") == response.number("stamp");
            case "NamedVoteResponse" ->
                isMatchingKind
                        && request.number("lastLogIndex")
                                == response.part("request").number("index")
                        && request.number("lastLogTerm")
                                == response.part("request").number("term");
            case "Rejoin", "HasSnapshot" -> LEADER_PACKETS.contains(request.name());
            default -> isMatchingKind;
        };
    }
}
