package dev.checkedraft.spec.proof.code;

import com.sun.source.util.JavacTask;
import dev.checkedraft.spec.proof.smt.Lists;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The JDK's compiler, for the Java files of a folder. They may use the JDK and the Checker Framework's annotations. */
public final class Javac {
    final JavacTask task;
    private final DiagnosticCollector<JavaFileObject> errors = new DiagnosticCollector<>();

    Javac(Path folder, List<String> moreOptions) throws IOException {
        JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
        if (javac == null) {
            throw new IOException("the proof of the Java core needs javac: run raft with a JDK, not a JRE");
        }
        Path[] files;
        try (Stream<Path> all =
                Files.isDirectory(folder) ? Files.walk(folder, FileVisitOption.FOLLOW_LINKS) : Stream.empty()) {
            files = all.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .toArray(Path[]::new);
        }
        if (files.length == 0) {
            throw new IOException(folder + ": expected a folder with the core's sources, such as RaftNode.java");
        }
        List<String> options = List.of("-proc:none", "-source", "17", "-Xlint:none", "-classpath", annotations());
        var manager = javac.getStandardFileManager(errors, Locale.ROOT, StandardCharsets.UTF_8);
        task = (JavacTask) javac.getTask(
                null, manager, errors, Lists.join(options, moreOptions), null, manager.getJavaFileObjects(files));
    }

    /** Compiles the Java files of a folder into another. */
    public static void compile(Path folder, Path classes) throws IOException {
        Javac javac = new Javac(folder, List.of("-d", classes.toString()));
        javac.task.call();
        javac.checkErrors();
    }

    void checkErrors() {
        for (Diagnostic<? extends JavaFileObject> one : errors.getDiagnostics()) {
            if (one.getKind() == Diagnostic.Kind.ERROR) {
                throw new Refusal("the core does not compile: "
                        + one.toString().lines().findFirst().orElse(""));
            }
        }
    }

    private static String annotations() throws IOException {
        try {
            var jar = Source.present(Nullable.class.getProtectionDomain().getCodeSource());
            return Path.of(jar.getLocation().toURI()).toString();
        } catch (URISyntaxException e) {
            throw new IOException(e);
        }
    }
}
