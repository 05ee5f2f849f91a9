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
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.type.TypeMirror;

/**
 * Symbolically executes one public call of the core on the objects that RaftCode.tla describes, and generates the
 * checks that the header of that module lists: when the call may throw, what it returns, and which spec step it takes.
 */
final class CallProof {
    private static final Set<String> REFUSALS = Set.of(
            "dev.checkedraft.core.InvalidInputException",
            "java.lang.IllegalArgumentException",
            "java.lang.IndexOutOfBoundsException");

    private static final String NODE = "node";
    private static final String RESULT = "result";

    private final Executor executor;
    private final Source source;
    private final SymbolicMachine machine;
    private final Bridge bridge;
    private final CodeSpec spec;
    private final CodePlan plan;
    private final Coverage coverage;
    private final TypeMirror nodes;
    private final Mentions mentions = new Mentions();

    /** The call's result type, for naming the result's fields in a report. It is set once the call has returned. */
    private TypeMirror resultType;

    CallProof(Executor executor, Bridge bridge, CodePlan plan, Coverage coverage) {
        this.executor = executor;
        this.source = executor.source;
        this.machine = executor.machine;
        this.bridge = bridge;
        this.spec = bridge.spec();
        this.plan = plan;
        this.coverage = coverage;
        this.nodes = coverage.method("RaftNode.tick()").getEnclosingElement().asType();
        this.resultType = nodes;
    }

    void run(Call call) {
        ExecutableElement method = coverage.method(call.method());
        Value node = node();
        Value before = new Heap(machine::read).copy(node, "node");
        List<Value> arguments = arguments(call, node);
        constructAll(call, arguments);
        machine.onThrow = exception -> {
            machine.check(Term.bool(REFUSALS.contains(exception)), "no " + exception);
            machine.check(Term.not(spec.optional(call.name() + "Accepted")), "no valid input is rejected");
            demandSame(
                    new Heap(machine::read).copy(node, "node"),
                    before,
                    Term.TRUE,
                    "a call that throws preserves",
                    NODE);
        };
        Value returned = execute(method, arguments);
        machine.onThrow = null;

        machine.place = call.method();
        boolean isConstructor = method.getKind() == ElementKind.CONSTRUCTOR;
        resultType = isConstructor ? method.getEnclosingElement().asType() : method.getReturnType();
        boolean isRestart = !arguments.contains(node) && source.types.isSameType(resultType, nodes);
        Heap heap = new Heap(machine::read);
        Value after = heap.copy(isRestart ? returned : node, "node");
        // A getter may return a view of the log, since nothing can be changed through it.
        Value result = isRestart
                ? after
                : heap.copy(returned instanceof ReadOnly ? executor.library.elements(returned) : returned, "result");
        demandOutcome(call.name(), before, after, result, resultType);
    }

    /** Symbolically executes a method. If the method has a receiver, the receiver is the first of {@code arguments}. */
    Value execute(ExecutableElement method, List<Value> arguments) {
        return Source.hasReceiver(method)
                ? executor.call(arguments.get(0), method, arguments.subList(1, arguments.size()))
                : executor.call(UNKNOWN, method, arguments);
    }

    private void demandOutcome(String call, Value before, Value after, Value result, TypeMirror type) {
        boolean isStep = spec.tree().knows(call + "Step");
        boolean hasResult = spec.tree().knows(call + "Result");
        if (isStep) {
            demandStep(call, after, described(result, type));
        } else {
            demandSame(after, before, Term.TRUE, "the call preserves", NODE);
        }
        if (hasResult) {
            Value expected = new Heap(machine::read).copy(bridge.toJava(spec.value(call + "Result"), type), "result");
            demandSame(result, expected, Term.TRUE, call + "Result describes", RESULT);
        }
        if (spec.tree().knows(call + "Returns") || !(isStep || hasResult)) {
            demand(call + "Returns", Moment.BEFORE, List.of(described(result, type)));
        }
    }

    /**
     * Demands that a value equals the expected value, field by field, whenever {@code condition} holds.
     *
     * @param name the root of the field paths in a report: {@link #NODE}, {@link #RESULT}, or "" for any other value
     */
    private void demandSame(Value actual, Value expected, Term condition, String what, String name) {
        machine.values.same(actual, expected, name, (path, part) -> {
            List<String> details = name.isEmpty() ? List.of() : List.of(writers(path));
            machine.demand(Term.implies(condition, part), what + (name.isEmpty() ? "" : " ") + path, details);
        });
    }

    private void demand(String operator, Moment moment, List<Translation> arguments) {
        spec.demand(
                machine,
                operator,
                moment,
                arguments,
                plan.whole(),
                part -> mentions.in(part.node(), part.env()).stream()
                        .map(this::writers)
                        .distinct()
                        .toList());
    }

    private String writers(String path) {
        return executor.origins.writers(path.startsWith(NODE) ? nodes : resultType, path);
    }

    // ---------------------------------------------------------------------------------------------------- arguments

    Value node() {
        return bridge.toJava(spec.value("Node"), nodes);
    }

    /** The symbolic receiver, if the method has one, followed by the call's symbolic arguments. */
    List<Value> arguments(Call call, Value node) {
        String operator = call.name() + "Arguments";
        Iterator<Translation> given = spec.tree().knows(operator)
                ? ((Translation.Tuple) spec.value(operator)).parts().iterator()
                : List.<Translation>of().iterator();
        return Source.argumentTypes(coverage.method(call.method())).stream()
                .map(type -> source.types.isSameType(type, nodes) ? node : bridge.toJava(given.next(), type))
                .toList();
    }

    private void constructAll(Call call, List<Value> arguments) {
        Term isWellFormed = spec.optional(call.name() + "WellFormed");
        Term isValid = Term.and(isWellFormed, spec.optional(call.name() + "Ordered"));
        machine.onThrow = exception -> machine.check(Term.not(isValid), "no well-formed argument is rejected");
        arguments.forEach(this::construct);
        machine.demand(isWellFormed, "each ill-formed argument is rejected");
        machine.assume(isWellFormed);
    }

    /**
     * Runs the canonical constructor of each record in an argument, unless the plan assumes that constructor. Each
     * constructor must store the values that it is given, and must copy its lists.
     */
    private Value construct(Value value) {
        if (value instanceof Either either) {
            machine.choose(either.condition(), () -> construct(either.yes()), () -> construct(either.no()));
        } else if (value instanceof Seq list) {
            Term any = machine.fresh("position", Term.INT);
            machine.under(Arithmetic.between(Arithmetic.ONE, any, list.size()), () -> construct(list.at(any)));
        } else if (value instanceof Rec rec) {
            rec.fields().values().forEach(this::construct);
            String parts = Source.typeNames(Source.fields(rec.type()));
            ExecutableElement canonical = coverage.method(Source.name(rec.type()) + ".<init>" + parts);
            if (!plan.assumed().containsKey(Source.name(canonical))) {
                List<Value> given = rec.fields().values().stream()
                        .map(field -> field instanceof Seq ? new Ref(machine.allocate(field)) : field)
                        .toList();
                machine.place = Source.name(canonical);
                Value constructed = machine.purely("a constructor", () -> executor.call(UNKNOWN, canonical, given));
                demandSame(constructed, rec, Term.TRUE, "the constructor preserves its argument", "");
            }
        }
        return NEVER;
    }

    // -------------------------------------------------------------------------------------------------------- steps

    /** Converts a call's result to TLA+, with an extra field for each of the plan's observer methods on its type. */
    private Translation described(Value result, TypeMirror type) {
        Translation plain = bridge.toTla(result, type);
        for (String name : plan.observers()) {
            ExecutableElement observer = coverage.method(name);
            if (source.types.isSameType(observer.getEnclosingElement().asType(), type)) {
                Map<String, Translation> fields = new LinkedHashMap<>(((Translation.Rec) plain).fields());
                Value observed = executor.call(result, observer, List.of());
                fields.put(observer.getSimpleName().toString(), bridge.toTla(observed, observer.getReturnType()));
                plain = new Translation.Rec(fields);
            }
        }
        mentions.name(plain, RESULT);
        return plain;
    }

    private void demandStep(String call, Value after, Translation result) {
        Translator tla = spec.tla();
        List<Translation> node = List.of(bridge.toTla(after, nodes));
        mentions.name(node.get(0), NODE);
        mentions.readBy(new Mentions.Expression(
                spec.tree().definition("After").getBody(), spec.environment("After", Moment.BEFORE, node)));
        Map<String, Translation> read = ((Translation.Rec) spec.value("After", Moment.BEFORE, node)).fields();
        // The next state is only a witness. Any choice is sound, because the whole step is then proved for that state.
        List<Conjunct> step = spec.conjuncts(call + "Step", Moment.BEFORE, List.of(result));
        Map<String, Translation> next = new LinkedHashMap<>(read);
        for (String variable : spec.tree().variables()) {
            next.computeIfAbsent(variable, name -> given(name, step));
        }
        next.forEach((variable, value) -> tla.setVariable(Moment.AFTER, variable, value));

        if (spec.tree().knows(call + "Lemma")) {
            demand(call + "Lemma", Moment.BEFORE, node);
            machine.forgotten = machine.facts.size();
            machine.assume(spec.formula(call + "Lemma", node));
        }
        if (spec.tree().knows(call + "Hints")) {
            for (Translation hint : ((Translation.Tuple) spec.value(call + "Hints", Moment.BEFORE, node)).parts()) {
                Term term = ((Scalar) hint).term();
                machine.assume(Term.equal(machine.fresh("hint", term.sort()), term));
            }
        }
        demand(call + "Step", Moment.BEFORE, List.of(result));
        Term isGenuine = spec.optional(call + "Genuine");
        machine.place = "RaftCode.tla";
        Value expected =
                new Heap(machine::read).copy(bridge.toJava(spec.value("Node", Moment.AFTER, List.of()), nodes), "node");
        demandSame(after, expected, isGenuine, "after the step, Node describes", NODE);
        machine.under(isGenuine, () -> {
            demand("Kept", Moment.AFTER, List.of());
            demand("OthersStay", Moment.BEFORE, List.of());
            return NEVER;
        });
    }

    /** The next value that a step's equations assign to a variable; its current value if no equation applies. */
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
            // Name each value of the function, so that triggers can match it.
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
