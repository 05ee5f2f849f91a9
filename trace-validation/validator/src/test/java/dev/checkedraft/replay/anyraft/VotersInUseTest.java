package dev.checkedraft.replay.anyraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tlc2.tool.TLCState;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueEnumeration;
import util.UniqueString;

/** Compares the Java version of {@code InUse}, the configurations that a server uses, with TLC. */
class VotersInUseTest {
    private static final List<String> SERVERS = List.of("n1", "n2", "n3", "n4");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void votersInUseAgreeWithTlc(boolean onAppend) {
        SpecEvaluator spec = SpecEvaluator.of(new TraceHeader(
                TraceHeader.MEMBERS,
                SERVERS,
                Set.of(),
                Map.of(),
                Set.of(),
                null,
                Map.of(),
                new Membership(Voters.of(SERVERS.subList(0, 3)), onAppend)));
        Value node = spec.cluster().name(0);
        Random random = new Random(1);
        Set<Set<Voters>> seen = new HashSet<>();
        for (int k = 0; k < 2000; k++) {
            Value log = Entries.of(entries(random));
            TLCState state = Variables.flush(Variables.set(spec.initial().copy(), "log", node, log), node, log);
            Value commitIndex = IntValue.gen(random.nextInt(LogValue.length(log) + 1));
            state.bind(
                    UniqueString.uniqueStringOf("commitIndex"),
                    new FcnRcdValue(new Value[] {node}, new Value[] {commitIndex}, true));
            Set<Voters> voters = spec.votersInUse(state, node);
            assertEquals(byTlc(spec, state, node), voters, () -> log + ", commit index " + commitIndex);
            seen.add(voters);
        }
        assertTrue(seen.size() >= SERVERS.size(), seen::toString);
        assertEquals(onAppend, seen.stream().allMatch(voters -> voters.size() == 1));
    }

    private static List<Entry> entries(Random random) {
        List<Entry> entries = new ArrayList<>();
        for (int k = random.nextInt(7); k > 0; k--) {
            entries.add(
                    random.nextInt(3) > 0
                            ? new Entry(1, "v")
                            : Entry.of(1, Voters.of(SERVERS.subList(0, 1 + random.nextInt(SERVERS.size())))));
        }
        return entries;
    }

    private static Set<Voters> byTlc(SpecEvaluator spec, TLCState state, Value node) {
        Value log = Variables.log(state, node);
        Value indexes = spec.tool().value(spec.definition("AnyRaft!InUse"), state, node, log, LogValue.len(log));
        Set<Voters> voters = new HashSet<>();
        ValueEnumeration all = LogValue.elements(indexes);
        for (Value index = all.nextElement(); index != null; index = all.nextElement()) {
            int at = ((IntValue) index).val;
            Voters appended = at == 0 ? null : Entries.get(log, at).voters();
            voters.add(appended == null ? spec.membership().voters() : appended);
        }
        return voters;
    }
}
