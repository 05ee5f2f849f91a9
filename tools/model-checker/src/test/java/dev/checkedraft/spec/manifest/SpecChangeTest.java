package dev.checkedraft.spec.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Edits copies of the project's spec, and checks which models and mutants must run again. */
class SpecChangeTest {
    @TempDir
    private Path directory;

    @Test
    void moduleAffectsWhatExtendsOrInstantiatesIt() throws IOException {
        Set<String> affected = affectedBy("AnyRaft.tla", "\nEXTENDS ", "\nEXTENDS TLC, ");
        Set<String> extending = Set.of("any-smoke", "witness-any-heartbeat", "any-vote-for-less", "reads");
        assertTrue(affected.containsAll(extending), affected::toString);
        assertTrue(affected.contains("refinement"), affected::toString);
        assertFalse(affected.contains("small") || affected.contains("vote-twice"), affected::toString);
    }

    @Test
    void configurationAffectsWhatNamesIt() throws IOException {
        assertEquals(Set.of("figure-8"), affectedBy("mutants/figure-8.cfg", "CHECK_DEADLOCK FALSE", ""));
    }

    @Test
    void entryOfManifestAffectsOnlyItself() throws IOException {
        assertEquals(Set.of("simulate"), affectedBy("models/models.json", "num=2000", "num=2001"));
    }

    @Test
    void commentsAndDescriptionsAffectNothing() throws IOException {
        String comments = "\n(* Two (* nested *)\n   lines *)\n\\* One (* line\nEXTENDS ";
        assertEquals(Set.of(), affectedBy("Raft.tla", "\nEXTENDS ", comments));
        assertEquals(Set.of(), affectedBy("models/models.json", "\"about\": \"", "\"about\": \"New: "));
    }

    @Test
    void codeAfterCommentAndIndentationCount() throws IOException {
        assertTrue(affectedBy("Raft.tla", "\nEXTENDS ", "\n(* a *) X == 1\nEXTENDS ")
                .contains("small"));
        assertTrue(affectedBy("Raft.tla", "\nEXTENDS ", "\n(* a *)EXTENDS ").contains("small"));
    }

    private Set<String> affectedBy(String name, String find, String replace) throws IOException {
        SpecFiles before = SpecFiles.in(Files.createTempDirectory(directory, "before"));
        SpecFiles.extractTo(before.root());
        SpecFiles after = SpecCopy.of(before, Files.createTempDirectory(directory, "after"));
        String text = Files.readString(after.find(name));
        assertNotEquals(text, text.replace(find, replace), find);
        Files.writeString(after.find(name), text.replace(find, replace));
        return SpecChange.affected(before, after);
    }
}
