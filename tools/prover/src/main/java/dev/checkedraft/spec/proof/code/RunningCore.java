package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.manifest.Folders;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * Checks that the {@code core} package's classes on a class path were compiled from the proved sources.
 *
 * <p>The build recompiles that package whenever a source or class file changes, and stores the checksums of both. This
 * class compares those checksums. Recompiling here would not work, because javac versions generate different bytes.
 */
final class RunningCore {
    private static final String PACKAGE = "dev/checkedraft/core/";
    private static final String LIST = "META-INF/checked-raft-core.sha256";

    private final Set<String> recorded;
    private final Set<String> declared;
    private final List<String> differences = new ArrayList<>();

    private RunningCore(Set<String> recorded, Set<String> declared) {
        this.recorded = recorded;
        this.declared = declared;
    }

    /**
     * One report line per difference; empty if all classes were compiled from these sources.
     *
     * @param declared the classes that the sources declare, such as {@code Role$Leader}
     */
    static List<String> differences(Path sources, Set<String> declared, ClassLoader loader) throws IOException {
        try (InputStream list = loader.getResourceAsStream(LIST)) {
            if (list == null) {
                return List.of("cannot identify the sources of the core's classes: they have no " + LIST);
            }
            String lines = new String(list.readAllBytes(), StandardCharsets.UTF_8);
            RunningCore core = new RunningCore(new TreeSet<>(lines.lines().toList()), declared);
            core.compareSources(sources);
            for (Path root : roots(loader)) {
                core.compareClasses(root);
            }
            return core.differences;
        }
    }

    private void compareSources(Path folder) throws IOException {
        Set<String> proved = new TreeSet<>();
        for (Path file : CoreSources.files(folder)) {
            proved.add(line(String.valueOf(file.getFileName()), Files.readAllBytes(file)));
        }
        Stream.concat(proved.stream(), recorded.stream())
                .filter(line -> line.endsWith(".java") && proved.contains(line) != recorded.contains(line))
                .map(line -> line.substring(line.indexOf(' ') + 1))
                .distinct()
                .forEach(name -> differences.add(
                        "the classes were compiled from a different " + name + " than the one being proved"));
    }

    /** The places to search for the core's classes: the package's directories on the class path, and all jars. */
    private static Set<Path> roots(ClassLoader loader) throws IOException {
        Set<Path> roots = new LinkedHashSet<>();
        // A jar need not have directory entries, so also look for a known class and for the manifest.
        for (String name : List.of(PACKAGE, PACKAGE + "RaftNode.class", JarFile.MANIFEST_NAME)) {
            for (URL url : Collections.list(loader.getResources(name))) {
                if (url.getProtocol().equals("jar")) {
                    roots.add(SpecFiles.path(((JarURLConnection) url.openConnection()).getJarFileURL()));
                } else if (url.getProtocol().equals("file") && name.equals(PACKAGE)) {
                    roots.add(SpecFiles.path(url));
                }
            }
        }
        return roots;
    }

    private void compareClasses(Path root) throws IOException {
        if (Files.isDirectory(root)) {
            for (Path file : Folders.list(root, one -> one.toString().endsWith(".class"))) {
                compare(String.valueOf(file.getFileName()), Files.readAllBytes(file), root);
            }
            return;
        }
        try (JarFile jar = new JarFile(root.toFile())) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                // A multi-release jar can hold other copies of a class for later Java versions.
                String name = entry.getName().replaceFirst("^META-INF/versions/\\d+/", "");
                if (name.matches(PACKAGE + "[^/]*\\.class")) {
                    byte[] content = Source.present(jar.getInputStream(entry)).readAllBytes();
                    compare(name.substring(PACKAGE.length()), content, root);
                }
            }
        }
    }

    private void compare(String file, byte[] content, Path root) {
        // javac adds a numbered class for a switch over an enum.
        String name = file.replaceFirst("(\\$\\d+)?\\.class$", "");
        if (!declared.contains(name) && !name.equals("package-info")) {
            differences.add(file + " in " + root + " belongs to the core package, but is not among the proved sources");
        } else if (!recorded.contains(line(file, content))) {
            differences.add(file + " in " + root + " differs from the class that the build compiled");
        }
    }

    private static String line(String name, byte[] content) {
        return CoreSources.checksum(content) + " " + name;
    }
}
