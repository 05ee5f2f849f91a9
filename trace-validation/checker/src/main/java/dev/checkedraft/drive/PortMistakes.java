package dev.checkedraft.drive;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Adds hints to divergences that a correct existing Raft has if its port reports too many or too few steps. */
public final class PortMistakes {
    private record Mistake(Pattern headline, String hint) {
        Mistake(String headline, String hint) {
            this(Pattern.compile(headline), hint);
        }
    }

    private static final List<Mistake> MISTAKES = List.of(
            new Mistake(
                    " Ignore: votedFor",
                    "a vote must be in the step that handles the request. If that arrived earlier, report"
                            + " {\"handles\":X} before the vote"),
            new Mistake(
                    "no such message was sent|: sent\\.term| Ignore: log",
                    "if the server handles messages later than they arrive, report {\"handles\":X} before the effects"
                            + " of each"),
            new Mistake(
                    " HandleAppendEntries: log: [^;]*\\(unchanged\\)| Ignore: log",
                    "if the server has the entries in memory, and writes them after further messages, report them as"
                            + " log in the state that ends this step"));

    private PortMistakes() {}

    /** Returns the headline and the details of a divergence, followed by the hints that fit it. */
    public static List<String> explain(List<String> lines) {
        List<String> all = new ArrayList<>(lines);
        MISTAKES.stream()
                .filter(mistake -> mistake.headline.matcher(lines.get(0)).find())
                .forEach(mistake -> all.add("check your port: " + mistake.hint));
        return all;
    }
}
