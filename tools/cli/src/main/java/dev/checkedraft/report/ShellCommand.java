package dev.checkedraft.report;

import java.util.List;
import java.util.stream.Collectors;

/** Formats commands so that the user can paste them into a shell. */
public final class ShellCommand {
    private ShellCommand() {}

    /** The launcher, as the user called it. */
    public static String launcher() {
        return System.getProperty("raft.launcher", "./raft");
    }

    /** The {@link #launcher}, quoted for the shell if necessary. */
    public static String raft() {
        return quoted(launcher());
    }

    public static String quoted(List<String> words) {
        return words.stream().map(ShellCommand::quoted).collect(Collectors.joining(" "));
    }

    /** Quotes a word, if necessary. */
    public static String quoted(String word) {
        return word.matches("[A-Za-z0-9_./:=@%+,-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
