package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.code.CodePlan.Call;
import dev.checkedraft.spec.proof.code.Value.Keyed;
import dev.checkedraft.spec.proof.code.Value.Lambda;
import dev.checkedraft.spec.proof.code.Value.Members;
import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.code.Value.Ref;
import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.proof.translation.Translation;
import dev.checkedraft.spec.proof.translation.Translation.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;

/**
 * Modular proofs for the methods of {@code Voters}. Each method is proved once, for all arguments, against its contract
 * in RaftCode.tla, and the contract then replaces its calls. An argument may be a {@code Voters}, a server, a set of
 * servers, or a function from servers to numbers.
 */
record Contracts(Executor executor, Bridge bridge, List<Call> contracts) implements Executor.Shortcut {
    /** Executes a method on arbitrary arguments, and demands that its result satisfies the contract. */
    void prove(Call contract, ExecutableElement method) {
        List<Value> arguments =
                Source.argumentTypes(method).stream().map(this::any).toList();
        List<Translation> described = arguments.stream().map(this::toTla).toList();
        arguments.forEach(one -> machine().assume(isConfig(one)));
        withFields(contract, method, described, arguments, 0);
    }

    /**
     * Expands each {@code Voters} argument from index {@code next} on into its fields, and then executes the method.
     * Each shape of a {@code Voters} value is executed separately, so that loops over its voter lists can be unrolled.
     */
    private Value withFields(
            Call contract, ExecutableElement method, List<Translation> described, List<Value> arguments, int next) {
        if (next < arguments.size()) {
            return machine().opened(arguments.get(next), one -> {
                List<Value> opened = new ArrayList<>(arguments);
                opened.set(next, one);
                return withFields(contract, method, described, opened, next + 1);
            });
        }
        Value result = machine()
                .purely(
                        "a method of Voters",
                        () -> executor.call(arguments.get(0), method, arguments.subList(1, arguments.size())));
        Kind kind = resultKind(method);
        Scalar returned = new Scalar(machine().term(result, kind.sort()), kind);
        List<Translation> all = Lists.join(described, List.of(returned));
        bridge.spec().demand(machine(), contract.name() + "Contract", Moment.BEFORE, all);
        return Value.NEVER;
    }

    @Override
    public Optional<Value> call(Value object, ExecutableElement method, List<Value> parameters) {
        List<Value> arguments = Lists.join(List.of(object), parameters);
        boolean fits = object instanceof Keyed && arguments.stream().allMatch(this::isDescribable);
        return contracts.stream()
                .filter(contract -> fits && contract.method().equals(Source.name(method)))
                .findFirst()
                .map(contract -> {
                    arguments.forEach(
                            one -> machine().check(isConfig(one), "the Voters value is a valid configuration"));
                    List<Translation> described =
                            new ArrayList<>(arguments.stream().map(this::toTla).toList());
                    Kind kind = resultKind(method);
                    Term result = machine().fresh(contract.name(), kind.sort());
                    described.add(new Scalar(result, kind));
                    machine().assume(bridge.spec().formula(contract.name() + "Contract", described));
                    return new Prim(result);
                });
    }

    private SymbolicMachine machine() {
        return executor.machine;
    }

    private static Kind resultKind(ExecutableElement method) {
        return method.getReturnType().getKind() == TypeKind.BOOLEAN ? Kinds.BOOL : Kinds.INT;
    }

    private Term isConfig(Value argument) {
        return argument instanceof Keyed ? bridge.spec().formula("IsConfig", List.of(toTla(argument))) : Term.TRUE;
    }

    private Translation.Set allServers() {
        return (Translation.Set) bridge.spec().value("Anyone");
    }

    /** A symbolic value that stands for an arbitrary argument of this type. */
    private Value any(TypeMirror type) {
        SymbolicMachine machine = machine();
        Values values = machine.values;
        return switch (type.toString()) {
            case "java.lang.String" -> new Prim(machine.fresh("server", Kinds.SERVER.sort()));
            case "java.util.Collection<java.lang.String>" ->
                new Ref(machine.allocate(new Members(s -> values.symbols.declared("any.set", List.of(s), Term.BOOL))));
            case "java.util.function.ToLongFunction<java.lang.String>" ->
                new Lambda(arguments -> {
                    Term server = Sequences.server(arguments.get(0));
                    machine.check(allServers().has(new Scalar(server, Kinds.SERVER)), "the argument is a server");
                    Term number = values.symbols.declared("any.function", List.of(server), Term.INT);
                    machine.assume(Arithmetic.fits(number, 64));
                    return new Prim(number);
                });
            default -> {
                Scalar key = new Scalar(machine.fresh("config", Kinds.VALUE.sort()), Kinds.VALUE);
                yield bridge.toJava(new Translation.Rec(Map.of("key", key)), type);
            }
        };
    }

    private boolean isDescribable(Value argument) {
        return argument instanceof Keyed
                || argument instanceof Lambda
                || machine().content(argument) instanceof Members
                || (argument instanceof Prim name && name.term().sort().equals(Kinds.SERVER.sort()));
    }

    private Translation toTla(Value argument) {
        SymbolicMachine machine = machine();
        if (argument instanceof Keyed keyed) {
            return new Scalar(keyed.key(), Kinds.VALUE);
        } else if (machine.content(argument) instanceof Members set) {
            return machine.values.set(set.has());
        } else if (argument instanceof Lambda lambda) {
            Term.Variable server = machine.values.symbols.variable("server", Kinds.SERVER);
            Value number = machine.forAll(
                    allServers().has(new Scalar(server, Kinds.SERVER)),
                    () -> new Prim(machine.term(lambda.body().apply(List.of(new Prim(server))), Term.INT)));
            Term term = machine.term(number, Term.INT);
            return new Translation.Mapping(
                    allServers(),
                    one -> new Scalar(Term.substitute(term, Map.of(server, ((Scalar) one).term())), Kinds.INT),
                    true);
        }
        return new Scalar(Sequences.server(argument), Kinds.SERVER);
    }
}
