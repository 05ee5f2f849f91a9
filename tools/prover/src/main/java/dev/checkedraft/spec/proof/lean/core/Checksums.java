package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.present;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreePath;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.code.CoreSources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;

/**
 * Detects changes to the Java code that is not translated, so that someone reviews them.
 *
 * <p>The JVM runs some of that code during a translated call: static initializers and {@code toString}. Callers may run
 * the rest, such as a new public method that the Lean model never calls. A file's checksum covers:
 *
 * <ul>
 *   <li>its tokens outside translated methods, except for type imports, which change with the Javadoc;
 *   <li>its record constructors, whose defensive copies have no effect in Lean;
 *   <li>the signature of each translated method that is public or that untranslated code calls, and whether the method
 *       writes to the heap.
 * </ul>
 */
final class Checksums {
    /** Which source files to check: the core's or the kernel's. */
    enum Scope {
        CORE("Trusted/Core/checksums.txt"),
        KERNEL("Trusted/Server/checksums.txt");

        /** The reviewed checksums, in the packaged {@code lean} folder. */
        final String file;

        Scope(String file) {
            this.file = file;
        }

        static Scope of(CompilationUnitTree source) {
            return KernelInterface.PACKAGE.equals(String.valueOf(source.getPackageName())) ? KERNEL : CORE;
        }
    }

    /** Matches a comment or a token. Only a token is captured, in group 1. */
    private static final Pattern TOKEN = Pattern.compile(
            "(?s)//[^\\r\\n]*|/\\*.*?\\*/|(\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)*+'|\\w+|[+-]+|\\S)");

    /** Unicode escapes and text blocks, which could make code look like a comment to {@link #TOKEN}. */
    private static final Pattern AMBIGUOUS = Pattern.compile("\\\\u|\"\"\"");

    private final Scope scope;
    private final JavaSources sources;
    private final Map<Element, Translation.Definition> translated;

    Checksums(Translation translation, Scope scope) {
        this.scope = scope;
        sources = translation.sources;
        translated = translation.definitions();
    }

    /** The lines of the scope's file, without its comments. */
    List<String> reviewed() throws IOException {
        Path file = SpecFiles.extract().root().resolve("lean").resolve(scope.file);
        return Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    /**
     * Checks that every file's checksum is among the reviewed checksums.
     *
     * @throws IllegalArgumentException if one is not
     */
    void verify() throws IOException {
        List<String> reviewed = reviewed();
        for (String line : lines()) {
            if (!reviewed.contains(line)) {
                throw new IllegalArgumentException(line.split(" ", 2)[1]
                        + ": code outside the Lean translation has changed; review it as spec/lean/" + scope.file
                        + " describes, and then set the file's line there to \"" + line + "\"");
            }
        }
    }

    /** One line per source file in the scope: its checksum and its name. */
    List<String> lines() throws IOException {
        Set<Element> calledFromOutside = calledFromOutside();
        List<String> lines = new ArrayList<>();
        for (CompilationUnitTree file : sources.files()) {
            if (Scope.of(file) != scope) {
                continue;
            }
            List<Tree> omitted = new ArrayList<>(file.getImports());
            omitted.removeIf(tree -> ((ImportTree) tree).isStatic());
            Set<String> exposed = new TreeSet<>();
            translated.forEach((method, definition) -> {
                Tree tree = present(sources.declaration(method));
                if (sources.file(tree).equals(file)) {
                    if (!mayCopyForRecord((ExecutableElement) method)) {
                        omitted.add(tree);
                    }
                    boolean isPublic = method.getModifiers().contains(Modifier.PUBLIC);
                    if (isPublic || calledFromOutside.contains(method)) {
                        exposed.add((isPublic ? "public " : "")
                                + Symbols.signature((ExecutableElement) method)
                                + Symbols.erasure(((ExecutableElement) method).getReturnType())
                                + (definition.writes() ? " writes" : " reads"));
                    }
                }
            });
            lines.add(hash(tokens(file, omitted) + "\n" + exposed) + " " + sources.fileName(file));
        }
        return lines;
    }

    /**
     * Whether a method may make a record's defensive copy: it is a record's constructor, or a record's method that
     * returns a list.
     */
    private static boolean mayCopyForRecord(ExecutableElement method) {
        return Symbols.isRecord(Symbols.owner(method))
                && (method.getKind() == ElementKind.CONSTRUCTOR
                        || Symbols.erasure(method.getReturnType()).equals("java.util.List"));
    }

    private Set<Element> calledFromOutside() {
        Set<Element> called = new HashSet<>();
        for (TreePath node : sources.nodes()) {
            Tree tree = node.getLeaf();
            boolean isCall = tree instanceof MethodInvocationTree
                    || tree instanceof NewClassTree
                    || tree instanceof MemberReferenceTree;
            if (isCall && !isTranslated(node)) {
                called.add(sources.symbol(tree));
            }
        }
        return called;
    }

    /** Whether a node is inside a translated method. */
    boolean isTranslated(TreePath node) {
        for (Tree enclosing : node) {
            if (enclosing instanceof MethodTree) {
                return translated.containsKey(sources.symbol(enclosing));
            }
        }
        return false;
    }

    private String tokens(CompilationUnitTree file, List<Tree> omitted) throws IOException {
        StringBuilder text = new StringBuilder(file.getSourceFile().getCharContent(true));
        Matcher ambiguous = AMBIGUOUS.matcher(text);
        if (ambiguous.find()) {
            throw sources.rejection(file, ambiguous.start(), new Unsupported("a Unicode escape or a text block"));
        }
        for (Tree tree : omitted) {
            int end = sources.end(tree);
            for (int offset = sources.start(tree); offset < end; offset++) {
                text.setCharAt(offset, ' ');
            }
        }
        return TOKEN.matcher(text)
                .results()
                .filter(match -> match.group(1) != null)
                .map(MatchResult::group)
                .collect(Collectors.joining(" "));
    }

    private static String hash(String text) {
        return CoreSources.checksum(text.getBytes(StandardCharsets.UTF_8)).substring(0, 32);
    }
}
