package dev.checkedraft.port;

import dev.checkedraft.trace.Quorums;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The capabilities that a port of protocol version 3 reports in its first answer. Such a port wraps an existing Raft
 * implementation.
 *
 * @param with the optional features that it supports, out of {@link #NAMES}
 * @param reuse whether its process can be started again
 * @param many whether one process can host several nodes
 * @param onAppend whether a membership change takes effect when it is appended to a node's log; otherwise, when it is
 *     committed
 * @param orderedLinks whether it relies on links that keep the order of messages and deliver none twice
 * @param settings the adapter's own text, which each later {@code start} has; empty if there is none
 * @param quorums by the number of voters; majorities for the others
 */
public record PortCapabilities(
        List<String> with,
        boolean reuse,
        boolean many,
        boolean onAppend,
        boolean orderedLinks,
        String settings,
        AdapterNotes notes,
        Map<Integer, Quorums> quorums) {
    /** The version of the protocol in which a port reports each write, message and applied entry in order. */
    public static final int PROTOCOL = 3;

    public static final String MEMBERS = Extra.MEMBERS.label();

    /** The port accepts AppendEntries that the driver composes from any slice of a leader's log. */
    public static final String SLICES = "slices";

    /** The Raft is not meant for a cluster of one server. */
    public static final String NOT_ALONE = "not-alone";

    /** The port's voters may be changed to a single one. */
    public static final String ONE_VOTER = "one-voter";

    /** Each server that is not a voter is a learner: the leader replicates its log to it. */
    public static final String LEARNERS = "learners";

    /** A server that does not lead may be asked for a read, too. */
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

    /** Capabilities without settings and notes. */
    public PortCapabilities(List<String> with, boolean reuse, boolean many, boolean onAppend, boolean orderedLinks) {
        this(with, reuse, many, onAppend, orderedLinks, "", AdapterNotes.NONE, Map.of());
    }

    private static Map<Integer, Quorums> quorums(JsonFields bySize) throws ProtocolException {
        Map<Integer, Quorums> all = new HashMap<>();
        for (String key : bySize.names()) {
            if (!key.matches("[1-9][0-9]?")) {
                throw new ProtocolException(
                        "quorums must have numbers of voters as keys, not " + JsonFields.shorten(key));
            }
            int voters = Integer.parseInt(key);
            JsonFields sizes = bySize.object(key).only(List.of("election", "commit"));
            // Two election quorums must overlap, and so must an election quorum and a commit quorum.
            int election = (int) sizes.number("election", voters / 2 + 1, voters);
            all.put(voters, new Quorums(election, (int) sizes.number("commit", voters - election + 1, voters)));
        }
        return all;
    }

    /** Thrown when a port turns out to speak version 3, or corrects its first answer. The test then begins again. */
    public static final class Found extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient PortCapabilities capabilities;

        Found(PortCapabilities capabilities) {
            super("the port speaks version " + PROTOCOL + " of the protocol", null, false, false);
            this.capabilities = capabilities;
        }

        public PortCapabilities abilities() {
            return capabilities;
        }
    }

    /**
     * Checks whether an answer to the first {@code start} is one of version 3.
     *
     * @throws Found if it is
     * @throws ProtocolException if it is, but malformed
     */
    public static void lookAt(String answer) throws ProtocolException {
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
                "protocol", "reuse", "many", "with", "votersTakeEffect", "links", "settings", "notes", "quorums"));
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
        Map<Integer, Quorums> quorums = fields.has("quorums") ? quorums(fields.object("quorums")) : Map.of();
        try {
            throw new Found(new PortCapabilities(with, reuse, many, onAppend, ordered, settings, notes, quorums));
        } catch (IllegalArgumentException e) {
            throw new ProtocolException(String.valueOf(e.getMessage()));
        }
    }
}
