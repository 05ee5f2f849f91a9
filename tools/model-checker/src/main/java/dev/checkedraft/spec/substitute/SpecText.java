package dev.checkedraft.spec.substitute;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.TheoremProperty;
import dev.checkedraft.spec.syntax.TlaText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.ModuleNode;

/** The modules and proof plans of one version of the spec. Each is read and parsed on first use. Thread-safe. */
public final class SpecText {

    private static final Pattern IMPORT = Pattern.compile("\\b(?:EXTENDS|INSTANCE)\\s+(\\w+(?:\\s*,\\s*\\w+)*)");

    private static final Pattern EXTENDS = Pattern.compile("\\bEXTENDS\\s+(\\w+(?:\\s*,\\s*\\w+)*)");

    private static final Pattern ASSUME = Pattern.compile("\\b(ASSUME|ASSUMPTION|AXIOM)\\b");

    private static final Pattern THEOREM = Pattern.compile("\\b(THEOREM|LEMMA|PROPOSITION|COROLLARY)\\b");

    /** Reads the files of a spec. */
    public interface Source {
        /** The plain text of a file, such as {@code Raft.tla}; null if there is no such file. */
        @Nullable
        String read(String file) throws IOException;
    }

    private final Source source;
    private final Supplier<Collection<String>> files;
    private final Map<String, Optional<String>> texts = new ConcurrentHashMap<>();
    private final Map<String, List<String>> imports = new ConcurrentHashMap<>();
    private final Map<String, ModuleNode> parsed = new ConcurrentHashMap<>();
    private final Map<String, IOException> errors = new ConcurrentHashMap<>();

    /** A spec whose files cannot be listed. */
    public SpecText(Source source) {
        this(source, List::of);
    }

    /** @param files lists the file names of the modules */
    public SpecText(Source source, Supplier<Collection<String>> files) {
        this.source = source;
        this.files = files;
    }

    /** The spec in a directory. */
    public static SpecText of(SpecFiles files) {
        return new SpecText(
                file -> {
                    try {
                        return new String(Files.readAllBytes(files.find(file)), StandardCharsets.UTF_8);
                    } catch (NoSuchFileException e) {
                        return null;
                    }
                },
                () -> {
                    try {
                        return files.modules().stream()
                                .map(file -> String.valueOf(file.getFileName()))
                                .toList();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    /** The modules in the spec's folder, whether or not anything imports them. */
    List<String> modules() {
        return files.get().stream().map(file -> file.replace(".tla", "")).toList();
    }

    /** This spec with one file replaced or added. */
    public SpecText with(String file, String text) {
        return new SpecText(name -> name.equals(file) ? text : read(name), files);
    }

    /** The text of a file; empty if there is no such file. */
    public String read(String file) {
        return texts.computeIfAbsent(file, name -> {
                    try {
                        return Optional.ofNullable(source.read(name));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })
                .orElse("");
    }

    /** A module and all that it extends or instantiates, directly or not, except for the standard modules. */
    public Set<String> modulesOf(String module) {
        return reachable(module, next -> imports.computeIfAbsent(next, name -> namesAfter(IMPORT, name)));
    }

    private Set<String> reachable(String module, Function<String, List<String>> importsOf) {
        Set<String> modules = new TreeSet<>();
        Deque<String> pending = new ArrayDeque<>(List.of(module));
        while (!pending.isEmpty()) {
            String next = pending.remove();
            if (!read(next + ".tla").isEmpty() && modules.add(next)) {
                pending.addAll(importsOf.apply(next));
            }
        }
        return modules;
    }

    /** Whether a module states a theorem. This works even if the module has syntax errors. */
    public boolean hasTheorem(String module) {
        String text = read(module + ".tla");
        return THEOREM.matcher(text).find()
                && THEOREM.matcher(TlaText.code(text)).find();
    }

    /** Whether this is a user's module with a theorem about Raft that no check loads. */
    public boolean hasStrayTheorem(String module) {
        return !TheoremProperty.ownsTheorems(module)
                && hasTheorem(module)
                && modulesOf(module).contains("Raft")
                && Stream.of("RaftInduction", "RaftProperties", "RaftMembershipProperties")
                        .noneMatch(root -> modulesOf(root).contains(module));
    }

    /** Whether a module has an ASSUME that does not apply to the spec, because the spec only instantiates that module. */
    public boolean hasStrayAssumption(String module) {
        return modulesOf("RaftProperties").contains(module)
                && !reachable("RaftProperties", next -> namesAfter(EXTENDS, next))
                        .contains(module)
                && ASSUME.matcher(TlaText.code(read(module + ".tla"))).find();
    }

    private List<String> namesAfter(Pattern keyword, String module) {
        return keyword.matcher(TlaText.code(read(module + ".tla")))
                .results()
                .flatMap(match -> Stream.of(String.valueOf(match.group(1)).split("\\s*,\\s*")))
                .toList();
    }

    /** Writes a module and all that it needs to a directory. */
    public void write(String module, Path folder) throws IOException {
        for (String name : modulesOf(module)) {
            Files.writeString(folder.resolve(name + ".tla"), read(name + ".tla"));
        }
    }

    /** Like {@link #parse}, but throws an {@link UncheckedIOException}. */
    public ModuleNode module(String name) {
        try {
            return parse(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The syntax tree of a module.
     *
     * @throws IOException if it is missing or has an error; the message has the location
     */
    public ModuleNode parse(String name) throws IOException {
        ModuleNode module = parsed.get(name);
        if (module != null) {
            return module;
        }
        IOException error = errors.get(name);
        if (error != null) {
            throw error;
        }
        try {
            if (read(name + ".tla").isEmpty()) {
                throw new IOException("the spec has no " + name + ".tla");
            }
            Path folder = Cleanup.temporaryDirectory("spec");
            try {
                write(name, folder);
                SpecTree tree = SpecTree.readDespiteWarnings(folder, folder.resolve(name + ".tla"));
                SharedTrees.prepare(tree.modules());
                tree.modules().forEach(one -> parsed.putIfAbsent(one.getName().toString(), one));
            } finally {
                Cleanup.delete(folder);
            }
        } catch (IOException e) {
            errors.put(name, e);
            throw e;
        }
        return parse(name);
    }

    /** A hash of these files as they are written, including comments and layout. */
    public String hash(Collection<String> files) {
        return Fingerprint.hash(files.stream().map(this::read).toList());
    }
}
