package dev.checkedraft.spec.proof.code;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.RepeatableContext;
import dev.checkedraft.spec.proof.code.CodePlan.Call;
import dev.checkedraft.spec.proof.code.Execution.Ending;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Cell;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Check;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Query;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Translation.Scalar;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.type.TypeKind;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * Compares the formulas of each call of the core with random calls on the JVM, also with those that throw. The solver
 * gets all that the call's proof assumes. So if that excluded a real state, it would prove that the call never ends as it did.
 */
class RealCallsTest {
    private static final int EACH = Integer.getInteger("raft.calls", 12);
    private static final int EFFORT = 1_000_000;
    private static final List<String> SERVERS = List.of("s1", "s2", "s3", "s4");
    private static final List<String> OF_CONTRACTS = List.of("ConfigsAreVoters", "FewServers", "Majorities");

    /** How many calls returned or threw, and whether they are proved to end just so. */
    private final Map<String, Integer> verdicts = new TreeMap<>();

    private final Set<String> neverExact = new TreeSet<>();

    @Property(tries = 1, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    @Tag("code") // minutes of Z3
    void noCallIsProvedToEndOtherwise(@ForAll long seed) throws IOException, ReflectiveOperationException {
        compare(EditedCore.SPEC, name -> true, seed);
        System.out.println(verdicts + ", seed " + seed);
        assertEquals(Set.of(), neverExact, "seed " + seed);
    }

    @Example
    @Tag("code") // the specs are read
    void anAssumptionThatExcludesRealStatesIsNoticed() throws IOException {
        Path directory = Cleanup.temporaryDirectory("spec");
        try {
            Path spec = SpecCopy.of(SpecFiles.in(EditedCore.SPEC), directory).root();
            Path module = spec.resolve("RaftCode.tla");
            Files.writeString(module, Files.readString(module).replace("elapsed >= 0", "elapsed >= 1"));
            AssertionError e = assertThrows(AssertionError.class, () -> compare(spec, "Id"::equals, 1));
            assertTrue(String.valueOf(e.getMessage()).contains("is proved not to give"), e::toString);
        } finally {
            Cleanup.delete(directory);
        }
    }

    private void compare(Path spec, Predicate<String> chosen, long seed)
            throws IOException, ReflectiveOperationException {
        Path directory = Cleanup.temporaryDirectory("calls");
        try (URLClassLoader loader = compiled(directory)) {
            @SuppressWarnings("unchecked") // RandomCalls.java.txt says so
            var samples = (Function<String, List<Object>>) loader.loadClass("dev.checkedraft.core.RandomCalls")
                    .getConstructor(long.class)
                    .newInstance(seed);
            CodeProof proof = CodeProof.read(spec, EditedCore.CORE, 0);
            for (Call call : proof.plan.calls()) {
                if (chosen.test(call.name())) {
                    neverExact.add(call.name());
                    compare(proof, call, samples, loader, "seed " + seed + ": " + call.method());
                }
            }
        } finally {
            Cleanup.delete(directory);
        }
    }

    private static URLClassLoader compiled(Path directory) throws IOException {
        new EditedCore("", EditedCore.Outcome.PROVED, List.of(), List.of()).write(directory);
        Files.copy(JavaGrammar.RESOURCES.resolve("RandomCalls.java.txt"), directory.resolve("RandomCalls.java"));
        Javac.compile(directory, directory);
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
    }

    private void compare(
            CodeProof proof, Call call, Function<String, List<Object>> samples, ClassLoader loader, String where)
            throws ReflectiveOperationException {
        CodeSpec spec = new CodeSpec(proof.spec.tree, proof.spec.state());
        SymbolicMachine machine = new SymbolicMachine(new Values(spec.tla()));
        Executor executor = new Executor(proof.source, machine);
        Bridge bridge = new Bridge(proof.source, machine, spec, executor.origins);
        executor.shortcut = new Contracts(executor, bridge, proof.plan.contracts());
        ExecutableElement method = proof.coverage.method(call.method());
        boolean isVoid =
                method.getKind() == ElementKind.METHOD && method.getReturnType().getKind() == TypeKind.VOID;
        CallProof calls = new CallProof(executor, bridge, proof.plan, proof.coverage);
        Value node = calls.node();
        List<Value> arguments = calls.arguments(call, node);
        List<Value> symbols = Lists.join(List.of(node), arguments);
        Map<Cell, Value> before = new HashMap<>(machine.store);
        Execution execution = new Execution(machine, () -> calls.execute(method, arguments));
        List<String> uses = Lists.join(Lists.join(proof.plan.uses(), call.uses()), OF_CONTRACTS);
        List<Term> given = new ArrayList<>(proof.given(call, uses, spec));
        given.addAll(Query.prepared(spec.optional(call.name() + "WellFormed")));

        try (RepeatableContext context = new RepeatableContext()) {
            for (int count = 0; count < EACH; count++) {
                List<Object> real = samples.apply(call.name());
                Agreement agreement = new Agreement(machine.values.symbols, SERVERS);
                List<Term> input = new ArrayList<>();
                for (int k = 0; k < real.size(); k++) {
                    input.add(agreement.of(symbols.get(k), before, real.get(k)));
                }
                Object result = call(method, real.subList(1, real.size()), loader);
                String exception =
                        result instanceof Throwable ? result.getClass().getName() : Execution.RETURNS;
                Function<Ending, Term> outcome = end -> Term.and(
                        isVoid ? Term.TRUE : agreement.of(end.result(), end.store(), result),
                        agreement.of(symbols.get(0), end.store(), real.get(0)));
                Predicate<List<Check>> isProved = claims -> {
                    Query query = new Query(machine.values.symbols, proof.spec.theory(SERVERS.size()));
                    query.addAll(given, "given");
                    input.forEach(query::add);
                    query.add(agreement.constantsDiffer());
                    // In a call's proof, the check of a contract makes the solver use what is assumed of Voters.
                    for (Term constant : List.copyOf(agreement.constants.values())) {
                        query.hint(spec.formula("IsConfig", List.of(new Scalar(constant, Kinds.VALUE))));
                    }
                    execution.deny(claims, query);
                    return Execution.isRefuted(query.text(proof.spec.kinds), EFFORT, context);
                };
                assertFalse(
                        isProved.test(execution.endsNever(exception, outcome)),
                        () -> where + " of " + real.subList(1, real.size()) + " is proved not to give " + result);
                boolean isExact = isProved.test(execution.endsOnly(exception, outcome));
                verdicts.merge(
                        (exception.isEmpty() ? "returns" : "throws") + (isExact ? " exactly" : ""), 1, Integer::sum);
                if (isExact) {
                    neverExact.remove(call.name());
                }
            }
        }
    }

    /** What a method returns or throws. */
    private static Object call(ExecutableElement declared, List<Object> arguments, ClassLoader loader)
            throws ReflectiveOperationException {
        String nested = declared.getEnclosingElement().toString().replaceAll("([A-Z]\\w*)\\.", "$1\\$");
        Class<?> owner = loader.loadClass(nested);
        Executable found = Stream.<Executable>concat(Stream.of(owner.getMethods()), Stream.of(owner.getConstructors()))
                .filter(one -> declared.getSimpleName().contentEquals(one instanceof Method ? one.getName() : "<init>"))
                .filter(one ->
                        one.getParameterCount() == declared.getParameters().size())
                .findFirst()
                .orElseThrow();
        try {
            if (found instanceof Constructor<?> constructor) {
                return constructor.newInstance(arguments.toArray());
            }
            int first = Modifier.isStatic(found.getModifiers()) ? 0 : 1;
            return ((Method) found)
                    .invoke(
                            arguments.get(0),
                            arguments.subList(first, arguments.size()).toArray());
        } catch (InvocationTargetException e) {
            return e.getCause();
        }
    }
}
