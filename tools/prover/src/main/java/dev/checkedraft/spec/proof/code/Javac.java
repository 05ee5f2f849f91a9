package dev.checkedraft.spec.proof.code;

import com.sun.source.util.JavacTask;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.smt.Lists;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Runs the JDK's compiler on the Java files in a folder. The files may use only the JDK and the Checker Framework's
 * annotations.
 */
public final class Javac {
    final JavacTask task;
    private final DiagnosticCollector<JavaFileObject> errors = new DiagnosticCollector<>();

    Javac(Path folder, List<String> moreOptions) throws IOException {
        JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
        if (javac == null) {
            throw new IOException(CoreSources.NO_JAVAC);
        }
        Path[] files = CoreSources.files(folder).toArray(Path[]::new);
        String annotations = SpecFiles.codeSource(Nullable.class).toString();
        // The symbolic executor models the syntax of Java 17, so javac must reject anything newer.
        List<String> options = List.of("-proc:none", "-source", "17", "-Xlint:none", "-classpath", annotations);
        var manager = javac.getStandardFileManager(errors, Locale.ROOT, StandardCharsets.UTF_8);
        task = (JavacTask) javac.getTask(
                null, manager, errors, Lists.join(options, moreOptions), null, manager.getJavaFileObjects(files));
    }

    /** Compiles the Java files in {@code folder} into {@code classes}. Throws a {@link Refusal} if that fails. */
    public static void compile(Path folder, Path classes) throws IOException {
        Javac javac = new Javac(folder, List.of("-d", classes.toString()));
        boolean isCompiled = javac.task.call();
        javac.checkErrors();
        if (!isCompiled) { // After a crash, javac prints a stack trace but reports no error.
            throw new Refusal("the core does not compile: javac crashed on " + folder
                    + "; simplify the edited code, or try another JDK");
        }
    }

    /** Throws a {@link Refusal} with one line per compiler error, if there are any. */
    void checkErrors() {
        Refusal.throwFor(errors.getDiagnostics().stream()
                .filter(one -> one.getKind() == Diagnostic.Kind.ERROR)
                .map(one -> "the core does not compile: " + place(one)
                        + one.getMessage(Locale.ROOT)
                                .replaceAll("\\s*\\R\\s*", "; ")
                                .replaceAll(" +", " "))
                .toList());
    }

    private static String place(Diagnostic<? extends JavaFileObject> error) {
        return error.getLineNumber() == Diagnostic.NOPOS
                ? ""
                : error.getSource().getName() + ":" + error.getLineNumber() + ": ";
    }
}
