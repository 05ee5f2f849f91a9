package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.UnsafeEdits.UnsafeEdit;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** No unsafe spec is proved, and what is said of it names an action that is wrong. */
class UnsafeEditsTest {
    private static final SpecFiles SPEC = SpecCopy.ORIGINAL;

    static List<UnsafeEdit> edits() throws IOException {
        return UnsafeEdits.all();
    }

    @ParameterizedTest
    @MethodSource("edits")
    @Tag("prover") // a spec read anew for each
    void isNotProved(UnsafeEdit edit, @TempDir Path directory) throws Exception {
        Path spec = edit.apply(SPEC, directory);
        String plan = edit.module() + "Induction";
        String found;
        try {
            found = unproved(
                    Proof.read(spec, plan)
                            .obligations(
                                    claim -> true,
                                    action -> edit.actions().stream().anyMatch(action::endsWith)),
                    plan);
        } catch (UntranslatableException e) {
            found = String.valueOf(e.getMessage());
        }
        String message = found;
        assertTrue(edit.actions().stream().anyMatch(message::contains), () -> edit.title() + ": " + message);
        System.out.println(edit.id() + ": " + message);
    }

    /** Describes an obligation that is not proved; "" if all are. Skips those that the unchanged spec has, too. */
    private static String unproved(List<Obligation> obligations, String plan) {
        Set<String> proved = Proving.all(plan).stream().map(Obligation::text).collect(Collectors.toSet());
        Prover prover = Prover.onAllProcessors();
        return obligations.parallelStream()
                .filter(one -> one.isOfConsistency() || !proved.contains(one.text()))
                .filter(one -> !prover.prove(one).isProved())
                .map(Obligation::toString)
                .findAny()
                .orElse("");
    }
}
