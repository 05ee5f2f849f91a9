package dev.checkedraft.spec.proof.lean.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.code.CoreSources;
import dev.checkedraft.spec.proof.lean.LeanProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Bugs that are injected into the safety kernel make the server's claim false, and break the lemma of their method. */
@Tag("lean-mutants") // compiles most of the server's proof once
@ResourceLock(SharedProject.LOCK)
class UnsafeKernelsTest {
    /**
     * A case from {@code unsafe-kernels.json}.
     *
     * @param guard an edit that disables a check which would turn the bug into a crash; null if there is none
     * @param method the method whose lemma must fail
     * @param violation what {@code RefuteServer.lean} must find; null if it has no run for this bug
     */
    record UnsafeKernel(String what, SourceEdit edit, SourceEdit guard, String method, String violation) {
        Translation translate() throws IOException {
            Path kernel = CoreSources.extractKernel();
            edit.apply(kernel);
            if (guard != null) {
                guard.apply(kernel);
            }
            Translation java = CoreClaim.translate(CoreSources.extractCore(), kernel);
            ServerClaim.addKernel(java);
            return java;
        }

        @Override
        public String toString() {
            return what;
        }
    }

    private static Path spec;
    private static LeanProject project;
    private static Translation original;
    private static String policyCalls;

    @BeforeAll
    static void openProject() throws IOException, InterruptedException {
        spec = SpecFiles.extract().root();
        project = SharedProject.open(new ServerClaim(), spec);
        original = CoreClaim.translate(CoreSources.extractCore(), CoreSources.extractKernel());
        policyCalls = ServerClaim.addKernel(original).get("Printed/PolicyCall.lean");
        build("ServerProof.Script");
    }

    static List<UnsafeKernel> all() throws IOException {
        return List.of(JsonMapper.builder()
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build()
                .readValue(UnsafeCore.resource("unsafe-kernels.json"), UnsafeKernel[].class));
    }

    static List<UnsafeKernel> refuted() throws IOException {
        return all().stream().filter(kernel -> kernel.violation != null).toList();
    }

    @Test
    void theRealKernelShowsNoViolation() throws IOException, InterruptedException {
        assertEquals("[]", lean(UnsafeCore.resource("RefuteServer.lean")));
    }

    @ParameterizedTest
    @MethodSource("refuted")
    void theClaimIsFalse(UnsafeKernel kernel) throws IOException, InterruptedException {
        List<String> sources = new ArrayList<>(List.of(policyCalls));
        for (String name : List.of("Policy", "Cluster", "Disks", "Claim")) {
            sources.add(source("Trusted.Server." + name));
        }
        sources.add(source("ServerProof.Script"));
        sources.add(UnsafeCore.resource("RefuteServer.lean"));
        List<String> imports =
                List.of("import Printed.Core", "import Trusted.Server.Application", "import Trusted.Server.Clocks");
        Translation edited = kernel.translate();
        String file = new EditedMethods(original, edited).leanFile(imports, edited, sources);
        assertEquals("[" + kernel.violation + "]", lean(file));
    }

    @ParameterizedTest
    @MethodSource("all")
    void theLemmaFails(UnsafeKernel kernel) throws IOException, InterruptedException {
        String module = "ServerProof.Kernel." + kernel.method.substring(0, kernel.method.indexOf('_'));
        build(module);
        String proof = source(module);
        List<String> imports =
                proof.lines().filter(line -> line.startsWith("import ")).toList();
        Translation edited = kernel.translate();
        EditedMethods methods = new EditedMethods(original, edited);
        assertEquals("", lean(methods.leanFile(imports, original, List.of(proof))), "renaming alone breaks the proof");

        String file = methods.leanFile(imports, edited, List.of(proof));
        String output = lean(file);
        Matcher error = Pattern.compile(":(\\d+):\\d+: error").matcher(output);
        assertTrue(error.find(), "the proof still compiles");
        String lemma = file.lines()
                .limit(Long.parseLong(error.group(1)))
                .filter(line -> line.startsWith("theorem "))
                .reduce("", (earlier, later) -> later);
        assertTrue(lemma.startsWith("theorem " + kernel.method + "_edited."), lemma + "\n" + output);
    }

    private static String source(String module) throws IOException {
        return Files.readString(spec.resolve("lean/" + module.replace('.', '/') + ".lean"));
    }

    private static void build(String module) throws IOException, InterruptedException {
        LeanProject.Run build = project.run("lake", "build", module);
        assertTrue(build.succeeded(), build.output());
    }

    private static String lean(String text) throws IOException, InterruptedException {
        project.write("Edited.lean", text);
        return project.run("lake", "env", "lean", "Edited.lean").output().strip();
    }
}
