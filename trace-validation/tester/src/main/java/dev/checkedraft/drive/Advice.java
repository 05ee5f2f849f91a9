package dev.checkedraft.drive;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * What a kind of node knows about a divergence, beyond its general explanation.
 *
 * @param reason replaces the general explanation; null if that stays
 * @param first the lines before that explanation
 * @param last the lines after it
 */
public record Advice(@Nullable String reason, List<String> first, List<String> last) {
    public static final Advice NONE = new Advice(null, List.of(), List.of());

    public static Advice instead(String reason, List<String> lines) {
        return new Advice(reason, List.of(), lines);
    }
}
