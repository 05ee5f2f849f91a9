package dev.checkedraft.spec.result;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A match of a pattern in TLC's output. A group that did not take part is empty, or 0. */
public record Match(MatchResult result) {
    /** The first match in a text. */
    public static Optional<Match> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().findFirst().map(Match::new);
    }

    public String text(int group) {
        return Objects.toString(result.group(group), "");
    }

    /** A number, in which TLC may have separated the thousands. */
    public long number(int group) {
        return text(group).isEmpty() ? 0 : Long.parseLong(text(group).replace(",", ""));
    }

    public int integer(int group) {
        return (int) number(group);
    }
}
