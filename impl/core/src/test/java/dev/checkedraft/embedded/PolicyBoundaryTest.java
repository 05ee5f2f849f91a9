package dev.checkedraft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.RaftNode;
import dev.checkedraft.kernel.Body;
import dev.checkedraft.kernel.Controls;
import dev.checkedraft.kernel.Kernel;
import dev.checkedraft.server.Packet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks in the bytecode that the server's policy is one of those that the Lean theorem covers. Every class in the
 * package {@code server} counts as policy, unless {@code docs/PROOF.md} lists it as trusted.
 */
class PolicyBoundaryTest {
    private static final List<ClassUses> CLASSES = new ArrayList<>();
    private static final Set<String> TRUSTED = new TreeSet<>();
    private static final Set<String> POLICY = new TreeSet<>();
    private static Pattern allowed;

    @BeforeAll
    static void read() throws IOException {
        String table = Files.readString(Path.of("../../docs/PROOF.md"))
                .split("\\| Trusted classes in `server`", -1)[1]
                .split("\\R\\R", -1)[0];
        Pattern.compile("`(\\w+)`").matcher(table).results().forEach(name -> TRUSTED.add(name.group(1)));
        try (Stream<Path> files = Files.list(Path.of("target/classes/dev/checkedraft/server"))) {
            for (Path file : files.toList()) {
                CLASSES.add(new ClassUses(file));
            }
        }
        CLASSES.forEach(type -> POLICY.add(type.topLevelName()));
        assertTrue(POLICY.containsAll(TRUSTED), "the page lists a class that does not exist");
        POLICY.removeAll(TRUSTED);

        List<String> patterns = new ArrayList<>(Files.readAllLines(Path.of("src/test/resources/policy-allowlist.txt")));
        patterns.removeIf(line -> line.isBlank() || line.startsWith("#"));
        patterns.add("(extends )?server/(" + String.join("|", POLICY) + ")([./].*)?");
        allowed = Pattern.compile(String.join("|", patterns));
    }

    private static List<String> forbiddenUses(ClassUses type) {
        return type.uses().stream().filter(allowed.asMatchPredicate().negate()).toList();
    }

    private static Set<String> usersOf(String pattern) {
        return CLASSES.stream()
                .filter(type ->
                        type.uses().stream().anyMatch(Pattern.compile(pattern).asMatchPredicate()))
                .map(ClassUses::topLevelName)
                .collect(Collectors.toSet());
    }

    @Test
    void thePolicyUsesOnlyTheAllowlist() {
        assertTrue(POLICY.contains("Elections"));
        for (ClassUses type : CLASSES) {
            if (POLICY.contains(type.topLevelName())) {
                assertEquals(List.of(), forbiddenUses(type), type.topLevelName() + " exceeds policy-allowlist.txt");
            }
        }
    }

    @Test
    void onlyTheKernelTouchesTheCore() {
        assertEquals(
                Set.of(),
                usersOf("core/(RaftNode|RaftState|Guard|Journal|ServerCalls|Compaction|Reconfiguration)\\..*"));
        assertEquals(Set.of("RaftServer"), usersOf("kernel/Kernel\\.observedCore"));
    }

    /** No checksum covers a translated method, and the theorem says nothing of its result outside the kernel. */
    @Test
    void entriesAreStoredAndDeliveredWithoutTranslatedHelpers() {
        assertEquals(Set.of(), usersOf("core/Entry\\.(?!(<init>|NO_OP|term|value|voters)$).*"));
    }

    @Test
    void outputsComeOnlyFromTheKernel() {
        assertEquals(Set.of("KernelAdapter"), usersOf("server/(Answer|Command|Output)\\.<init>"));
    }

    @Test
    void everyStepOfTheCoreIsTracked() {
        assertEquals(Set.of("CoreSteps"), usersOf("core step"));
    }

    @Test
    void theAllowlistRejectsKnownWaysAroundTheKernel() throws IOException {
        Path file = Path.of("target/test-classes", UnsafePolicy.class.getName().replace('.', '/') + ".class");
        assertEquals(
                List.of(
                        "catch",
                        "core/RaftNode.tick",
                        "embedded/PolicyBoundaryTest.forge",
                        "extends java/util/List",
                        "java/lang/Class.getDeclaredFields",
                        "java/lang/Thread.start",
                        "java/util/List.parallelStream",
                        "java/util/concurrent/FutureTask.run",
                        "kernel/Body/TimeoutNow.<init>",
                        "kernel/Kernel.saved",
                        "server/Packet.decode",
                        "shared state otherServer"),
                forbiddenUses(new ClassUses(file)));
    }

    static Body forge() {
        return new Body.TimeoutNow(1, "a", "a");
    }

    /** Only its bytecode is read. */
    abstract static class UnsafePolicy implements List<String> {
        static Controls otherServer;

        List<Object> escape(Kernel kernel, RaftNode core, Thread thread, FutureTask<?> task) {
            try {
                thread.start();
            } finally {
                task.run();
            }
            Runnable reference = kernel::saved;
            return List.of(
                    reference,
                    core.tick(),
                    forge(),
                    new Body.TimeoutNow(1, "a", "a"),
                    Packet.decode(new byte[0]),
                    Controls.class.getDeclaredFields(),
                    List.of().parallelStream());
        }
    }
}
