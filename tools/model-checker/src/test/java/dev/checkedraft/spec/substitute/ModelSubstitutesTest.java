package dev.checkedraft.spec.substitute;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that the registry knows every model, and every definition of a spec that a configuration replaces. */
class ModelSubstitutesTest {
    @Test
    void everyOverrideIsFingerprinted() throws IOException {
        SpecFiles files = SpecCopy.ORIGINAL;
        Substitutes substitutes = Substitutes.of(files);
        Set<String> unguarded = new TreeSet<>();
        for (Model model : files.models().all()) {
            List<String> used = substitutes.ofModel(model.module());
            assertFalse(used.isEmpty(), model.name() + " has no entry");
            Set<String> guarded = new HashSet<>();
            for (String name : used) {
                ShippedFingerprint.of(Substitute.named(name)).parts().forEach((part, hash) -> {
                    // An evaluated definition has its arity in place of a hash.
                    if (hash.matches("\\p{XDigit}{16}")) {
                        guarded.add(part.substring(part.indexOf('!') + 1));
                    }
                });
            }
            List<String> words = ModelConfig.of(model, files).words();
            IntStream.range(1, words.size())
                    .filter(k -> words.get(k).equals("<-"))
                    .mapToObj(k -> words.get(k - 1))
                    .filter(name -> !guarded.contains(name) && isDefinedInSpec(name, model, substitutes.spec()))
                    .forEach(name -> unguarded.add(name + " in " + model.module()));
        }
        assertEquals(Set.of(), unguarded);
    }

    /** Constants, Nat and a model's own definitions are bounds, not substitutes. */
    private static boolean isDefinedInSpec(String name, Model model, SpecText spec) {
        Pattern definition = Pattern.compile("\n" + name + "(\\(.*\\))? *==");
        return spec.modulesOf(model.module()).stream()
                .anyMatch(module -> !module.startsWith("MC")
                        && definition.matcher(spec.read(module + ".tla")).find());
    }
}
