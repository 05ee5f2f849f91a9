package dev.checkedraft.spec.proof.code;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.proof.Prover;
import dev.checkedraft.spec.proof.smt.Lists;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The core's sources with some changes.
 *
 * @param calls the calls that are tried first
 */
record EditedCore(String what, Outcome expect, List<String> calls, List<Edit> edits) {
    static final Path SPEC = Path.of("").toAbsolutePath();
    static final Path CORE = SPEC.resolve("../impl/src/main/java/dev/checkedraft/core");

    /** Most obligations are the same after an edit. These are the texts of those that have been proved. */
    private static final Set<String> PROVED = ConcurrentHashMap.newKeySet();

    /** Enough for the unchanged core, so that an open obligation is found before another runs into the full limit. */
    private static final Prover QUICK = new Prover(1, Prover.LIMIT / 8, 0);

    /** So many obligations are tried before the first failure is looked for. */
    private static final int TOGETHER = 32;

    enum Outcome {
        PROVED,
        REFUSED,
        /** An obligation is not proved. Where this is expected, a refusal is as good. */
        UNPROVED
    }

    /** Replaces each occurrence of a text. */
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
            String text = Files.readString(file);
            assertTrue(text.contains(edit.find), () -> edit.file + " no longer contains " + edit.find);
            Files.writeString(file, text.replace(edit.find, edit.replace));
        }
        return directory;
    }

    /** Proves the edited core, up to the first obligation that fails. */
    Result prove(Path directory) throws IOException {
        try {
            CodeProof proof = CodeProof.read(SPEC, write(directory), 0);
            Set<String> names = new LinkedHashSet<>(calls);
            Lists.join(proof.plan.contracts(), proof.plan.calls()).forEach(call -> names.add(call.name()));
            List<Obligation> hard = new ArrayList<>();
            for (String name : names) {
                List<Obligation> fresh = proof.obligations(name::equals).stream()
                        .filter(one -> !PROVED.contains(one.text()))
                        .toList();
                for (int from = 0; from < fresh.size(); ) {
                    List<Obligation> some = fresh.subList(from, Math.min(from + TOGETHER, fresh.size()));
                    for (ProofVerdict verdict : QUICK.proveUntilLimit(some)) {
                        from++;
                        if (verdict.isProved()) {
                            PROVED.add(verdict.obligation().text());
                        } else if (verdict.result() == ProofVerdict.Result.LIMIT) {
                            hard.add(verdict.obligation());
                        } else {
                            return new Result(
                                    Outcome.UNPROVED, verdict.obligation().toString());
                        }
                    }
                }
            }
            for (Obligation one : hard) {
                if (!new Prover(1, Prover.LIMIT, 0)
                        .proveUntilLimit(List.of(one))
                        .get(0)
                        .isProved()) {
                    return new Result(Outcome.UNPROVED, one.toString());
                }
                PROVED.add(one.text());
            }
            return new Result(Outcome.PROVED, "");
        } catch (Refusal e) {
            String why = String.valueOf(e.getMessage());
            assertTrue(!why.contains("does not compile"), why);
            return new Result(Outcome.REFUSED, why);
        }
    }

    @Override
    public String toString() {
        return what;
    }
}
