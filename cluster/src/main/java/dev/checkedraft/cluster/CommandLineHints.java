package dev.checkedraft.cluster;

import dev.checkedraft.host.net.Tls;
import dev.checkedraft.report.ShellCommand;
import java.nio.file.Path;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Rewrites the host's error messages for the command line, replacing the names of builder settings with {@code raft}
 * options.
 */
final class CommandLineHints {
    private static final Map<String, String> OPTIONS = Map.of(
            "list them as members, and give the same firstVoters as before",
            "list them in --peers, or start as many with raft cluster --nodes, and use the same --voters as before",
            "give the initial ones as firstVoters",
            "list the initial ones in --voters",
            "start the node without a trace, or restore the cluster from a backup",
            "use --no-trace, or start new traces of all nodes with raft cluster --new-traces",
            "; only they have the last writes",
            "; only \"cluster restore --as-is\" does without the last writes",
            "other firstVoters",
            "other --voters",
            "or tls:",
            "or --tls:",
            "give the JVM a larger heap",
            "increase -Xmx, or --memory of raft cluster");

    private CommandLineHints() {}

    static String in(@Nullable String message) {
        String text = String.valueOf(message);
        for (Map.Entry<String, String> hint : OPTIONS.entrySet()) {
            text = text.replace(hint.getKey(), hint.getValue());
        }
        return text;
    }

    /** Reads the certificates of a node or client. If that fails, the error includes the command that creates them. */
    static Tls certificates(Path directory, String name) {
        try {
            return new Tls(directory, name);
        } catch (IllegalArgumentException e) {
            String command = ShellCommand.raft() + " certs " + ShellCommand.quoted(directory.toString());
            throw new IllegalArgumentException(
                    String.valueOf(e.getMessage())
                            .replace(
                                    "raft certs creates test certificates", "create test certificates with " + command),
                    e);
        }
    }
}
