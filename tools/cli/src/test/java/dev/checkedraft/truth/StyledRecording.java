package dev.checkedraft.truth;

import dev.checkedraft.replay.TraceStyle;
import dev.checkedraft.truth.ErringRecording.Omission;
import dev.checkedraft.truth.Sample.Damage;
import dev.checkedraft.truth.Sample.Input;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Records an {@link ErringRun} in the styles of FORMAT.md, which may differ between servers. The recording is truthful. */
final class StyledRecording {
    private static final List<TraceStyle> WITHOUT_MESSAGES =
            List.of(TraceStyle.ROLES, TraceStyle.NO_MESSAGES, TraceStyle.TYPE_AND_SENDER);

    private StyledRecording() {}

    /** @param isMixed whether each server has a style of its own. Otherwise, all have one style without whole messages */
    static Input draw(ErringRun run, boolean startsMidRun, boolean isMixed, Random random) {
        Set<Omission> omitted = EnumSet.of(Omission.SENDS);
        if (startsMidRun) {
            omitted.add(Omission.BEGINNING);
        }
        if (random.nextBoolean()) {
            omitted.add(Omission.ENTRIES);
        }
        Input whole = ErringRecording.trace(run, omitted, false);
        TraceStyle common = Sample.any(WITHOUT_MESSAGES, random);
        Map<Object, TraceStyle> styles = new HashMap<>();
        run.servers.forEach(server ->
                styles.put(server, isMixed ? Sample.any(List.of(TraceStyle.values()), random) : common));
        Map<String, Object> header = new LinkedHashMap<>(whole.header());
        header.put(
                "observes",
                Collections.min(styles.values()).observes().stream().sorted().toList());
        List<Map<String, Object>> lines = whole.lines().stream()
                .map(line -> inStyle(line, styles.get(line.get("node"))))
                .toList();
        return new Input(header, lines, Damage.NONE, random.nextInt(4) == 0);
    }

    private static Map<String, Object> inStyle(Map<String, Object> whole, TraceStyle style) {
        Map<String, Object> line = new LinkedHashMap<>(whole);
        line.computeIfPresent("state", (_, state) -> only(state, style.observes()));
        if (style != TraceStyle.ALL_MESSAGES) {
            line.remove("sent");
        }
        if (style == TraceStyle.TYPE_AND_SENDER) {
            line.computeIfPresent("msg", (_, msg) -> only(msg, Set.of("type", "from")));
        } else if (WITHOUT_MESSAGES.contains(style)) {
            line.remove("msg");
        }
        return line;
    }

    private static Map<Object, Object> only(Object fields, Set<String> kept) {
        Map<Object, Object> left = new LinkedHashMap<>((Map<?, ?>) fields);
        left.keySet().retainAll(kept);
        return left;
    }
}
