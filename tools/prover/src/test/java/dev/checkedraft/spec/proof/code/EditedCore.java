package dev.checkedraft.spec.proof.code;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.proof.Prover;
import dev.checkedraft.spec.proof.code.CodePlan.Call;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The core's sources with some changes.
 *
 * @param calls the calls that are to fail, which saves the time for all others; empty for any. To find them for a
 *     new case, run it without: the test prints the first call that fails
 */
record EditedCore(String what, Outcome expect, List<String> calls, List<Edit> edits) {
    static final Path SPEC = SpecCopy.ORIGINAL.root();
    static final Path CORE =
            Path.of("../../impl/core/src/main/java/dev/checkedraft/core").toAbsolutePath();

    /** Most obligations are the same after an edit. These are the texts of those that have been proved. */
    private static final Set<String> PROVED = ConcurrentHashMap.newKeySet();

    /** Enough for nearly all of the unchanged core, so that an open obligation is found before another runs into the full limit. */
    private static final Prover QUICK = new Prover(1, Prover.LIMIT / 8, 0);

    /** So many obligations are tried before the first failure is looked for. */
    private static final int TOGETHER = 32;

    enum Outcome {
        PROVED,
        REFUSED,
        /** An obligation is not proved. Where this is expected, a refusal is as good. */
        UNPROVED
    }

    /** Replaces each occurrence of a text. If the text is empty, it creates a file. */
    record Edit(String file, String find, String replace) {}

    /** @param why the refusal, or the first obligation that is not proved */
    record Result(Outcome outcome, String why) {}

    Path write(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(CORE)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(file.getFileName()));
            }
        }
        for (Edit edit : edits) {
            Path file = directory.resolve(edit.file);
            Files.createDirectories(file.getParent());
            String text = edit.find.isEmpty() ? "" : Files.readString(file);
            assertTrue(text.contains(edit.find), () -> edit.file + " no longer contains " + edit.find);
            Files.writeString(file, text.replace(edit.find, edit.replace));
        }
        return directory;
    }

    /** Proves the edited core under each policy that may suit it, up to the first obligation that fails. */
    Result prove(Path directory) throws IOException {
        try {
            CodeProof proof = Unchanged.PROOF.of(write(directory));
            List<String> all =
                    proof.plan.contractsAndCalls().stream().map(Call::name).toList();
            Set<String> names = new LinkedHashSet<>(calls.isEmpty() ? all : calls);
            Optional<Goal> open = firstOpen(proof, names);
            for (CodeProof other : proof.underOtherPolicies()) {
                if (open.isPresent() && open.get().isOfPolicy()) {
                    Set<String> failedFirst =
                            new LinkedHashSet<>(List.of(open.get().obligation().claim()));
                    failedFirst.addAll(names);
                    open = firstOpen(other, failedFirst);
                }
            }
            return open.map(goal ->
                            new Result(Outcome.UNPROVED, goal.obligation().toString()))
                    .orElse(new Result(Outcome.PROVED, ""));
        } catch (Refusal e) {
            String why = String.valueOf(e.getMessage());
            assertTrue(!why.contains("does not compile"), why);
            return new Result(Outcome.REFUSED, why);
        }
    }

    private static Optional<Goal> firstOpen(CodeProof proof, Set<String> names) {
        List<Goal> hard = new ArrayList<>();
        for (String name : names) {
            List<Goal> fresh = proof.goals(name::equals).stream()
                    .filter(one -> !PROVED.contains(one.obligation().text()))
                    .sorted(Comparator.comparing(one -> !one.isOfPolicy()))
                    .toList();
            for (int from = 0; from < fresh.size(); ) {
                List<Goal> some = fresh.subList(from, Math.min(from + TOGETHER, fresh.size()));
                for (ProofVerdict verdict : QUICK.proveUntilLimit(Goal.obligations(some))) {
                    Goal goal = fresh.get(from++);
                    if (verdict.isProved()) {
                        PROVED.add(verdict.obligation().text());
                    } else if (verdict.result() == ProofVerdict.Result.LIMIT) {
                        hard.add(goal);
                    } else {
                        return Optional.of(goal);
                    }
                }
            }
        }
        for (Goal one : hard) {
            if (!new Prover(1, Prover.LIMIT, 0)
                    .proveUntilLimit(List.of(one.obligation()))
                    .get(0)
                    .isProved()) {
                return Optional.of(one);
            }
            PROVED.add(one.obligation().text());
        }
        return Optional.empty();
    }

    /** The proof of the unchanged core, whose specs are read only once. */
    private static final class Unchanged {
        static final CodeProof PROOF = read();

        private static CodeProof read() {
            try {
                return CodeProof.read(SPEC, CORE, 0);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public String toString() {
        return what;
    }
}
