package dev.checkedraft.spec.variant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.variant.VariantVerdict.Kind;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the model bounded on small variants. Most have only three servers, whose search is the shorter one. */
@Tag("long") // runs TLC
class BoundedCheckTest {
    private static VariantVerdict assertVerdict(String edits, Duration limit, Kind kind, String text)
            throws IOException, InterruptedException {
        VariantVerdict verdict = VariantCheck.bounded(EditedVariant.with(edits), limit, states -> {});
        String output = String.join("\n", verdict.lines());
        assertEquals(kind, verdict.kind(), output);
        assertTrue(output.contains(text), text + " is not in\n" + output);
        return verdict;
    }

    /** Adding 1 to every term maps the states of one spec to those of the other, so both must have as many. */
    @ParameterizedTest
    @CsvSource({"three-servers, 1", "three-servers term1, 2"})
    void theFirstTermDoesNotChangeTheStateSpace(String edits, int maxTerm) throws IOException, InterruptedException {
        VariantVerdict verdict = assertVerdict(edits, Duration.ofHours(1), Kind.NO_VIOLATION, "terms up to " + maxTerm);
        assertEquals(1455, verdict.steps());
    }

    /** Without symmetry, or without the model's Send, there would be more states. */
    @Test
    void boundNamesDoNotChangeTheModel() throws IOException, InterruptedException {
        VariantVerdict verdict = assertVerdict("three-servers renamed", Duration.ofHours(1), Kind.NO_VIOLATION, "");
        assertEquals(1455, verdict.steps());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            three-servers term1 refusals-count;                  VIOLATED;  ElectionSafety is violated
            three-servers term1 bootstrap-entry refusals-count;  VIOLATED;  ElectionSafety is violated
            three-servers send-without-send refusals-count;      VIOLATED;  ElectionSafety is violated
            three-servers lemma-fails-at-once refusals-count;    VIOLATED;  ElectionSafety is violated
            three-servers property-without-value refusals-count; VIOLATED;  ElectionSafety is violated
            three-servers quantified-theorems;                   VIOLATED;  [commitIndex'[i] < 1]_vars
            three-servers commit-beyond-log;                     VIOLATED;  StateMachineSafety is violated
            constant-quorum;                                     VIOLATED;  Weight =
            three-servers never-enabled;                         UNDECIDED; Never was never taken
            two-noops;                                           UNDECIDED; {s1, s2, s3}, Value = {v1} was not checked: no leader
            tiny history-forbids;                                UNDECIDED; HistoryNext was not checked
            tiny instance-theorem unusual-theorems;              NO_VIOLATION; Abstract!Spec
            three-servers unusual-theorems refusals-count;       VIOLATED;  ElectionSafety is violated
            tiny local-helper;                                   VIOLATED;  AllEarly is violated
            tiny false-unusual-theorem;                          VIOLATED;  NoCommits is violated
            tiny binds-history-names;                            NO_VIOLATION; LET committed
            tiny large-constant-and-nat;                         NO_VIOLATION; in place of Nat: TermsArePositive
            tiny false-over-nat;                                 VIOLATED;  NoCommitAt is violated
            tiny vote-mistake;                                   UNDECIDED; gives votedFor a second value
            tiny other-role-names;                               NO_VIOLATION; No violation
            tiny term1 bootstrap-entry only-bootstrap-committed; UNDECIDED; no cluster of several servers ever committed
            """)
    void verdict(String edits, Kind kind, String text) throws IOException, InterruptedException {
        assertVerdict(edits, Duration.ofHours(1), kind, text);
    }

    /** TLC needs a few seconds. The property, which TLC does not get, would need minutes more. */
    @Test
    @Tag("real-time") // the limit is on the clock
    void theLimitAlsoEndsTheCheckOfPropertiesThatTlcDoesNotGet() throws IOException, InterruptedException {
        assertVerdict(
                "three-servers slow-over-nat", Duration.ofSeconds(30), Kind.UNDECIDED, "stopped after 30 seconds");
    }

    @Test
    void aSearchThatIsStoppedIsUndecided() throws IOException, InterruptedException {
        VariantVerdict verdict =
                assertVerdict("three-servers", Duration.ZERO, Kind.UNDECIDED, "the search stopped after 0 seconds");
        String output = String.join("\n", verdict.lines());
        assertFalse(output.contains("never taken") || output.contains("ever committed"), output);
    }
}
