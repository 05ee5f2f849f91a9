package dev.checkedraft.port;

import dev.checkedraft.trace.Quorums;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The capabilities that the adapter of an existing implementation declares in its handshake (protocol version 3).
 *
 * @param with the supported optional features, a subset of {@link #NAMES}
 * @param reuse whether one process accepts several {@code start} inputs
 * @param many whether one process can host several nodes
 * @param onAppend whether a membership change takes effect when appended, as opposed to when committed
 * @param orderedLinks whether it needs FIFO links without duplication
 * @param replies whether each proposal comes with an ID, to which the adapter can reply
 * @param settings opaque text that is passed back in each later {@code start}; may be empty
 * @param notes extra text for reports
 * @param quorums quorum sizes by voter count; the default is a majority
 */
public record PortCapabilities(
        List<String> with,
        boolean reuse,
        boolean many,
        boolean onAppend,
        boolean orderedLinks,
        boolean replies,
        String settings,
        AdapterNotes notes,
        Map<Integer, Quorums> quorums) {
    /** The protocol version that adapters speak. An adapter's answer lists each write, send and apply in order. */
    public static final int PROTOCOL = 3;

    public static final String MEMBERS = Extra.MEMBERS.label();

    /** The adapter accepts AppendEntries that the tester synthesizes from any range of a leader's log. */
    public static final String SLICES = "slices";

    /** The implementation does not support single-node clusters. */
    public static final String NOT_ALONE = "not-alone";

    /** A membership change may leave a single voter. */
    public static final String ONE_VOTER = "one-voter";

    /** Each server that is not a voter is a learner: the leader replicates its log to it. */
    public static final String LEARNERS = "learners";

    /** Followers serve reads too. */
    public static final String FOLLOWER_READS = "follower-reads";

    /** All names that {@link #with} may contain. */
    public static final List<String> NAMES = Stream.concat(
                    Extra.NAMES.stream(), Stream.of(SLICES, ONE_VOTER, NOT_ALONE, LEARNERS, FOLLOWER_READS))
            .toList();

    public PortCapabilities {
        for (String name : with) {
            if (!NAMES.contains(name)) {
                throw new IllegalArgumentException(
                        "with: expected one or more of " + String.join(", ", NAMES) + ", not \"" + name + "\"");
            }
        }
        with = NAMES.stream().filter(with::contains).toList();
    }

    private static Map<Integer, Quorums> parseQuorums(JsonFields byVoterCount) throws ProtocolException {
        Map<Integer, Quorums> quorums = new HashMap<>();
        for (String key : byVoterCount.names()) {
            if (!key.matches("[1-9][0-9]?")) {
                throw new ProtocolException("quorums must have numbers of voters as keys, not " + ShortText.of(key));
            }
            int voters = Integer.parseInt(key);
            JsonFields sizes = byVoterCount.object(key).only(List.of("election", "commit"));
            // Two election quorums must overlap, and so must an election quorum and a commit quorum.
            int election = (int) sizes.number("election", voters / 2 + 1, voters);
            quorums.put(voters, new Quorums(election, (int) sizes.number("commit", voters - election + 1, voters)));
        }
        return quorums;
    }

    /** Thrown when a process turns out to be an adapter, or revises its handshake. The test then restarts. */
    public static final class Detected extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient PortCapabilities capabilities;

        Detected(PortCapabilities capabilities) {
            super("the port speaks version " + PROTOCOL + " of the protocol", null, false, false);
            this.capabilities = capabilities;
        }

        public PortCapabilities capabilities() {
            return capabilities;
        }
    }

    /**
     * Checks whether the answer to the first {@code start} is an adapter's handshake.
     *
     * @throws Detected if it is
     * @throws ProtocolException if it is a malformed handshake
     */
    public static void detect(String answer) throws ProtocolException {
        JsonFields fields;
        try {
            fields = JsonFields.of(PortJson.read(answer), "");
        } catch (ProtocolException e) {
            return; // Answer.read reports what is wrong
        }
        if (!fields.has("protocol") || fields.integer("protocol") != PROTOCOL) {
            return;
        }
        fields.only(List.of(
                "protocol",
                "reuse",
                "many",
                "with",
                "votersTakeEffect",
                "links",
                "replies",
                "settings",
                "notes",
                "quorums"));
        List<String> with = fields.has("with") ? fields.strings("with") : List.of();
        boolean onAppend = with.contains(MEMBERS)
                && fields.oneOf("votersTakeEffect", List.of("appended", "committed"))
                        .equals("appended");
        boolean ordered =
                fields.has("links") && fields.oneOf("links", List.of("ordered")).equals("ordered");
        boolean many = fields.isTrue("many");
        boolean reuse = many || fields.isTrue("reuse");
        String settings = fields.has("settings") ? fields.string("settings") : "";
        AdapterNotes notes = fields.has("notes") ? AdapterNotes.read(fields.object("notes")) : AdapterNotes.NONE;
        Map<Integer, Quorums> quorums = fields.has("quorums") ? parseQuorums(fields.object("quorums")) : Map.of();
        try {
            throw new Detected(new PortCapabilities(
                    with, reuse, many, onAppend, ordered, fields.isTrue("replies"), settings, notes, quorums));
        } catch (IllegalArgumentException e) {
            throw new ProtocolException(String.valueOf(e.getMessage()));
        }
    }
}
