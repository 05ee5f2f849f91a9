package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The folder of {@code --spec}, as editors and the archive leave it. */
@Tag("long") // each test starts TLC or the prover
class SpecFolderTest {
    private static void assertExit(int exit, String text, CommandRun run) {
        assertEquals(exit, run.exit(), run.out() + run.err());
        assertTrue((run.out() + run.err()).contains(text), run.out() + run.err());
    }

    private static CommandRun proveSome(Path spec) {
        return raft("prove", "--spec=" + spec, "--module=Raft", "--conjunct=OneBallot", "--action=Restart");
    }

    private static CommandRun listModels(Path spec) {
        return raft("check", "--spec=" + spec, "--list");
    }

    @Test
    void modulesMayHaveAnyEncodingAndSymbols() throws IOException {
        Path spec = EditedSpecs.with(
                "\\A i, j \\in Server : role[i] = Leader /\\ role", "∀ i, j ∈ Server : role[i] = Leader ∧ role");
        Path raft = spec.resolve("Raft.tla");
        byte[] written = Files.readString(raft).getBytes(StandardCharsets.UTF_16);
        Files.write(raft, written);
        Path induction = spec.resolve("RaftInduction.tla");
        Files.writeString(
                induction,
                Files.readString(induction).replace("\\* Votes.", "\\* Prüfung."),
                StandardCharsets.ISO_8859_1);
        assertExit(0, "obligations proved", proveSome(spec));
        assertArrayEquals(written, Files.readAllBytes(raft));
    }

    @Test
    void theCopyOfAReadOnlyModuleCanBeConverted() throws IOException {
        SpecFiles spec = SpecFiles.extract();
        assertTrue(spec.find("Raft.tla").toFile().setReadOnly());
        // Root could write it anyway, so check the mode.
        assertTrue(Files.getPosixFilePermissions(spec.copy().find("Raft.tla")).contains(OWNER_WRITE));
    }

    @Test
    void configurationMayHaveAByteOrderMark() throws IOException {
        Path spec = SpecFiles.extract().root();
        Path config = spec.resolve("models/MCReachability.cfg");
        Files.writeString(config, "\uFEFF" + Files.readString(config).replaceAll("(?m)^\\\\\\*.*\n", ""));
        assertExit(0, "as expected", raft("check", "--spec=" + spec, "--workers=1", "witness-split-vote"));
    }

    @Test
    void whatCannotBeReadIsNoFailedCheck() throws IOException {
        Path unparsed = EditedSpecs.with("Max(a, b) ==", "Max(a, b ==");
        assertExit(2, "Raft.tla:", raft("check", "--spec=" + unparsed));
        CommandRun proof = proveSome(unparsed);
        assertExit(2, "raft: Raft.tla:", proof);
        assertTrue(proof.err().length() < 200, proof.err());
        Path spec = SpecFiles.extract().root();
        EditedSpecs.edit(spec.resolve("models/small.cfg"), "NoOp = NoOp", "");
        assertExit(2, "NoOp", raft("check", "--spec=" + spec));
    }

    @Test
    void modulesAloneGetTheBuiltInPlans() throws IOException {
        Path spec = SpecFiles.extract().root();
        for (String folder : List.of("models", "mutants", "proof", "lean")) {
            Cleanup.delete(spec.resolve(folder));
        }
        assertExit(0, "built-in models and plans", proveSome(spec));
    }

    @Test
    void specificationsAloneGetTheBuiltInProofs(@TempDir Path spec) throws IOException {
        copyFromCheckout(spec, "");
        assertExit(0, "of the proof modules, so the built-in ones are used", proveSome(spec));
        EditedSpecs.edit(spec.resolve("Raft.tla"), "voted \\in {Nil, m.from}", "TRUE");
        assertExit(1, "not proved", raft("prove", "--spec=" + spec, "--module=Raft", "--conjunct=OneBallot"));
    }

    @Test
    void anEditedProofModuleIsUsedInEitherPlaceButNotInBoth(@TempDir Path spec) throws IOException {
        copyFromCheckout(spec, "", "models", "proof");
        assertExit(0, "obligations proved", proveSome(spec));
        Path nested = spec.resolve("proof/RaftInduction.tla");
        Path top = spec.resolve("RaftInduction.tla");
        EditedSpecs.edit(nested, "OneBallot ==", "OneBallot == ==");
        assertExit(2, "RaftInduction.tla:", proveSome(spec));
        Files.move(nested, top);
        assertExit(2, "RaftInduction.tla:", proveSome(spec));
        Files.copy(Path.of("../spec/proof/RaftInduction.tla"), nested);
        assertExit(2, "RaftInduction.tla and proof/RaftInduction.tla differ", proveSome(spec));
    }

    @Test
    void anEditOfAProofModulesCopyInModelsIsNotIgnored(@TempDir Path spec) throws IOException {
        copyFromCheckout(spec, "", "models", "proof");
        EditedSpecs.edit(spec.resolve("models/RaftInduction.tla"), "OneBallot ==", "OneBallot == FALSE /\\");
        assertExit(2, "proof/RaftInduction.tla and models/RaftInduction.tla differ", proveSome(spec));
        Cleanup.delete(spec.resolve("proof"));
        assertExit(2, spec + ": RaftInduction.tla and models/RaftInduction.tla differ", proveSome(spec));
    }

    @Test
    void uneditedCopiesNeedNotFitTheEditedModules(@TempDir Path spec) throws IOException {
        copyFromCheckout(spec, "", "models", "proof");
        for (Path module : List.of(spec.resolve("Raft.tla"), spec.resolve("RaftMembership.tla"))) {
            Files.writeString(module, Files.readString(module).replace("AdoptTerm", "TakeTerm"));
        }
        assertExit(0, "obligations proved", proveSome(spec));
        Files.writeString(spec.resolve("MCRaft.tla"), Files.readString(spec.resolve("models/MCRaft.tla")) + "edited");
        Files.delete(spec.resolve("models/Raft.tla"));
        assertExit(0, "obligations proved", proveSome(spec));
    }

    @Test
    void onlyAFileNameStandsForALink(@TempDir Path spec) throws IOException {
        copyFromCheckout(spec, "", "models", "proof");
        Path copy = Files.writeString(spec.resolve("models/Raft.tla"), "../Raft.tla");
        assertExit(0, "smoke", listModels(spec));
        String edited = Files.readString(spec.resolve("Raft.tla")).replace("/\\ upToDate", "");
        Files.writeString(copy, edited, StandardCharsets.UTF_16);
        assertExit(2, "Raft.tla and models/Raft.tla differ", proveSome(spec));
    }

    @Test
    void aHiddenCopyMayHaveAnyEncodingAndSymbols(@TempDir Path spec) throws IOException {
        copyFromCheckout(spec, "", "models", "proof");
        Path used = spec.resolve("Raft.tla");
        Path hidden = spec.resolve("models/Raft.tla");
        String original = Files.readString(used);
        EditedSpecs.edit(used, "/\\ upToDate", "");
        // The case without a warning comes first, because each warning is printed only once.
        Files.writeString(hidden, Files.readString(used).replace("\n", "\r\n"), StandardCharsets.UTF_16);
        assertEquals(raft("check", "--list").err(), listModels(spec).err());
        Files.writeString(hidden, original.replace("\\in Server", "∈ Server"), StandardCharsets.UTF_16);
        assertExit(0, "smoke", listModels(spec));
        assertEquals(
                Files.readString(used), Files.readString(SpecFolder.of(spec).find("Raft.tla")));
    }

    @Test
    void anEditedModelMayHideAnotherVersionOfIt(@TempDir Path spec) throws IOException {
        copyFromCheckout(spec, "", "models");
        Path hidden = spec.resolve("models/MCRaft.tla");
        Path used = Files.copy(hidden, spec.resolve("MCRaft.tla"));
        Files.writeString(hidden, Files.readString(hidden).replace("\n====", "\nEarlier == TRUE\n===="));
        assertExit(2, "MCRaft.tla and models/MCRaft.tla differ", listModels(spec));
        Files.writeString(used, Files.readString(hidden).replace("\n====", "\nMine == TRUE\n===="));
        CommandRun run = listModels(spec);
        assertExit(0, "MCRaft.tla and models/MCRaft.tla differ: the first is used", run);
        assertEquals(
                1, run.err().lines().filter(line -> line.contains("differ")).count(), run.err());
    }

    @Test
    void aConfigurationInProofDoesNotHideAModels(@TempDir Path spec) throws IOException {
        copyFromCheckout(spec, "", "models", "proof");
        Path config = spec.resolve("models/MCReachability.cfg");
        Files.copy(config, spec.resolve("proof/MCReachability.cfg"));
        EditedSpecs.edit(config, "NoOp = NoOp", "");
        assertExit(2, "NoOp", raft("check", "--spec=" + spec, "--workers=1", "witness-split-vote"));
    }

    @Test
    void aSnapshotInASubfolderIsOnlyMentioned(@TempDir Path spec) throws IOException {
        copyFromCheckout(spec, "", "models", "proof");
        Path snapshot = Files.createDirectory(spec.resolve("models/old")).resolve("Raft.tla");
        EditedSpecs.edit(Files.copy(spec.resolve("Raft.tla"), snapshot), "/\\ upToDate", "");
        assertExit(0, "models/old/Raft.tla differ: the first is used", listModels(spec));
        Files.writeString(Files.createDirectory(spec.resolve("proof/old")).resolve("MCRaft.tla"), "an experiment");
        assertExit(0, "models/MCRaft.tla and proof/old/MCRaft.tla differ: the first is used", listModels(spec));
    }

    @Test
    void anErrorInAPlanNamesTheUsersFile(@TempDir Path spec) throws IOException {
        copyFromCheckout(spec, "", "models", "proof");
        Path plan = Files.writeString(spec.resolve("proof/RaftInduction.json"), "{");
        assertExit(2, plan + ":1:", proveSome(spec));
    }

    @ParameterizedTest
    @CsvSource({
        "proof/RaftStandingInduction.json, --module=RaftCode, RaftStandingInduction.json",
        "proof/ClusterInduction.json, --module=Cluster, ClusterInduction.json",
        "proof/RaftCode.tla, --conjunct=HandedOut, RaftCode"
    })
    void aFolderThatLacksPartOfAProofIsRejected(String file, String option, String named, @TempDir Path spec)
            throws IOException {
        copyFromCheckout(spec, "", "models", "proof");
        Files.delete(spec.resolve(file));
        assertExit(2, named, raft("prove", "--spec=" + spec, "--list", option));
    }

    @Test
    void anUnusedPlanIsNamed(@TempDir Path spec) throws IOException {
        copyFromCheckout(spec, "", "models", "proof");
        Files.copy(spec.resolve("proof/RaftInduction.json"), spec.resolve("proof/MineInduction.json"));
        CommandRun run = raft("prove", "--spec=" + spec, "--list", "--action=Init");
        assertExit(0, "with --module: Mine" + System.lineSeparator(), run);
    }

    @Test
    void aConfigurationMayBeInAnotherFolder(@TempDir Path spec) throws IOException {
        copyFromCheckout(spec, "", "models", "proof");
        Path own = Files.writeString(Files.createDirectory(spec.resolve("own")).resolve("My.cfg"), "INIT Init");
        SpecFiles copy = SpecFolder.of(spec);
        assertEquals("INIT Init", Files.readString(copy.find("own/My.cfg")));
        Cleanup.delete(copy.root());
        assertTrue(Files.exists(own));
    }

    private static void copyFromCheckout(Path spec, String... folders) throws IOException {
        for (String folder : folders) {
            Path target = Files.createDirectories(spec.resolve(folder));
            try (Stream<Path> files = Files.list(Path.of("../spec", folder))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Files.copy(file, target.resolve(file.getFileName()));
                }
            }
        }
    }
}
