package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.TraceStyle;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks correct runs of the core that start mid-run without messages, or whose servers log different fields. */
class PartialRunsTest {
    private static final ValidatorOptions OPTIONS = ValidatorOptions.DEFAULT.anyRaft();

    private static Verdict validate(TraceHeader whole, List<TraceEvent> events, Map<String, TraceStyle> styles) {
        TraceHeader header = new TraceHeader(
                TraceHeader.ANY_RAFT,
                whole.servers(),
                Collections.min(styles.values()).observes(),
                Map.of(),
                Set.of("SendAppendEntries"),
                null,
                whole.initial(),
                null,
                Set.of());
        TraceValidator validator = TraceValidator.open(header, OPTIONS, "t");
        for (int k = 0; k < events.size(); k++) {
            TraceEvent event = events.get(k);
            if (!event.action().isSend()) {
                validator.add(styles.get(event.node()).event(event), new TraceLocation("t", k + 2));
            }
        }
        return validator.verdict();
    }

    private static Map<String, TraceStyle> styles(List<String> servers, IntFunction<TraceStyle> ofServer) {
        return servers.stream()
                .collect(Collectors.toMap(server -> server, server -> ofServer.apply(servers.indexOf(server))));
    }

    @ParameterizedTest
    @EnumSource(names = {"ROLES", "NO_MESSAGES", "TYPE_AND_SENDER"})
    void acceptsExcerptsWithoutMessages(TraceStyle style) {
        List<Excerpt> excerpts = IntStream.iterate(1, seed -> seed + 1)
                .mapToObj(Excerpt::new)
                .filter(excerpt -> !excerpt.isLate && excerpt.omitted.isEmpty())
                .limit(6)
                .toList();
        for (Excerpt excerpt : excerpts) {
            Verdict verdict = validate(excerpt.header, excerpt.events, styles(excerpt.servers, _ -> style));
            assertInstanceOf(Verdict.Accepted.class, verdict, () -> excerpt + ": " + verdict);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void acceptsServersThatLogDifferentFields(int size) {
        TraceHeader header = TestRuns.header(size);
        List<TraceStyle> all = List.of(TraceStyle.values());
        for (int seed = 0; seed < all.size(); seed++) {
            int first = seed;
            Map<String, TraceStyle> styles = styles(header.servers(), k -> all.get((first + 2 * k) % all.size()));
            Verdict verdict = validate(header, TestRuns.events(seed, size, 300), styles);
            assertInstanceOf(Verdict.Accepted.class, verdict, () -> styles + ": " + verdict);
        }
    }
}
