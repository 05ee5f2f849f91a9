package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.RepeatableContext;
import dev.checkedraft.spec.proof.code.Execution.Ending;
import dev.checkedraft.spec.proof.code.JavaGrammar.Program;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Cell;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Check;
import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.code.Value.Rec;
import dev.checkedraft.spec.proof.code.Value.Seq;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Query;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Theory;
import dev.checkedraft.spec.proof.translation.Translator;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.ElementFilter;

/** Random methods in one class. Each is executed once on symbols, and then called on the JVM with random arguments. */
final class GeneratedPrograms {
    /** What became of a call. */
    enum Verdict {
        /** The executor does not accept the method. */
        REFUSED,
        /** It is proved to end as on the JVM. */
        EXACT,
        /** The JVM throws an exception of its own, and the executor demands that it does not. */
        CAUGHT,
        /** Nothing is proved: a number overflows or is unknown, or a loop has no invariant. */
        OPEN,
        /** It is proved not to end as on the JVM. */
        WRONG
    }

    record Judged(Verdict verdict, Program program, String call) {
        @Override
        public String toString() {
            return verdict + ": " + call + " of " + program.text();
        }
    }

    static final int EFFORT = 100_000;

    private static final int CALLS = 4;
    private static final List<String> SERVERS = List.of("s1", "s2", "s3");
    private static final Theory THEORY = Theory.of(List.of("Server", Term.INT), SERVERS.size());
    private static final long[] EDGES = {
        Integer.MAX_VALUE, Integer.MIN_VALUE, 1L << 30, 1L << 32, Long.MAX_VALUE, Long.MIN_VALUE
    };

    private final long seed;
    private final List<Program> programs;
    private final Source source;
    private final Class<?> compiled;

    /** Makes the methods, and compiles them in a directory, unless they are there already. */
    GeneratedPrograms(long seed, int count, Path directory) throws IOException, ReflectiveOperationException {
        this(seed, programs(seed, count), directory);
    }

    /** The same with given methods. The seed chooses their arguments. */
    GeneratedPrograms(long seed, List<Program> programs, Path directory)
            throws IOException, ReflectiveOperationException {
        this.seed = seed;
        this.programs = programs;
        if (!Files.exists(directory.resolve("Programs.class"))) {
            StringBuilder text =
                    new StringBuilder(Files.readString(JavaGrammar.RESOURCES.resolve("Programs.java.txt")));
            text.setLength(text.lastIndexOf("}"));
            for (int k = 0; k < programs.size(); k++) {
                text.append("static Result p" + k + programs.get(k).text() + "\n");
            }
            Files.writeString(Files.createDirectories(directory).resolve("Programs.java"), text + "}\n");
            Javac.compile(directory, directory);
        }
        source = Source.read(directory);
        Refusal.throwFor(new Subset(source).refusals());
        compiled = new URLClassLoader(new URL[] {directory.toUri().toURL()}).loadClass("Programs");
    }

    static List<Program> programs(long seed, int count) throws IOException {
        return Stream.generate(new JavaGrammar(new Random(seed))::program)
                .limit(count)
                .toList();
    }

    /** Compares all calls. */
    List<Judged> judge() throws ReflectiveOperationException {
        List<Judged> all = new ArrayList<>();
        try (RepeatableContext context = new RepeatableContext()) {
            for (int k = 0; k < programs.size(); k++) {
                all.addAll(judge(k, true, query -> Execution.isRefuted(query, EFFORT, context)));
            }
        }
        return all;
    }

    /** Compares the calls of a method. It is faster if it need not tell {@code EXACT} from {@code OPEN}. */
    List<Judged> judge(int number, boolean tellsExact, Predicate<String> isRefuted)
            throws ReflectiveOperationException {
        Program program = programs.get(number);
        SymbolicMachine machine =
                new SymbolicMachine(new Values(new Translator(new Kinds(Map.of()), Map.of(), Set.of())));
        Executor executor = new Executor(source, machine);
        List<Value> symbols = symbols(executor);
        Map<Cell, Value> before = new HashMap<>(machine.store);
        ExecutableElement method = ElementFilter.methodsIn(type("Programs").getEnclosedElements()).stream()
                .filter(one -> one.getSimpleName().contentEquals("p" + number))
                .findFirst()
                .orElseThrow();
        List<Judged> all = new ArrayList<>();
        Random random = new Random(seed + 1000L * number);
        try {
            Execution execution = new Execution(machine, () -> executor.call(Value.UNKNOWN, method, symbols));
            for (int call = 0; call < CALLS; call++) {
                Agreement agreement = new Agreement(machine.values.symbols, SERVERS);
                List<Object> arguments = arguments(random);
                Term input = Term.and(IntStream.range(0, symbols.size())
                        .mapToObj(k -> agreement.of(symbols.get(k), before, arguments.get(k)))
                        .toList());
                Object result = call("p" + number, arguments);
                Predicate<List<Check>> isProved = claims -> {
                    Query query = new Query(machine.values.symbols, THEORY);
                    query.add(input);
                    execution.deny(Lists.join(machine.checks, claims), query);
                    return isRefuted.test(query.text(new Kinds(Map.of())));
                };
                Function<Ending, Term> outcome = end -> Term.and(
                        agreement.of(end.result(), end.store(), result),
                        agreement.of(symbols.get(0), end.store(), arguments.get(0)));
                String exception =
                        result instanceof Throwable ? result.getClass().getName() : Execution.RETURNS;
                Verdict verdict;
                if (isProved.test(execution.endsNever(exception, outcome))) {
                    verdict = Verdict.WRONG;
                } else if (result instanceof Throwable thrown && !isOfThrowStatement(thrown)) {
                    verdict = Verdict.CAUGHT;
                } else {
                    boolean isExact = tellsExact && isProved.test(execution.endsOnly(exception, outcome));
                    verdict = isExact ? Verdict.EXACT : Verdict.OPEN;
                }
                all.add(new Judged(verdict, program, arguments.subList(1, arguments.size()) + " -> " + result));
            }
        } catch (Refusal e) {
            all.add(new Judged(Verdict.REFUSED, program, e.getMessage()));
        } catch (RuntimeException e) {
            throw new IllegalStateException(e + " for " + program.text(), e);
        }
        return all;
    }

    private static boolean isOfThrowStatement(Throwable thrown) {
        return thrown.getClass().getSimpleName().startsWith("Illegal")
                && thrown.getStackTrace()[0].getClassName().startsWith("Programs");
    }

    private TypeElement type(String name) {
        return source.classes.stream()
                .filter(type -> type.getSimpleName().contentEquals(name))
                .findFirst()
                .orElseThrow();
    }

    private List<Value> symbols(Executor executor) {
        SymbolicMachine machine = executor.machine;
        Value box = executor.call(
                Value.UNKNOWN,
                ElementFilter.constructorsIn(type("Box").getEnclosedElements()).get(0),
                List.of(new Prim(Arithmetic.ONE)));
        Term xs = machine.fresh("xs", "Seq.Int");
        Term ys = machine.fresh("ys", "Seq.Int");
        Function<Term, Value> point = k -> {
            Map<String, Value> fields = new TreeMap<>(Map.of(
                    "x", new Prim(Term.apply("at.Int", Term.INT, xs, k)),
                    "y", new Prim(Term.apply("at.Int", Term.INT, ys, k))));
            return new Rec(type("Point"), fields);
        };
        return List.of(
                box,
                new Prim(machine.fresh("a", Term.INT)),
                new Prim(machine.fresh("b", Term.INT)),
                new Prim(machine.fresh("p", Term.BOOL)),
                new Prim(machine.fresh("n", Term.INT)),
                new Prim(machine.fresh("x", "Server")),
                new Prim(machine.fresh("y", "Server")),
                Sequences.list(machine.fresh("names", "Seq.Server")),
                new Seq(Term.apply("len.Int", Term.INT, xs), point));
    }

    private List<Object> arguments(Random random) throws ReflectiveOperationException {
        List<String> names = new ArrayList<>(SERVERS);
        Collections.shuffle(names, random);
        if (random.nextInt(4) == 0) {
            names.set(2, names.get(0));
        }
        List<Object> points = new ArrayList<>();
        for (int k = random.nextInt(4); k > 0; k--) {
            points.add(create("Point", List.of(int.class, long.class), random.nextInt(4), number(random)));
        }
        return List.of(
                create("Box", List.of(int.class), 1),
                (int) number(random),
                number(random),
                random.nextBoolean(),
                random.nextInt(4),
                SERVERS.get(random.nextInt(3)),
                SERVERS.get(random.nextInt(2)),
                List.copyOf(names.subList(0, Math.min(3, random.nextInt(5)))),
                List.copyOf(points));
    }

    private static long number(Random random) {
        return random.nextInt(5) == 0 ? EDGES[random.nextInt(EDGES.length)] : random.nextInt(8) - 3;
    }

    private Object create(String name, List<Class<?>> types, Object... arguments) throws ReflectiveOperationException {
        Constructor<?> constructor = compiled.getClassLoader()
                .loadClass("Programs$" + name)
                .getDeclaredConstructor(types.toArray(Class<?>[]::new));
        constructor.setAccessible(true);
        return constructor.newInstance(arguments);
    }

    /** What a method returns or throws. */
    private Object call(String name, List<Object> arguments) throws IllegalAccessException {
        Method method = Stream.of(compiled.getDeclaredMethods())
                .filter(one -> one.getName().equals(name))
                .findFirst()
                .orElseThrow();
        method.setAccessible(true);
        try {
            return method.invoke(null, arguments.toArray());
        } catch (InvocationTargetException e) {
            return e.getCause();
        }
    }
}
