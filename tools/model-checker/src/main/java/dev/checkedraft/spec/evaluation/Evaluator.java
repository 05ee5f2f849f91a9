package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.result.SourceText.Place;
import dev.checkedraft.spec.result.TlaValue;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Evaluates the formulas of one TLA+ module with TLC, in this JVM. TLC keeps a module's variables in global state,
 * which the validator already uses for its own module. So each evaluator loads a private copy of TLC's classes, which
 * takes about a second.
 */
public interface Evaluator {
    /** A state in which no constant and no variable has a value yet. */
    State newState();

    /** The number of operators applied so far, plus the sizes of their results: a rough, machine-independent measure of time. */
    long work();

    /** Makes the string literal at this place in the module evaluate to another value, such as a model value. */
    void replaceString(Place place, TlaValue value);

    /** Makes reports quote the modules in this folder, which have the same layout as the loaded modules of their names. */
    void quoteFrom(Path folder);

    /** The outermost {@link Premise}s of a formula that are not in {@code met}, which {@link State#premises} fills. */
    List<Premise> premisesBesides(String formula, Set<Place> met);

    /** Whether Spec is {@code Init /\ [][Next]_v}, so that any steps of Next from Init are a behavior of it. */
    boolean isSpecOfInitAndNext();

    /** The actions of Next, one for each disjunct. */
    List<String> actions();

    /**
     * Makes quantifiers over Nat range over the finite set {@code numbers} instead, so that TLC can evaluate them. This
     * is done only where it weakens each of these formulas, so a formula that is then false is false over Nat too.
     */
    void boundQuantifiers(List<String> formulas, String numbers);

    /**
     * Loads a module.
     *
     * @param init the name of its initial predicate. TLC loads no module without this and the next-state relation
     *     {@code next}
     * @param constants the names of its constants
     * @throws IOException if TLC cannot load it
     */
    static Evaluator of(Path folder, String module, String init, String next, List<String> constants)
            throws IOException {
        return (Evaluator) new Loader().load(TlcEvaluator.class.getName(), folder, module, init, next, constants);
    }

    /** A class loader with private copies of TLC's classes and the packages that use them, to isolate TLC's globals. */
    final class Loader extends ClassLoader {
        private static final List<String> USE_TLC = List.of(
                "tlc2.",
                "tla2sany.",
                "util.",
                "pcal.",
                "dev.checkedraft.spec.evaluation.",
                "dev.checkedraft.spec.syntax.");

        /** The types that the loaded code exchanges with its caller. They come from the parent loader, not copies. */
        private final Set<String> shared = Stream.of(
                        Evaluator.class, State.class, Step.class, Premise.class, FailingPart.class, AssumedValues.class)
                .map(Class::getName)
                .collect(Collectors.toCollection(HashSet::new));

        private final List<String> packages;

        /**
         * @param packages further packages to copy, with their subpackages; each name ends with a dot
         */
        public Loader(String... packages) {
            super(Evaluator.class.getClassLoader());
            this.packages = List.of(packages);
        }

        /** Shares another type of this package with the caller, together with its nested types. */
        Loader sharing(Class<?> type) {
            shared.add(type.getName());
            return this;
        }

        /** Creates an instance of the named class for a module. TLC's state is global, so call this once per loader. */
        public Object load(String type, Path folder, String module, String init, String next, List<String> constants)
                throws IOException {
            Path config = Files.createTempFile("checked-raft-", ".cfg");
            try {
                // The constants get placeholders here, because each State sets its own values for them.
                Files.writeString(
                        config,
                        constants.stream()
                                .map(name -> "CONSTANT " + name + " = " + name + "\n")
                                .collect(Collectors.joining("", "INIT " + init + "\nNEXT " + next + "\n", "")));
                return loadClass(type)
                        .getConstructor(Path.class, String.class, Path.class)
                        .newInstance(folder, module, config);
            } catch (InvocationTargetException e) {
                throw new IOException("TLC cannot load " + module + ".tla: " + e.getCause(), e);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("TLC's evaluator is missing", e);
            } finally {
                Files.delete(config);
            }
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            boolean isCopied = packages.stream().anyMatch(name::startsWith)
                    || (USE_TLC.stream().anyMatch(name::startsWith) && !shared.contains(name.split("\\$", 2)[0]));
            // A copy of Cleanup would add a shutdown hook, which would keep this loader from being garbage collected.
            if (!isCopied || name.equals(Cleanup.class.getName())) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] bytes = Configurations.patch(name, in.readAllBytes());
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
