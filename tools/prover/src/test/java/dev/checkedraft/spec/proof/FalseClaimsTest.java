package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No claim of FalseRaftClaims.tla and FalseAnyRaftClaims.tla is proved: the translator refuses it, or the solver finds no proof. */
class FalseClaimsTest {
    private static final Pattern NAME = Pattern.compile("^(\\w+) ==", Pattern.MULTILINE);

    private static final Pattern REFUSAL = Pattern.compile("not supported: .+ at \\w+Induction\\.tla:\\d+");

    @ParameterizedTest
    @ValueSource(strings = {"Raft", "AnyRaft"})
    @Tag("prover") // a spec read anew for each claim
    void noneIsProved(String module, @TempDir Path directory) throws Exception {
        String claims = claims(module);
        List<String> names =
                NAME.matcher(claims).results().map(match -> match.group(1)).toList();
        assertFalse(names.isEmpty());
        Set<String> proved = new TreeSet<>();
        for (String name : names) {
            Path spec = with(module + "Induction", claims, name, directory);
            List<Obligation> obligations;
            try {
                obligations = Proof.read(spec, module + "Induction")
                        .obligations(name::equals, Set.of("", "Init", "Restart")::contains);
            } catch (UntranslatableException e) {
                assertTrue(REFUSAL.matcher(String.valueOf(e.getMessage())).find(), () -> name + ": " + e.getMessage());
                continue;
            }
            assertFalse(obligations.isEmpty(), name);
            if (Proving.lost(Proving.prove(obligations)).isEmpty()) {
                proved.add(name);
            }
        }
        assertEquals(Set.of(), proved);
    }

    private static String claims(String module) throws IOException {
        try (InputStream in = FalseClaimsTest.class.getResourceAsStream("False" + module + "Claims.tla")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** A copy of the spec with the claims, one of which the plan says to be an invariant. */
    private static Path with(String plan, String claims, String name, Path directory) throws IOException {
        Path spec = SpecCopy.of(SpecCopy.ORIGINAL, directory).root();
        Path module = spec.resolve(plan + ".tla");
        String text = Files.readString(module);
        int end = text.lastIndexOf("\n====");
        Files.writeString(module, text.substring(0, end) + "\n" + claims + text.substring(end));
        Path file = spec.resolve("proof/" + plan + ".json");
        String json = Files.readString(file);
        int last = json.lastIndexOf(']');
        Files.writeString(
                file,
                json.substring(0, last) + ", {\"name\": \"" + name
                        + "\", \"sort\": \"invariant\", \"uses\": [\"TypeOK\", \"MessagesOK\"]}"
                        + json.substring(last));
        return spec;
    }
}
