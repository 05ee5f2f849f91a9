package dev.checkedraft.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.safety.StepChecker;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.Simulation;
import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.trace.TraceEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares incremental evaluation with TLC's evaluation from scratch. */
class IncrementalMonitorTest {
    /** Each formula holds at first and fails later, so a stale value hides its failure. Each reads the state in another way. */
    private static final String FORMULAS = """
            Lacks(entries, term) == \\A k \\in DOMAIN entries : entries[k].term # term
            Asked(i, t) == \\E m \\in messages : m.type = "RequestVote" /\\ m.from = i /\\ m.term = t
            Requests == {m \\in messages : m.type = "AppendEntries"}

            Pairs == \\A i, j \\in Server : role[i] = Leader /\\ role[j] = Leader => i = j
            Guarded == \\A i \\in Server : Len(log[i]) < 2 \\/ log[i][2].term = log[i][1].term
            Undefined == \\A i \\in Server : currentTerm[i] > 2 => log[i][1].term > 0
            Indexes == \\A i, j \\in Server : \\A k \\in 1..Min(Len(log[i]), Len(log[j])) : log[i][k] = log[j][k]
            Nested == \\A i, j \\in Server : matchIndex[i][j] < 2
            Witness == \\E i \\in Server : currentTerm[i] = 0
            Negated == ~\\E i \\in Server : ~(commitIndex[i] < 2)
            StateArgument == \\A i \\in Server : Lacks(log[i], 3)
            BoundArgument == \\A i \\in Server : ~Asked(i, 4)
            Whole == \\A i \\in Server : votedFor # [j \\in Server |-> i]
            Counted == Cardinality({i \\in Server : Len(log[i]) > 1}) < 2
            Shrinking == \\E i \\in {j \\in Server : Len(log[j]) = 0} : currentTerm[i] >= 0
            OwnSet == \\A i \\in Server : \\A j \\in votesGranted[i] : currentTerm[j] = currentTerm[i]
            OldMessage == \\A m \\in messages : m.term + 3 > currentTerm[m.to]
            Filtered == \\A a, b \\in Requests : a.from = b.from \\/ a.prevLogIndex # b.prevLogIndex
            Answered == \\A m \\in messages : m.term < 3 \\/ \\E r \\in Requests : r.term < m.term /\\ role[r.from] = Leader
            Tuples == \\A <<t, i>> \\in elected : currentTerm[i] < t + 2
            History == \\A t \\in DOMAIN termLog : Len(termLog[t]) < 3
            Constant == \\A v \\in Value : v # "v2"
            Lazy == \\A f \\in {[n \\in Nat |-> n + currentTerm["n1"]]} : f[0] < 3
            Let == LET top == {i \\in Server : currentTerm[i] > 2} IN \\A i \\in top : role[i] # Leader
            Enabled == \\A i \\in Server : Len(log[i]) < 2 \\/ ENABLED (role[i] # Leader /\\ role' = role)
            Primed == \\A i \\in Server : Len(log'[i]) >= Len(log[i])
            PrimedCall == \\A i \\in Server : Lacks(log[i], 1) \\/ ~Lacks(log[i], 1)'
            OnlyBefore == \\A i \\in Server : commitIndex[i] < 1 \\/ currentTerm'[i] = currentTerm[i]
            Sent == \\A m \\in messages' : m \\in messages \\/ m.term < 4
            Boxed == [][\\A i \\in Server : role[i] = Leader => UNCHANGED currentTerm[i]]_log
            """;

    private static List<TraceEvent> events(Setup setup) {
        List<TraceEvent> events = new ArrayList<>();
        try (Simulation simulation = new Simulation(setup, events::add, StepChecker.NONE)) {
            new ElectionRun(simulation, setup.seed()).run();
        }
        return events;
    }

    private static void compare(boolean isOfMembers, int runs) throws IOException {
        Formulas formulas = Formulas.parse(SpecFiles.extract(), FORMULAS, "formulas", isOfMembers);
        RunSearch search = new RunSearch(formulas);
        Set<String> failed = new TreeSet<>();
        for (int seed = 1; seed <= runs; seed++) {
            Setup setup = ElectionRun.setup(seed, 3 + seed % 3, isOfMembers);
            FormulaMonitor plain = search.monitor(formulas.names(), setup.traceHeader(Map.of()), null);
            FormulaMonitor fast = search.incrementalMonitor(formulas.names(), setup.traceHeader(Map.of()), null);
            for (TraceEvent event : events(setup)) {
                plain.accept(event);
                fast.accept(event);
                for (int k = 0; k < formulas.names().size(); k++) {
                    FormulaMonitor.Watch expected = plain.watches().get(k);
                    assertEquals(expected.failure(), fast.watches().get(k).failure(), expected.name());
                    if (expected.failure() != null) {
                        failed.add(expected.name());
                    }
                }
            }
        }
        assertEquals(new TreeSet<>(formulas.names()), failed);
    }

    @Test
    void formulasFailInTheSameStep() throws IOException {
        compare(false, 30);
    }

    @Test
    @Tag("long") // many more runs
    void formulasFailInTheSameStepOfManyRuns() throws IOException {
        compare(false, 500);
        compare(true, 500);
    }

    @Test
    void aNewMessageCostsOnlyItsOwnInstances() throws IOException {
        String text = "\\A a, b \\in messages : a.from = b.from /\\ a.term < b.term => a.term < currentTerm[a.from]";
        Formulas formulas = Formulas.parse(SpecFiles.extract(), text, "formula", false);
        Evaluator evaluator = formulas.evaluator();
        Setup setup = Setup.of(5, 1);
        List<Long> work = new ArrayList<>();
        for (boolean isIncremental : List.of(false, true)) {
            long start = evaluator.work();
            FormulaMonitor monitor = new FormulaMonitor(
                    formulas, evaluator, formulas.names(), setup.traceHeader(Map.of()), null, isIncremental);
            events(setup).forEach(monitor::accept);
            work.add(evaluator.work() - start);
        }
        assertTrue(work.get(0) > 10 * work.get(1), work::toString);
    }
}
