package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Value.NEVER;
import static dev.checkedraft.spec.proof.code.Value.UNKNOWN;

import dev.checkedraft.spec.proof.code.CodePlan.Call;
import dev.checkedraft.spec.proof.code.Value.Either;
import dev.checkedraft.spec.proof.code.Value.ReadOnly;
import dev.checkedraft.spec.proof.code.Value.Rec;
import dev.checkedraft.spec.proof.code.Value.Ref;
import dev.checkedraft.spec.proof.code.Value.Seq;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Conjunct;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.proof.translation.Translation;
import dev.checkedraft.spec.proof.translation.Translation.Mapping;
import dev.checkedraft.spec.proof.translation.Translation.Scalar;
import dev.checkedraft.spec.proof.translation.Translator;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;

/** Executes one call on the objects that RaftCode.tla describes, and demands what the head of that module says. */
final class CallProof {
    private static final Set<String> REFUSALS = Set.of(
            "dev.checkedraft.core.InvalidInputException",
            "java.lang.IllegalArgumentException",
            "java.lang.IndexOutOfBoundsException");

    private final Executor executor;
    private final Source source;
    private final Machine machine;
    private final Bridge bridge;
    private final CodeSpec spec;
    private final CodePlan plan;
    private final Coverage coverage;
    private final TypeMirror nodes;

    /** What went into a call and what came out of it, each as a {@link Heap#copy}. */
    record Run(Value before, List<Value> arguments, Value after, Value result) {}

    CallProof(Executor executor, Bridge bridge, CodePlan plan, Coverage coverage) {
        this.executor = executor;
        this.source = executor.source;
        this.machine = executor.machine;
        this.bridge = bridge;
        this.spec = bridge.spec();
        this.plan = plan;
        this.coverage = coverage;
        this.nodes = coverage.method("RaftNode.tick()").getEnclosingElement().asType();
    }

    Run run(Call call) {
        ExecutableElement method = coverage.method(call.method());
        boolean isConstructor = method.getKind() == ElementKind.CONSTRUCTOR;
        boolean hasReceiver = !isConstructor && !Source.isStatic(method);
        TypeMirror owner = method.getEnclosingElement().asType();
        List<TypeMirror> types = new ArrayList<>(hasReceiver ? List.of(owner) : List.of());
        method.getParameters().forEach(parameter -> types.add(parameter.asType()));

        Value node = bridge.toJava(spec.value("Node"), nodes);
        Value before = new Heap(machine).copy(node, "node");
        List<Value> arguments = arguments(call, types, node);
        machine.onThrow = exception -> {
            machine.check(Term.bool(REFUSALS.contains(exception)), "no " + exception);
            machine.check(Term.not(spec.optional(call.name() + "Accepted")), "no valid input is refused");
            demandSame(new Heap(machine).copy(node, "node"), before, Term.TRUE, "a call that throws keeps node");
        };
        Value returned = executor.call(
                hasReceiver ? arguments.get(0) : UNKNOWN,
                method,
                arguments.subList(hasReceiver ? 1 : 0, arguments.size()));
        machine.onThrow = null;

        machine.place = call.method();
        TypeMirror resultType = isConstructor ? owner : method.getReturnType();
        boolean isRestart = !arguments.contains(node) && source.types.isSameType(resultType, nodes);
        Heap heap = new Heap(machine);
        Value after = heap.copy(isRestart ? returned : node, "node");
        // A getter may return a view of the log, since nothing can be changed through it.
        Value result = isRestart
                ? after
                : heap.copy(returned instanceof ReadOnly ? executor.library.elements(returned) : returned, "result");
        demandOutcome(call.name(), before, after, result, resultType);
        return new Run(before, arguments, after, result);
    }

    private void demandOutcome(String call, Value before, Value after, Value result, TypeMirror type) {
        if (spec.tree().knows(call + "Step")) {
            demandStep(call, after, described(result, type));
            return;
        }
        demandSame(after, before, Term.TRUE, "the call keeps node");
        if (spec.tree().knows(call + "Result")) {
            Value expected = new Heap(machine).copy(bridge.toJava(spec.value(call + "Result"), type), "result");
            demandSame(result, expected, Term.TRUE, call + "Result describes result");
        } else {
            spec.demand(machine, call + "Returns", List.of(described(result, type)));
        }
    }

    private void demandSame(Value actual, Value expected, Term condition, String what) {
        machine.values.same(
                actual, expected, "", (path, part) -> machine.demand(Term.implies(condition, part), what + path));
    }

    // ---------------------------------------------------------------------------------------------------- arguments

    private List<Value> arguments(Call call, List<TypeMirror> types, Value node) {
        String operator = call.name() + "Arguments";
        Iterator<Translation> given = spec.tree().knows(operator)
                ? ((Translation.Tuple) spec.value(operator)).parts().iterator()
                : List.<Translation>of().iterator();
        Term isWellFormed = spec.optional(call.name() + "WellFormed");
        Term isValid = Term.and(isWellFormed, spec.optional(call.name() + "Ordered"));
        machine.onThrow = exception -> machine.check(Term.not(isValid), "no well-formed argument is refused");
        List<Value> arguments = new ArrayList<>();
        for (TypeMirror type : types) {
            arguments.add(source.types.isSameType(type, nodes) ? node : bridge.toJava(given.next(), type));
            construct(arguments.get(arguments.size() - 1));
        }
        machine.demand(isWellFormed, "each ill-formed argument is refused");
        machine.assume(isWellFormed);
        return arguments;
    }

    /** Runs the constructors of the records in an argument. Each must keep what it gets, and copy the lists. */
    private Value construct(Value value) {
        if (value instanceof Either either) {
            machine.choose(either.condition(), () -> construct(either.yes()), () -> construct(either.no()));
        } else if (value instanceof Seq list) {
            Term any = machine.fresh("position", Term.INT);
            machine.under(Arithmetic.between(Arithmetic.ONE, any, list.size()), () -> construct(list.at(any)));
        } else if (value instanceof Rec rec) {
            rec.fields().values().forEach(this::construct);
            ExecutableElement canonical = ElementFilter.constructorsIn(
                            rec.type().getEnclosedElements())
                    .stream()
                    .filter(one -> one.getParameters().stream()
                            .map(part -> Source.simpleName(part.asType()))
                            .toList()
                            .equals(Source.fields(rec.type()).stream()
                                    .map(part -> Source.simpleName(part.asType()))
                                    .toList()))
                    .findFirst()
                    .orElseThrow();
            if (!plan.assumed().containsKey(Source.name(canonical))) {
                List<Value> given = rec.fields().values().stream()
                        .map(field -> field instanceof Seq ? new Ref(machine.allocate(field)) : field)
                        .toList();
                Value constructed = machine.purely("a constructor", () -> executor.call(UNKNOWN, canonical, given));
                machine.place = Source.name(canonical);
                demandSame(constructed, rec, Term.TRUE, "the constructor keeps its argument");
            }
        }
        return NEVER;
    }

    // -------------------------------------------------------------------------------------------------------- steps

    /** A result in TLA+, with what its observers return. */
    private Translation described(Value result, TypeMirror type) {
        Translation plain = bridge.toTla(result, type, "", Set.of());
        for (String name : plan.observers()) {
            ExecutableElement observer = coverage.method(name);
            if (source.types.isSameType(observer.getEnclosingElement().asType(), type)) {
                Map<String, Translation> fields = new LinkedHashMap<>(((Translation.Rec) plain).fields());
                Value observed = executor.call(result, observer, List.of());
                fields.put(
                        observer.getSimpleName().toString(),
                        bridge.toTla(observed, observer.getReturnType(), "", Set.of()));
                plain = new Translation.Rec(fields);
            }
        }
        return plain;
    }

    private void demandStep(String call, Value after, Translation result) {
        Translator tla = spec.tla();
        List<Translation> node = List.of(bridge.toTla(after, nodes, "", Set.of()));
        Map<String, Translation> read = ((Translation.Rec) spec.value("After", Moment.BEFORE, node)).fields();
        // The next state is only a witness: whatever it is, the step is demanded of it in full.
        List<Conjunct> step = spec.conjuncts(call + "Step", List.of(result));
        Map<String, Translation> next = new LinkedHashMap<>(read);
        for (String variable : spec.tree().variables()) {
            next.computeIfAbsent(variable, name -> given(name, step));
        }
        next.forEach((variable, value) -> tla.variable(Moment.AFTER, variable, value));

        if (spec.tree().knows(call + "Lemma")) {
            spec.demand(machine, call + "Lemma", node);
            machine.forgotten = machine.facts.size();
            machine.assume(spec.formula(call + "Lemma", node));
        }
        if (spec.tree().knows(call + "Hints")) {
            for (Translation hint : ((Translation.Tuple) spec.value(call + "Hints", Moment.BEFORE, node)).parts()) {
                Term term = ((Scalar) hint).term();
                machine.assume(Term.equal(machine.fresh("hint", term.sort()), term));
            }
        }
        spec.demand(machine, call + "Step", List.of(result));
        Term isGenuine = spec.optional(call + "Genuine");
        machine.place = "RaftCode.tla";
        Value expected =
                new Heap(machine).copy(bridge.toJava(spec.value("Node", Moment.AFTER, List.of()), nodes), "node");
        demandSame(after, expected, isGenuine, "after the step, Node describes node");
        machine.under(isGenuine, () -> {
            spec.demandAfter(machine, "Kept");
            return NEVER;
        });
    }

    /** The value that the equations of a step give to a variable; if none applies, the one that it had. */
    private Translation given(String variable, List<Conjunct> step) {
        Translator tla = spec.tla();
        Translation value = tla.before(variable);
        for (Conjunct part : step) {
            Translation assigned = part.valueOf(variable, tla);
            value = assigned == null
                    ? value
                    : tla.values.ite(machine.values.named(part.condition().get()), assigned, value);
        }
        if (value instanceof Mapping function) {
            // With a name, it can be part of a trigger.
            return new Mapping(
                    function.domain(),
                    key -> function.at().apply(key) instanceof Scalar scalar
                            ? new Scalar(machine.values.named(scalar.term()), scalar.kind())
                            : function.at().apply(key),
                    true);
        }
        return value;
    }
}
