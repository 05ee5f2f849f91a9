package dev.checkedraft.spec.proof.lean;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.lean.LeanClaim.Statement;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A Lake project in which Lean checks a claim. It holds the trusted files, the generated statement, and links to the
 * proof. The trusted files are always the built-in ones: an edited spec folder supplies only its TLA+ modules, its
 * {@code types.txt} and its proof.
 */
public final class LeanProject {
    private static final Pattern BUILT = Pattern.compile("\\[(\\d+)/(\\d+)] Built");
    private static final String COMPILED = ".lake/build/lib/lean";
    private static final String LAKEFILE = """
            name = "checked-raft"
            leanOptions = { autoImplicit = false }
            lean_lib = [
              { name = "Trusted" },
              { name = "Printed" },
              { name = "Proof" },
              { name = "ClusterProof" },
              { name = "CoreProof" },
              { name = "ServerProof" },
            ]
            """;

    /** The outcome of a check. */
    public enum Result {
        PROVED,
        /** The generated statement does not type-check. */
        UNTYPED,
        /** The proof does not compile. */
        UNPROVED,
        /** The proof compiles, but the checker does not accept it as a proof of the claim. */
        REJECTED
    }

    /** The outcome of a check, with Lean's output. */
    public record Verdict(Result result, String output) {}

    /** The exit status and output of a {@code lean} or {@code lake} process. */
    public record Run(boolean succeeded, String output) {}

    private record Target(Statement statement, String proofModule) {}

    private final Path packaged = SpecFiles.extract().root().resolve("lean");
    private final Path folder;
    private @Nullable Target target;

    /**
     * Creates a project in an empty folder, or reuses an earlier project's folder so that Lean compiles only what has
     * changed.
     */
    public LeanProject(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder).toAbsolutePath();
        Path lakefile = folder.resolve("lakefile.toml");
        try (Stream<Path> files = Files.list(folder)) {
            if (files.findAny().isPresent()
                    && !(Files.exists(lakefile) && Files.readString(lakefile).startsWith("name = \"checked-raft\""))) {
                throw new IOException(folder + ": expected an empty folder, or one that raft prove --lean has made");
            }
        }
        if (Files.exists(folder.resolve("lakefile.lean"))) {
            throw new IOException(folder + " has a lakefile.lean, which Lean would prefer: use an empty folder");
        }
        Files.writeString(lakefile, LAKEFILE);
        Files.writeString(folder.resolve("lean-toolchain"), Files.readString(packaged.resolve("lean-toolchain")));
    }

    /** The installed Lean's version; "" if Lean does not run. */
    public String version() throws InterruptedException {
        try {
            String said = run("lean", "--short-version").output.strip();
            return said.matches("\\d+\\.\\d+\\.\\d+\\S*") ? said : "";
        } catch (IOException e) {
            return "";
        }
    }

    /** The Lean version that {@code lean-toolchain} pins, for which the proofs were written. */
    public String pinned() throws IOException {
        return Files.readString(packaged.resolve("lean-toolchain")).strip().replaceFirst(".*:v", "");
    }

    /** Installation advice; null if the pinned Lean version or a later one is installed. */
    public @Nullable String missing() throws IOException, InterruptedException {
        String found = version();
        return isAtLeast(found, pinned())
                ? null
                : "expected Lean " + pinned() + " or later" + (found.isEmpty() ? "" : ", not " + found)
                        + ": install it, as with \"micromamba create -p DIR -c conda-forge lean4=" + pinned()
                        + "\", and set RAFT_LEAN to DIR";
    }

    /**
     * Whether {@code version} is {@code least} or later. A version with a suffix, such as "-rc1", precedes its release.
     */
    public static boolean isAtLeast(String version, String least) {
        int order = version.isEmpty() ? -1 : Arrays.compare(numbers(version), numbers(least));
        return order > 0 || version.equals(least);
    }

    private static int[] numbers(String version) {
        return Stream.of(version.split("\\D+", -1))
                .limit(3)
                .mapToInt(Integer::parseInt)
                .toArray();
    }

    /** The untrusted files: those in the spec folder's {@code lean}, or else the built-in ones. */
    private Path proofs(Path spec) throws IOException {
        return Files.isDirectory(spec.resolve("lean")) ? spec.resolve("lean").toRealPath() : packaged;
    }

    /** Why a claim cannot be checked for a spec folder; null if it can. */
    public @Nullable String whyUnchecked(LeanClaim claim, Path spec) throws IOException {
        String reason = claim.whyUnchecked();
        String file = claim.proofModule() + ".lean";
        return reason != null || Files.exists(proofs(spec).resolve(file))
                ? reason
                : "the spec folder has no lean/" + file;
    }

    /**
     * Writes the statement of a claim and the trusted files, and links the proofs.
     *
     * @throws IllegalArgumentException if the input is not supported; the message says where and why
     */
    public Statement print(LeanClaim claim, Path spec) throws IOException {
        Path proofs = proofs(spec);
        Statement statement = claim.state(spec, proofs);
        for (Map.Entry<String, String> file : statement.printed().entrySet()) {
            write(file.getKey(), file.getValue());
        }
        for (Path file : filesIn(packaged.resolve("Trusted"), ".lean")) {
            write(packaged.relativize(file).toString(), Files.readString(file));
        }
        List<String> linked = new ArrayList<>(claim.importedProofs());
        linked.addAll(List.of(claim.proofModule(), claim.proofModule() + ".lean"));
        for (String name : linked) {
            Files.deleteIfExists(folder.resolve(name));
            Files.createSymbolicLink(folder.resolve(name), proofs.resolve(name));
        }
        target = new Target(statement, claim.proofModule());
        return statement;
    }

    /**
     * Checks the claim that was last passed to {@link #print}. It compiles the statement and the proof, and then runs
     * the checker, {@code Trusted/Check.lean}.
     */
    public Verdict check(Consumer<String> progress) throws IOException, InterruptedException {
        Target printed = target;
        if (printed == null) {
            throw new IllegalStateException("nothing was printed");
        }
        Statement statement = printed.statement;
        List<String> modules = new ArrayList<>(List.of(statement.module()));
        statement
                .printed()
                .keySet()
                .forEach(file -> modules.add(file.replace(".lean", "").replace('/', '.')));
        Run spec = build(modules, "the statement", progress);
        if (!spec.succeeded) {
            return new Verdict(Result.UNTYPED, spec.output);
        }
        // Compiling a proof runs its code, which could overwrite files, so save the trusted ones first. Only a sandbox
        // would stop a hostile proof.
        String judge = Files.readString(packaged.resolve("Trusted/Check.lean"));
        String toolchain = Files.readString(packaged.resolve("lean-toolchain"));
        Map<Path, byte[]> compiled = compiledStatement();
        Run proof = build(List.of(printed.proofModule), "the proof", progress);
        for (Map.Entry<Path, byte[]> file : compiled.entrySet()) {
            if (!Arrays.equals(file.getValue(), Files.readAllBytes(file.getKey()))) {
                Cleanup.delete(folder.resolve(".lake"));
                return new Verdict(Result.REJECTED, "the proof has changed " + folder.relativize(file.getKey()));
            }
        }
        if (!proof.succeeded) {
            return new Verdict(Result.UNPROVED, proof.output);
        }
        write("Trusted/Check.lean", judge);
        write("lean-toolchain", toolchain);
        progress.accept("rechecking in the kernel");
        Run verdict = run(
                "lean",
                "--run",
                "Trusted/Check.lean",
                COMPILED,
                statement.module(),
                statement.claim(),
                printed.proofModule);
        boolean isAccepted = verdict.succeeded && verdict.output.startsWith("accepted");
        return new Verdict(isAccepted ? Result.PROVED : Result.REJECTED, verdict.output.strip());
    }

    private Map<Path, byte[]> compiledStatement() throws IOException {
        Map<Path, byte[]> contents = new HashMap<>();
        for (String library : List.of("Trusted", "Printed")) {
            for (Path file : filesIn(folder.resolve(COMPILED).resolve(library), ".olean")) {
                contents.put(file, Files.readAllBytes(file));
            }
        }
        return contents;
    }

    private static List<Path> filesIn(Path directory, String extension) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(extension)).toList();
        }
    }

    private Run build(List<String> modules, String what, Consumer<String> progress)
            throws IOException, InterruptedException {
        progress.accept("compiling " + what);
        List<String> arguments = new ArrayList<>(List.of("build", "--log-level=error"));
        arguments.addAll(modules);
        return run("lake", arguments, line -> {
            Matcher built = BUILT.matcher(line);
            if (built.find()) {
                progress.accept("compiling " + what + ", step " + built.group(1) + " of " + built.group(2));
            }
        });
    }

    public void write(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).resolveSibling(""));
        Files.writeString(folder.resolve(name), text);
    }

    /**
     * Runs a Lean tool such as {@code lake} in the project's folder. The tool comes from {@code RAFT_LEAN} if that is
     * set, and otherwise from the path.
     */
    public Run run(String program, String... arguments) throws IOException, InterruptedException {
        return run(program, List.of(arguments), line -> {});
    }

    private Run run(String program, List<String> arguments, Consumer<String> onLine)
            throws IOException, InterruptedException {
        String home = System.getenv("RAFT_LEAN");
        Path bin = home == null || home.isEmpty() ? null : Path.of(home, "bin").toAbsolutePath();
        List<String> line = new ArrayList<>(
                List.of(bin == null ? program : bin.resolve(program).toString()));
        line.addAll(arguments);
        ProcessBuilder builder =
                new ProcessBuilder(line).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("LEAN") || name.startsWith("LAKE"));
        if (bin != null) {
            builder.environment().merge("PATH", bin.toString(), (others, own) -> own + File.pathSeparator + others);
        }
        Process process = builder.start();
        Cleanup.watch(process);
        try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8)) {
            process.getOutputStream().close();
            StringBuilder output = new StringBuilder();
            reader.lines().forEach(onLine.andThen(text -> output.append(text).append('\n')));
            return new Run(process.waitFor() == 0, output.toString());
        } finally {
            Cleanup.end(process);
        }
    }
}
