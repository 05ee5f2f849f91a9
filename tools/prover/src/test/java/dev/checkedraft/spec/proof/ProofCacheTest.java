package dev.checkedraft.spec.proof;

import static dev.checkedraft.spec.proof.ProofVerdict.Result.CONTRADICTION;
import static dev.checkedraft.spec.proof.ProofVerdict.Result.OPEN;
import static dev.checkedraft.spec.proof.ProofVerdict.Result.PROVED;
import static dev.checkedraft.spec.proof.ProofVerdict.Result.REUSED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cache stands in only for a proof of the same query. Each call opens it again, as a new run does. */
class ProofCacheTest {
    private static final String SAT = "(declare-fun x () Int)\n(assert (< 0 x))\n";
    private static final String UNSAT = SAT + "(assert (< x 0))\n";

    @TempDir
    Path directory;

    private int limit = Prover.LIMIT;
    private int seed;

    @Test
    void onlyAProofOfTheSameQueryIsReused() throws Exception {
        assertEquals(List.of(PROVED), prove("Claim", UNSAT));
        assertEquals(List.of(REUSED), prove("Claim", UNSAT));
        assertEquals(List.of(OPEN), prove("Claim", UNSAT.replace("x 0", "x 2")));
        seed++;
        assertEquals(List.of(PROVED), prove("Claim", UNSAT));
        limit--;
        assertEquals(List.of(PROVED), prove("Claim", UNSAT));
    }

    @Test
    void aGroupWithAFailureIsNeverReused() throws Exception {
        prove("Claim", UNSAT);
        for (int run = 0; run < 2; run++) {
            assertEquals(List.of(PROVED, OPEN), prove("Claim", UNSAT, SAT));
        }
    }

    @Test
    void aConsistencyCheckSharesNoEntryWithAProof() throws Exception {
        assertEquals(List.of(PROVED), prove(Obligation.CONSISTENT, SAT));
        assertEquals(List.of(OPEN), prove("Claim", SAT));
        assertEquals(List.of(PROVED), prove("Claim", UNSAT));
        assertEquals(List.of(CONTRADICTION), prove(Obligation.CONSISTENT, UNSAT));
    }

    /** A missing directory stands in for a read-only one, which root could write to. */
    @Test
    void namesTheDirectoryThatCannotHoldItsKey() {
        Path target = directory.resolve("target");
        IOException error = assertThrows(IOException.class, () -> ProofCache.open(directory, target.resolve("key")));
        assertEquals("cannot create its key in " + target, error.getMessage());
    }

    @Test
    void aDamagedCacheCostsOneMoreProof() throws Exception {
        prove("Claim", UNSAT);
        byte[] whole = Files.readAllBytes(file());
        byte[] flipped = whole.clone();
        flipped[9] = (byte) ~flipped[9];
        for (byte[] damaged :
                List.of(flipped, Arrays.copyOf(whole, 30), Arrays.copyOf(whole, ProofCache.MAX_BYTES + 1))) {
            Files.write(file(), damaged);
            assertEquals(List.of(PROVED), prove("Claim", UNSAT));
            assertEquals(List.of(REUSED), prove("Claim", UNSAT));
        }
    }

    @Test
    void whatAnotherCheckoutClaimsIsIgnored() throws Exception {
        Obligation wrong = obligation("Claim", SAT);
        ProofCache.open(file().getParent(), directory.resolve("other key"))
                .prove(List.of(wrong), limit, seed, () -> List.of(new ProofVerdict(wrong, PROVED, 0, 0, "")));
        assertTrue(Files.size(file()) > 0);
        assertEquals(List.of(OPEN), prove("Claim", SAT));
    }

    @Test
    void aDamagedKeyIsReplaced() throws Exception {
        prove("Claim", UNSAT);
        Files.writeString(directory.resolve("key"), "");
        assertEquals(List.of(PROVED), prove("Claim", UNSAT));
        assertEquals(List.of(REUSED), prove("Claim", UNSAT));
    }

    @Test
    void nothingIsWrittenThroughALink() throws Exception {
        Path other = Files.writeString(directory.resolve("other"), "mine");
        Files.createDirectory(file().getParent());
        Files.createSymbolicLink(file(), other);
        assertEquals(List.of(PROVED), prove("Claim", UNSAT));
        assertEquals("mine", Files.readString(other));
    }

    private Path file() {
        return directory.resolve("cache").resolve(ProofCache.FILE);
    }

    private List<ProofVerdict.Result> prove(String claim, String... queries) throws IOException, InterruptedException {
        Prover prover = new Prover(1, limit, seed, ProofCache.open(file().getParent(), directory.resolve("key")));
        List<Obligation> group =
                Stream.of(queries).map(query -> obligation(claim, query)).toList();
        return prover.prove(group, verdict -> {}).stream()
                .map(ProofVerdict::result)
                .toList();
    }

    private static Obligation obligation(String claim, String query) {
        return new Obligation(claim, new Situation.Step("Action", 0), List.of(), 1, List.of(), query);
    }
}
