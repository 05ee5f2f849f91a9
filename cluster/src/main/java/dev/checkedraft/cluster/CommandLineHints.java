package dev.checkedraft.cluster;

import dev.checkedraft.host.disk.SettingHints;
import dev.checkedraft.host.net.Tls;
import dev.checkedraft.report.ShellCommand;
import java.nio.file.Path;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Puts the options of {@code raft} into the host's messages, which name the settings of its builder. */
final class CommandLineHints {
    private static final Map<String, String> OPTIONS = Map.of(
            SettingHints.LIST_VOTERS,
            "list them in --peers, or start as many with raft cluster --nodes, and use the same --voters as before",
            SettingHints.GIVE_FIRST_VOTERS,
            "list the initial ones in --voters",
            SettingHints.TRACE_ANEW,
            "use --no-trace, or start new traces of all nodes with raft cluster --new-traces",
            SettingHints.RESTORE_AS_IS,
            "; only \"cluster restore --as-is\" does without the last writes",
            SettingHints.USE_TLS,
            "or --tls:",
            SettingHints.MORE_MEMORY,
            "increase -Xmx, or --memory of raft cluster");

    private CommandLineHints() {}

    static String in(@Nullable String message) {
        String text = String.valueOf(message);
        for (Map.Entry<String, String> hint : OPTIONS.entrySet()) {
            text = text.replace(hint.getKey(), hint.getValue());
        }
        return text;
    }

    /** Reads the certificates of a node or client. A refusal has the command that makes them. */
    static Tls certificates(Path directory, String name) {
        try {
            return new Tls(directory, name);
        } catch (IllegalArgumentException e) {
            String command = ShellCommand.raft() + " certs " + ShellCommand.quoted(directory.toString());
            throw new IllegalArgumentException(
                    String.valueOf(e.getMessage())
                            .replace(SettingHints.MAKE_CERTIFICATES, "create test certificates with " + command),
                    e);
        }
    }
}
