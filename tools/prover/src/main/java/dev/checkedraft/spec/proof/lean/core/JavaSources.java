package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.present;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import dev.checkedraft.spec.manifest.Folders;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The typed syntax trees of the Java files in some folders. */
final class JavaSources {
    private final Trees trees;
    private final List<CompilationUnitTree> files = new ArrayList<>();
    private final IdentityHashMap<Tree, TreePath> paths = new IdentityHashMap<>();
    private final Map<Element, Tree> declarations = new LinkedHashMap<>();

    private JavaSources(Trees trees) {
        this.trees = trees;
    }

    /**
     * Parses and type-checks the Java files in these folders.
     *
     * @throws IllegalArgumentException if the files do not compile
     */
    static JavaSources read(Path... folders) throws IOException {
        JavaCompiler javac = present(ToolProvider.getSystemJavaCompiler());
        var problems = new DiagnosticCollector<JavaFileObject>();
        var manager = javac.getStandardFileManager(problems, Locale.ROOT, StandardCharsets.UTF_8);
        List<Path> all = new ArrayList<>();
        for (Path folder : folders) {
            all.addAll(Folders.list(
                    folder, file -> String.valueOf(file.getFileName()).matches("[^.].*\\.java")));
        }
        var inputs = manager.getJavaFileObjectsFromPaths(all);
        String annotations = SpecFiles.codeSource(Nullable.class).toString();
        // The translator knows the syntax of Java 17, so javac must reject anything newer.
        var options = List.of("-proc:none", "-source", "17", "-classpath", annotations);
        JavacTask task = (JavacTask) javac.getTask(null, manager, problems, options, null, inputs);
        JavaSources sources = new JavaSources(Trees.instance(task));
        task.parse().forEach(sources.files::add);
        task.analyze();
        for (Diagnostic<?> problem : problems.getDiagnostics()) {
            if (problem.getKind() == Diagnostic.Kind.ERROR) {
                throw new IllegalArgumentException(
                        "the core does not compile: " + problem.toString().split("\\R", 2)[0]);
            }
        }
        sources.files.forEach(file -> sources.index(new TreePath(file)));
        return sources;
    }

    private void index(TreePath path) {
        Tree tree = path.getLeaf();
        paths.put(tree, path);
        if (tree instanceof ClassTree || tree instanceof MethodTree || tree instanceof VariableTree) {
            declarations.put(symbol(tree), tree);
        }
        tree.accept(
                new TreeScanner<Boolean, TreePath>() {
                    @Override
                    public Boolean scan(@Nullable Tree child, TreePath parent) {
                        if (child != null) {
                            index(new TreePath(parent, child));
                        }
                        return true;
                    }
                },
                path);
    }

    List<CompilationUnitTree> files() {
        return files;
    }

    /** Every node of every tree, in no particular order. */
    Collection<TreePath> nodes() {
        return paths.values();
    }

    /** All declared types, in source order. */
    List<TypeElement> types() {
        return ElementFilter.typesIn(List.copyOf(declarations.keySet()));
    }

    /** The syntax tree that declares an element; null for a JDK member or a record's generated method. */
    @Nullable
    Tree declaration(Element element) {
        return declarations.get(element);
    }

    /** The declaration of a type; null if it is not in these files. */
    @Nullable
    TypeElement ownType(TypeMirror type) {
        return type instanceof DeclaredType declared && declarations.containsKey(declared.asElement())
                ? (TypeElement) declared.asElement()
                : null;
    }

    TypeMirror type(Tree tree) {
        return trees.getTypeMirror(present(paths.get(tree)));
    }

    /** The element that a syntax tree declares, names or calls. */
    Element symbol(Tree tree) {
        return present(trees.getElement(present(paths.get(tree))));
    }

    /** The variable that a tree declares or names; null for any other tree, including a parenthesized name. */
    @Nullable
    VariableElement variable(Tree tree) {
        boolean isName =
                tree instanceof IdentifierTree || tree instanceof MemberSelectTree || tree instanceof VariableTree;
        return isName && symbol(tree) instanceof VariableElement variable ? variable : null;
    }

    /** The signature of the JDK method or constructor that a tree calls; "" if the callee is in these sources. */
    String jdkSignature(Tree call) {
        ExecutableElement method = (ExecutableElement) symbol(call);
        return declarations.containsKey(Symbols.owner(method)) ? "" : Symbols.signature(method);
    }

    CompilationUnitTree file(Tree tree) {
        return present(paths.get(tree)).getCompilationUnit();
    }

    String fileName(Tree tree) {
        return String.valueOf(Path.of(file(tree).getSourceFile().toUri()).getFileName());
    }

    int start(Tree tree) {
        return (int) trees.getSourcePositions().getStartPosition(file(tree), tree);
    }

    /** The offset after a tree's last character. For a tree that javac has generated, it is at most {@link #start}. */
    int end(Tree tree) {
        return (int) trees.getSourcePositions().getEndPosition(file(tree), tree);
    }

    /**
     * Runs the translation of a tree.
     *
     * @throws IllegalArgumentException with the file and line of the innermost tree that is unsupported
     */
    <T> T at(Tree tree, Supplier<T> translation) {
        try {
            return translation.get();
        } catch (Unsupported e) {
            throw rejection(file(tree), start(tree), e);
        }
    }

    IllegalArgumentException rejection(CompilationUnitTree file, int offset, Unsupported cause) {
        String place = fileName(file) + ":" + file.getLineMap().getLineNumber(offset);
        return new IllegalArgumentException(
                place + ": the Lean translator does not support " + cause.getMessage()
                        + "; use only the Java that the rest of the core uses",
                cause);
    }
}
