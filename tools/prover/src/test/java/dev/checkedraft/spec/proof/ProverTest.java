package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.microsoft.z3.Statistics;
import java.lang.ref.WeakReference;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Obligations of one claim and step share a solver, yet each is proved from its own assertions only. */
class ProverTest {
    private static final String X = "(declare-fun x () Int)\n";

    @Test
    void commandWithinASymbolStays() {
        String declaration = "(declare-fun |\"(check-sat)\n\"| () Text)\n";
        assertEquals(declaration, Prover.commands("(set-logic ALL)\n" + declaration + "(check-sat)\n"));
    }

    @Test
    void noObligationUsesTheAssertionsOfAnother() throws InterruptedException {
        String positive = X + "(assert (< 0 x))\n";
        assertEquals(
                List.of(true, false, false, true),
                proved(List.of(
                        positive + "(assert (< x 0))\n",
                        positive + "(assert (< x 2))\n",
                        positive + "(assert (< 5 x))\n",
                        positive + "(assert (= x 0))\n")));
    }

    @Test
    void anAssertionIsCommonOnlyIfAllHaveIt() throws InterruptedException {
        String refuted = X + "(assert (< 0 x))\n(assert (< x 0))\n";
        assertEquals(List.of(true, true, false), proved(List.of(refuted, refuted, X + "(assert (< x 0))\n")));
    }

    /** Three truth values cannot all differ, but three numbers can. */
    @Test
    void theSameTextCanBeAboutConstantsOfOtherSorts() throws InterruptedException {
        String text = "(declare-fun a () S)\n(declare-fun b () S)\n(declare-fun c () S)\n(assert (distinct a b c))\n";
        assertEquals(List.of(true, false), proved(List.of(text.replace("S", "Bool"), text.replace("S", "Int"))));
    }

    @Test
    void noConstantGetsTheSolversOwnMeaning() throws InterruptedException {
        String text = "(declare-fun RNE () S)\n(declare-fun RTZ () S)\n(assert (= RNE RTZ))\n";
        assertEquals(List.of(false, false), proved(List.of(text.replace("S", "Bool"), text.replace("S", "Int"))));
    }

    @Test
    void aLargeGroupKeepsItsOrder() throws InterruptedException {
        List<String> texts = IntStream.range(0, 70)
                .mapToObj(k -> X + "(assert (= x 40))\n(assert (= x " + k + "))\n")
                .toList();
        List<Boolean> expected = new ArrayList<>(Collections.nCopies(70, true));
        expected.set(40, false);
        assertEquals(expected, proved(texts));
    }

    /** Z3 frees a term that the collector finds unreachable, which changes the IDs of later terms, and so the search. */
    @Test
    void contextKeepsItsSolversAndFormulasReachable() {
        try (RepeatableContext context = new RepeatableContext()) {
            WeakReference<Object> solver = new WeakReference<>(context.mkSimpleSolver());
            WeakReference<Object> formula = new WeakReference<>(context.parse(X + "(assert (< 0 x))")[0]);
            System.gc();
            assertNotNull(solver.get());
            assertNotNull(formula.get());
        }
    }

    @Test
    @Tag("prover") // generates the obligations of a whole proof
    void effortDoesNotDependOnGarbageCollection() throws InterruptedException {
        List<Obligation> some = Proving.all("RaftInduction").subList(300, 380);
        Prover prover = new Prover(1, Prover.LIMIT, 0);
        assertEquals(efforts(prover.prove(some, verdict -> {})), efforts(prover.prove(some, verdict -> System.gc())));
    }

    /** A real effort of that size takes Z3 many minutes. */
    @Test
    void readsAnEffortBeyond32Bits() throws ReflectiveOperationException {
        Constructor<Statistics.Entry> entry = Statistics.Entry.class.getDeclaredConstructor(String.class, double.class);
        entry.setAccessible(true);
        assertEquals(5_000_000_000L, Prover.valueOf(entry.newInstance("rlimit count", 5e9)));
    }

    private static List<Long> efforts(List<ProofVerdict> verdicts) {
        return verdicts.stream().map(ProofVerdict::effort).toList();
    }

    private static List<Boolean> proved(List<String> texts) throws InterruptedException {
        List<Obligation> group = IntStream.range(0, texts.size())
                .mapToObj(k -> new Obligation(
                        "Claim", new Situation.Step("Action", 0), List.of(), k + 1, List.of(), texts.get(k)))
                .toList();
        return Proving.prove(group).stream().map(ProofVerdict::isProved).toList();
    }
}
