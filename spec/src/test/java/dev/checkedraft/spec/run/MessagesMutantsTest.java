package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.Mutants;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Each rule of RaftMessages.tla is needed. */
class MessagesMutantsTest {
    @TestFactory
    @Tag("full") // a run of TLC for each mutant
    Stream<DynamicTest> isCaught() throws IOException {
        return MutantRuns.areCaught(
                Mutants.of(ProjectSpec.files(), "messages.json").all());
    }
}
