package dev.checkedraft.plantedbugs;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import javax.lang.model.type.TypeKind;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** The base class of the mutant generators: scans a type-checked source file, with the position of each tree. */
public abstract class MutationScanner extends TreePathScanner<Void, Void> {
    /** A source file after parsing and type checking. */
    public record Analyzed(String name, String text, Trees trees, CompilationUnitTree unit) {}

    protected final Analyzed file;

    protected MutationScanner(Analyzed file) {
        this.file = file;
    }

    public static void analyze(List<Path> paths, Consumer<Analyzed> action) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, manager, null, List.of("-proc:none"), null, manager.getJavaFileObjectsFromPaths(paths));
            Iterable<? extends CompilationUnitTree> units = task.parse();
            task.analyze();
            for (CompilationUnitTree unit : units) {
                Path path = Path.of(unit.getSourceFile().toUri());
                String name = path.getFileName().toString();
                action.accept(new Analyzed(name, Files.readString(path), Trees.instance(task), unit));
            }
        }
    }

    protected final TypeKind type(Tree child) {
        return file.trees.getTypeMirror(new TreePath(getCurrentPath(), child)).getKind();
    }

    protected final int start(Tree tree) {
        return (int) file.trees.getSourcePositions().getStartPosition(file.unit, tree);
    }

    protected final int end(Tree tree) {
        return (int) file.trees.getSourcePositions().getEndPosition(file.unit, tree);
    }
}
