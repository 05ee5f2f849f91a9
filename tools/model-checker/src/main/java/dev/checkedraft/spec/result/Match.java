package dev.checkedraft.spec.result;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A regex match in TLC's output. A group that did not match reads as the empty string, or as 0. */
public record Match(MatchResult result) {
    /** The first match in a text. */
    public static Optional<Match> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().findFirst().map(Match::new);
    }

    public String text(int group) {
        return Objects.toString(result.group(group), "");
    }

    /** The group as a number, ignoring the commas that TLC prints as thousands separators. */
    public long number(int group) {
        return text(group).isEmpty() ? 0 : Long.parseLong(text(group).replace(",", ""));
    }

    public int integer(int group) {
        return (int) number(group);
    }
}
