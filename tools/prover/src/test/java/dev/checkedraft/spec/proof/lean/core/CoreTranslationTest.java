package dev.checkedraft.spec.proof.lean.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreePath;
import dev.checkedraft.spec.proof.code.CoreSources;
import dev.checkedraft.spec.proof.lean.core.Checksums.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The translation of the real core and safety kernel. These tests need no Lean. */
class CoreTranslationTest {
    private record Translated(Translation java, Map<String, String> files, Map<Scope, List<String>> checksums) {
        static Translated from(Path core, Path kernel) throws IOException {
            Translation java = CoreClaim.translate(core, kernel);
            // The core's checksums also cover the methods that only the kernel calls, so they come first.
            List<String> ofCore = new Checksums(java, Scope.CORE).lines();
            Map<String, String> files = ServerClaim.addKernel(java);
            List<String> ofKernel = new Checksums(java, Scope.KERNEL).lines();
            return new Translated(java, files, Map.of(Scope.CORE, ofCore, Scope.KERNEL, ofKernel));
        }
    }

    private static Translated real;

    @BeforeAll
    static void translate() throws IOException {
        real = Translated.from(CoreSources.extractCore(), CoreSources.extractKernel());
    }

    @ParameterizedTest
    @EnumSource(Scope.class)
    void theReviewedChecksumsAreCurrent(Scope scope) throws IOException {
        assertEquals(
                String.join("\n", new Checksums(real.java, scope).reviewed()),
                String.join("\n", real.checksums.get(scope)),
                "review the change as spec/lean/" + scope.file + " describes");
    }

    @Test
    void aNewPublicMethodIsAPolicyCallAndNeedsAReviewLikeAMutableList() throws IOException {
        Path kernel = CoreSources.extractKernel();
        new SourceEdit("Outbox.java", "void complete(", "public void complete(").apply(kernel);
        // A copy and a mutable list are the same value in Lean.
        Path core = CoreSources.extractCore();
        new SourceEdit("Voters.java", "return List.of(sorted);", "return new ArrayList<>(List.of(sorted));")
                .apply(core);
        Translated edited = Translated.from(core, kernel);

        String call =
                "| .Outbox_complete request_ index_ leader_ => ignore (Java.Outbox_complete () request_ index_ leader_)";
        assertFalse(real.files.get("Printed/PolicyCall.lean").contains(call));
        assertTrue(edited.files.get("Printed/PolicyCall.lean").contains(call));
        assertEquals(List.of("Outbox.java"), changedFiles(edited, Scope.KERNEL));
        assertEquals(List.of("Voters.java"), changedFiles(edited, Scope.CORE));
    }

    private static List<String> changedFiles(Translated edited, Scope scope) {
        return edited.checksums.get(scope).stream()
                .filter(line -> !real.checksums.get(scope).contains(line))
                .map(line -> line.split(" ", 2)[1])
                .toList();
    }

    @Test
    void commentsImportsAndLayoutDoNotMatter() throws IOException {
        Translated rewritten =
                Translated.from(rewrite(CoreSources.extractCore()), rewrite(CoreSources.extractKernel()));
        assertEquals(real.files, rewritten.files);
        assertEquals(real.checksums, rewritten.checksums);
    }

    private static Path rewrite(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                String text = Files.readString(file)
                        .replaceAll("(?s)/\\*\\*.*?\\*/", "/** It's \"rewritten // ≥ {@link BitSet}. */")
                        .replaceFirst("(?m)^package .*;", "$0 import java.util.BitSet;")
                        .replace(";\n", " ; // a >>> \"b /*\r\n\t");
                Files.writeString(file, text);
            }
        }
        return folder;
    }

    @Test
    void theCoreOrKernelUsesEveryOperatorAndJdkMethodThatIsSupported() {
        Translation both = real.java;
        Set<String> unused = new TreeSet<>(Templates.OPERATORS.keySet());
        unused.addAll(Templates.QUERIES.keySet());
        unused.addAll(Templates.UPDATES.keySet());
        Checksums checksums = new Checksums(both, Scope.KERNEL);
        for (TreePath node : both.sources.nodes()) {
            Tree tree = node.getLeaf();
            if (checksums.isTranslated(node) || initializesInstanceField(both.sources, node)) {
                boolean isCall = tree instanceof MethodInvocationTree || tree instanceof NewClassTree;
                unused.remove(
                        isCall
                                ? both.sources.jdkSignature(tree)
                                : tree.getKind().name());
            }
        }
        assertEquals(Set.of(), unused);
    }

    private static boolean initializesInstanceField(JavaSources sources, TreePath node) {
        TreePath parent = node.getParentPath();
        return parent != null
                && parent.getLeaf() instanceof VariableTree variable
                && sources.symbol(variable).getKind().isField()
                && !Symbols.isStatic(sources.symbol(variable));
    }
}
