package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.result.TlcProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs TLC on the small spec of the tests' resources; {@link RecordedOutputTest} covers what TLC can say. */
class ModelCheckerTest {
    private static final CheckOptions OPTIONS = CheckOptions.defaults()
            .withWorkers(1)
            .withHeap("512m")
            .withTimeout(Duration.ofMinutes(2))
            .forBriefRun();

    @TempDir
    private Path directory;

    @Test
    void countsTheStatesOfAModelThatHolds() throws Exception {
        assertAsExpected("ok");
    }

    @Test
    void findsTheRunThatViolatesAnInvariant() throws Exception {
        CheckResult result = assertAsExpected("invariant");
        assertEquals(3, assertNotNullRun(result).steps().size());
    }

    /** TLC does not say which; they are tried one by one. */
    @Test
    @Tag("long") // a run of TLC for each property
    void namesTheTemporalPropertyThatIsViolated() throws Exception {
        Model model = Tiny.model("stuttering");
        Model expectingNothing = Tiny.modelOf(model.module(), model.config());
        CheckResult result = new ModelChecker(Tiny.files(), OPTIONS).check(expectingNothing);
        assertEquals(
                new CheckOutcome.Violation(CheckOutcome.Kind.TEMPORAL_PROPERTY, List.of("AllPassMax")),
                result.outcome());
        assertEquals(
                "and then the behavior stutters forever",
                assertNotNullRun(result).ending());
    }

    @Test
    @Tag("long") // TLC runs twice
    void tellsTheStepsOfACounterexample() throws Exception {
        ModelChecker checker = new ModelChecker(Tiny.files(), OPTIONS);
        Model model = Tiny.model("action");
        CheckResult result = checker.check(model);
        CheckResult told = checker.narrate(model, result, progress -> {});
        assertEquals(result.outcome(), told.outcome());
        Counterexample.Step step = assertNotNullRun(told).steps().get(1);
        assertEquals("StartElection", step.action());
        assertNotNull(step.node());
    }

    @Test
    void simulates() throws Exception {
        CheckResult result = assertAsExpected("simulate");
        assertEquals(-1, result.distinct());
        assertTrue(result.generated() > 1000, result.toString());
    }

    @Test
    void saysWhereASpecIsWrong() throws Exception {
        CheckResult result = new ModelChecker(Tiny.files(), OPTIONS).check(Tiny.model("semantic-error"));
        assertEquals(
                new CheckOutcome.Failure("SemanticError.tla:5:14: Unknown operator: `y'.", true), result.outcome());
    }

    /** A model without end: TLC is ended, and with it its JVM and its files. */
    @Test
    @Tag("real-time") // five seconds of an endless run
    void endsTlcWhenTimeIsUp() throws Exception {
        Tiny.writeEndless(directory);
        List<TlcProgress> told = new ArrayList<>();
        CheckResult result = new ModelChecker(SpecFiles.in(directory), OPTIONS.withTimeout(Duration.ofSeconds(5)))
                .check(Tiny.modelOf("Endless", "Endless.cfg"), told::add);
        assertEquals(new CheckOutcome.Undecided("no verdict in 5 s", true), result.outcome());
        assertFalse(told.isEmpty());
        assertTrue(result.generated() > 0, result.toString());
        assertTrue(told.get(told.size() - 1).generated() <= result.generated());
    }

    @Test
    @Tag("real-time") // a run of TLC
    void endsTlcWhenInterrupted() throws Exception {
        Tiny.writeEndless(directory);
        Thread caller = Thread.currentThread();
        assertThrows(
                InterruptedException.class,
                () -> new ModelChecker(SpecFiles.in(directory), OPTIONS)
                        .check(Tiny.modelOf("Endless", "Endless.cfg"), progress -> caller.interrupt()));
        assertFalse(Thread.interrupted());
    }

    @Test
    void needsAJarWithTlcInIt() throws Exception {
        Path noJar = directory.resolve("no.jar");
        assertThrows(
                NoSuchFileException.class,
                () -> new ModelChecker(Tiny.files(), OPTIONS.withTla2tools(noJar)).check(Tiny.model("ok")));
        Files.writeString(noJar, "no jar");
        assertThrows(
                IOException.class,
                () -> new ModelChecker(Tiny.files(), OPTIONS.withTla2tools(noJar)).check(Tiny.model("ok")));
    }

    /** A worker pool of the real thing on one host. */
    @Test
    @Tag("real-time") // three JVMs
    void checksDistributed() throws Exception {
        CheckResult local = assertAsExpected("ok");
        CheckResult distributed = new DistributedCheck(Tiny.files(), OPTIONS, DistributedCheck.Cluster.local(2))
                .check(Tiny.model("ok"), progress -> {});
        assertEquals(new CheckOutcome.Ok(), distributed.outcome());
        assertEquals(local.distinct(), distributed.distinct());
    }

    private static Counterexample assertNotNullRun(CheckResult result) {
        return assertInstanceOf(Counterexample.class, result.counterexample());
    }

    private static CheckResult assertAsExpected(String name) throws IOException, InterruptedException {
        Model model = Tiny.model(name);
        CheckResult result = new ModelChecker(Tiny.files(), OPTIONS).check(model);
        assertEquals(Optional.empty(), model.expect().differenceFrom(result));
        return result;
    }
}
