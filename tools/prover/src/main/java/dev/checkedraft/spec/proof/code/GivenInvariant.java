package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Arithmetic.ONE;
import static dev.checkedraft.spec.proof.code.Arithmetic.minus;
import static dev.checkedraft.spec.proof.code.Value.NEVER;
import static dev.checkedraft.spec.proof.code.Value.UNKNOWN;

import dev.checkedraft.spec.proof.code.Loop.Claim;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Cell;
import dev.checkedraft.spec.proof.code.Value.Either;
import dev.checkedraft.spec.proof.code.Value.Keyed;
import dev.checkedraft.spec.proof.code.Value.Members;
import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.code.Value.Rec;
import dev.checkedraft.spec.proof.code.Value.Seq;
import dev.checkedraft.spec.proof.code.Value.Table;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Translation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.lang.model.element.Element;

/**
 * A loop invariant that the plan supplies as a TLA+ formula. The formula may use {@code done}, the number of completed
 * iterations; {@code old}, the variables before the loop; and {@code new}, the variables at the start of the current
 * iteration.
 *
 * <p>A formula constrains numbers and strings, but the symbolic executor also needs the <em>shape</em> of each value
 * that the loop changes, such as "a list of AppendEntries". Trial runs of the loop body find the shapes. The invariant
 * then says that each changed cell has its shape, filled with values that satisfy the formula. {@link Loop} proves all
 * of this, so neither the formula nor the shapes are trusted.
 */
final class GivenInvariant implements Loop.Invariant {
    /**
     * The number of trial runs that look for changed cells. One is not enough for a body such as
     * {@code if (seen) count++; seen = true;}. The first trial starts with {@code seen} false, and finds only that
     * {@code seen} changes. The second treats {@code seen} as arbitrary, and finds that {@code count} changes.
     */
    private static final int TRIALS = 3;

    private final Loop loop;
    private final SymbolicMachine machine;
    private final Bridge bridge;
    private final String operator;
    private final String formula;
    /** The store on entry to the loop. */
    private final Map<Cell, Value> entry;

    /** For each cell that the loop changes, a value that covers the cell's shapes before and after an iteration. */
    private final Map<Cell, Value> shapes = new LinkedHashMap<>();

    /**
     * Identifies one part of a changed value, such as the term of a list's k-th entry, by the uninterpreted function
     * that stands for it. The function's arguments are iteration numbers, followed by list indexes and map keys.
     */
    private record Part(String name, List<Term> arguments) {
        Part field(String field) {
            return new Part(name + "." + field, arguments);
        }

        Part at(Term index) {
            return new Part(name + ".at", Lists.join(arguments, List.of(index)));
        }
    }

    private GivenInvariant(Loop loop, Bridge bridge, String operator, String formula) {
        this.loop = loop;
        this.machine = loop.machine;
        this.bridge = bridge;
        this.operator = operator;
        this.formula = formula;
        this.entry = new LinkedHashMap<>(machine.store);
    }

    /**
     * Creates the invariant for a loop that is about to start.
     *
     * @param operator the generated TLA+ operator whose body is {@code formula}
     */
    static GivenInvariant of(Loop loop, Bridge bridge, String operator, String formula) {
        GivenInvariant invariant = new GivenInvariant(loop, bridge, operator, formula);
        for (int trial = 0; trial < TRIALS; trial++) {
            invariant.findShapes();
        }
        return invariant;
    }

    /** Runs the loop body once as a trial, and records the shape of each cell that the body changes. */
    @SuppressWarnings("ReferenceEquality") // a cell that was not written has the same content
    private void findShapes() {
        Term iteration = machine.values.symbols.variable("round", Kinds.INT);
        Term either = machine.values.symbols.variable("either", Kinds.BOOL);
        Map<Cell, Value> after = loop.tried(iteration, cells(iteration, cell -> NEVER), test -> {})
                .after();
        entry.forEach((cell, old) -> {
            Value next = after.getOrDefault(cell, old);
            if (next != old) {
                shapes.put(cell, old == NEVER ? UNKNOWN : machine.values.ite(either, old, next));
            }
        });
    }

    @Override
    public Claim at(Term iteration, Function<Cell, Value> found) {
        Map<Cell, Value> cells = cells(iteration, found);
        Map<Cell, Value> now = new LinkedHashMap<>(entry);
        now.putAll(cells);
        Translation done = new Translation.Scalar(minus(iteration, ONE), Kinds.INT);
        return new Claim(cells, bridge.spec().formula(operator, List.of(done, variables(entry), variables(now))));
    }

    @Override
    public List<String> description() {
        return List.of("the invariant comes from \"" + loop.site.loopName() + "\" in the plan: " + formula);
    }

    /**
     * The value of {@code old} or {@code new}: a TLA+ record of the Java variables that the formula mentions, read from
     * this store.
     */
    private Translation variables(Map<Cell, Value> store) {
        Function<Cell, Value> read = cell -> store.getOrDefault(cell, NEVER);
        Frame frame = loop.site.frame();
        Map<String, Translation> all = new LinkedHashMap<>();
        for (Map.Entry<Element, Cell> local : frame.locals.entrySet()) {
            String name = local.getKey().toString();
            if (isMentioned(name)) {
                Value copy = new Heap(read).copy(read.apply(local.getValue()), name);
                all.put(name, bridge.toTla(copy, local.getKey().asType()));
            }
        }
        if (isMentioned("this")) {
            Element owner = bridge.source().owner(loop.site.statement());
            all.put("this", bridge.toTla(new Heap(read).copy(frame.self, "this"), owner.asType()));
        }
        return new Translation.Rec(all);
    }

    /** Whether the formula contains {@code old.name} or {@code new.name}. */
    private boolean isMentioned(String name) {
        return Pattern.compile("\\b(old|new)\\." + Pattern.quote(name) + "\\b")
                .matcher(formula)
                .find();
    }

    /** The contents of the changed cells at the start of an iteration; see {@link #shaped}. */
    private Map<Cell, Value> cells(Term iteration, Function<Cell, Value> found) {
        List<Term> iterations = Lists.join(loop.outer.numbers, List.of(iteration));
        Map<Cell, Value> cells = new LinkedHashMap<>();
        shapes.forEach((cell, shape) -> {
            Part part = new Part(loop.name + "." + cells.size(), iterations);
            cells.put(cell, shaped(shape, entry.getOrDefault(cell, NEVER), found.apply(cell), part));
        });
        return cells;
    }

    /**
     * Builds a value that has the given shape, and takes its numbers, booleans and strings from {@code found}. Where
     * {@code found} has no matching part, the result has an unconstrained symbol.
     *
     * <p>To prove the invariant, {@link Loop} passes the cell's actual content. To assume the invariant, it passes
     * {@link Value#NEVER}, so that every part is unconstrained and the result covers any content of this shape.
     *
     * @param old the content before the loop, which is kept for fields that the loop does not write
     */
    @SuppressWarnings("ReferenceEquality") // a field that was not written has the same content
    private Value shaped(Value shape, Value old, Value found, Part part) {
        if (shape == old) {
            return old;
        } else if (shape.mayBeUnknown()) {
            return UNKNOWN;
        }
        return switch (shape) {
            case Prim prim -> new Prim(term(found, prim.term().sort(), part));
            case Keyed keyed -> {
                Term key = term(keyOf(found), keyed.key().sort(), part.field("key"));
                yield new Keyed(keyed.type(), key, keyed.content());
            }
            case Rec rec ->
                rec.map((name, field) -> shaped(field, field(old, name), fieldOf(found, name), part.field(name)));
            case Either either ->
                new Either(
                        term(hasShape(found, either.yes()), Term.BOOL, part.field("is")),
                        shaped(either.yes(), NEVER, found, part.field("yes")),
                        shaped(either.no(), NEVER, found, part.field("no")));
            case Seq list -> {
                Value element = list.at(machine.values.symbols.variable("k", Kinds.INT));
                Term size = term(sizeOf(found), Term.INT, part.field("size"));
                yield new Seq(size, k -> shaped(element, NEVER, elementOf(found, k), part.at(k)));
            }
            case Table map -> {
                Value element = map.get().apply(machine.values.symbols.variable("server", Kinds.SERVER));
                yield new Table(server -> shaped(element, NEVER, mapValueOf(found, server), part.at(server)));
            }
            case Members _ -> new Members(server -> term(hasMember(found, server), Term.BOOL, part.at(server)));
            default -> shape;
        };
    }

    /** The term in {@code found} if it has this sort; otherwise the unconstrained symbol for {@code part}. */
    private Term term(Value found, String sort, Part part) {
        if (found instanceof Either either) {
            return Term.ite(either.condition(), term(either.yes(), sort, part), term(either.no(), sort, part));
        }
        return found instanceof Prim prim && prim.term().sort().equals(sort)
                ? prim.term()
                : machine.values.symbols.declared(part.name + "." + sort, part.arguments, sort);
    }

    // ---------------------------------------------------------------------------------------------------- projections

    private static Value keyOf(Value value) {
        return project(value, one -> one instanceof Keyed keyed ? new Prim(keyed.key()) : NEVER);
    }

    private static Value fieldOf(Value value, String name) {
        return project(value, one -> field(one, name));
    }

    private static Value sizeOf(Value value) {
        return project(value, one -> one instanceof Seq list ? new Prim(list.size()) : NEVER);
    }

    private static Value elementOf(Value value, Term position) {
        return project(value, one -> one instanceof Seq list ? list.at(position) : NEVER);
    }

    private static Value mapValueOf(Value value, Term server) {
        return project(value, one -> one instanceof Table map ? map.get().apply(server) : NEVER);
    }

    private static Value hasMember(Value value, Term server) {
        return project(
                value, one -> one instanceof Members set ? new Prim(set.has().apply(server)) : NEVER);
    }

    /** The symbolic boolean that says whether {@code value} is like one of the alternatives of {@code shape}. */
    private static Value hasShape(Value value, Value shape) {
        return project(value, one -> new Prim(Term.bool(isLikeAny(one, shape))));
    }

    private static boolean isLikeAny(Value value, Value shape) {
        return shape.mayBe(alternative -> areAlike(value, alternative));
    }

    /** Whether two values have the same outermost shape, such as the same record type. */
    private static boolean areAlike(Value a, Value b) {
        if (a instanceof Rec x && b instanceof Rec y) {
            return x.type().equals(y.type());
        } else if (a instanceof Prim x && b instanceof Prim y) {
            return Values.haveSameSort(x, y);
        }
        boolean hasNoParts = a instanceof Value.Special || a instanceof Value.Ref;
        return hasNoParts ? a.equals(b) : a.getClass() == b.getClass();
    }

    private static Value field(Value object, String name) {
        return object instanceof Rec rec ? rec.fields().getOrDefault(name, NEVER) : NEVER;
    }

    /**
     * Applies a projection to each alternative of a value, and keeps the conditions that choose between them. A
     * projection returns {@link Value#NEVER} for an alternative that lacks the wanted part.
     */
    private static Value project(Value value, Function<Value, Value> projection) {
        if (value instanceof Either either) {
            return new Either(either.condition(), project(either.yes(), projection), project(either.no(), projection));
        }
        return value.equals(NEVER) ? NEVER : projection.apply(value);
    }
}
