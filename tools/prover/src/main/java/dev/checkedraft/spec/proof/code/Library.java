package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Arithmetic.ONE;
import static dev.checkedraft.spec.proof.code.Arithmetic.ZERO;
import static dev.checkedraft.spec.proof.code.Arithmetic.atMost;
import static dev.checkedraft.spec.proof.code.Arithmetic.between;
import static dev.checkedraft.spec.proof.code.Arithmetic.equal;
import static dev.checkedraft.spec.proof.code.Arithmetic.fits;
import static dev.checkedraft.spec.proof.code.Arithmetic.less;
import static dev.checkedraft.spec.proof.code.Arithmetic.minus;
import static dev.checkedraft.spec.proof.code.Arithmetic.plus;
import static dev.checkedraft.spec.proof.code.Value.EMPTY;
import static dev.checkedraft.spec.proof.code.Value.NULL;
import static dev.checkedraft.spec.proof.code.Value.UNKNOWN;

import dev.checkedraft.spec.proof.code.Value.ClassOf;
import dev.checkedraft.spec.proof.code.Value.Either;
import dev.checkedraft.spec.proof.code.Value.Lambda;
import dev.checkedraft.spec.proof.code.Value.Members;
import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.code.Value.ReadOnly;
import dev.checkedraft.spec.proof.code.Value.Rec;
import dev.checkedraft.spec.proof.code.Value.Ref;
import dev.checkedraft.spec.proof.code.Value.Seq;
import dev.checkedraft.spec.proof.code.Value.Special;
import dev.checkedraft.spec.proof.code.Value.SubList;
import dev.checkedraft.spec.proof.code.Value.Table;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Term;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.lang.model.element.ExecutableElement;

/**
 * The symbolic executor's model of the JDK methods that the core may call. Any other JDK method is rejected.
 * Collections may not hold null or mutable objects.
 */
final class Library {
    /** The empty string, which represents the spec's NoOp. */
    static final Prim NO_OP = new Prim(Term.apply("noOp", Kinds.VALUE.sort()));

    /**
     * How far an array's size or a list's initial capacity may exceed {@link #lastSize}. The proof assumes that there
     * is enough memory for such an allocation.
     */
    private static final Term SPARE_CAPACITY = Term.number(1 << 16);

    /** A loop over a collection is unrolled if the collection is known to have at most this many elements. */
    private static final int MAX_UNROLLED_SIZE = 4;

    private final SymbolicMachine machine;
    private final Values values;
    private final Sequences sequences;

    /**
     * The result of the latest {@code size()} or {@code length} on a list or array; 0 on paths that skip that
     * expression.
     */
    private Term lastSize = ZERO;

    Library(SymbolicMachine machine) {
        this.machine = machine;
        this.values = machine.values;
        this.sequences = new Sequences(values);
    }

    /** Models a call of a static JDK method or a JDK constructor. */
    Value call(ExecutableElement method, List<Value> args) {
        Value a = args.isEmpty() ? NULL : args.get(0);
        Value b = args.size() < 2 ? NULL : args.get(1);
        String name = method.getEnclosingElement() + "." + Source.signature(method);
        return switch (name.replaceFirst("^java\\.(util|lang)\\.", "")) {
            case "Math.max(long,long)", "Math.max(int,int)" -> ifKnown(args, () -> values.ite(isLess(a, b), b, a));
            case "Math.min(long,long)", "Math.min(int,int)" -> ifKnown(args, () -> values.ite(isLess(a, b), a, b));
            case "Long.compare(long,long)", "Integer.compare(int,int)" -> ifKnown(args, () -> compare(a, b));
            case "Long.signum(long)", "Integer.signum(int)" -> ifKnown(args, () -> compare(a, new Prim(ZERO)));
            case "Math.addExact(long,long)" -> exact(plus(number(a), number(b)));
            case "Math.subtractExact(long,long)" -> exact(minus(number(a), number(b)));
            case "Math.toIntExact(long)" -> checked(fits(number(a), 32), "ArithmeticException", a);
            case "Long.remainderUnsigned(long,long)" -> remainder(number(b));
            case "Objects.checkFromToIndex(int,int,int)" ->
                checked(isRange(number(a), number(b), number(args.get(2))), "IndexOutOfBoundsException", a);
            case "Objects.requireNonNull(T)", "Objects.requireNonNull(T,String)" -> machine.each(a, object -> object);
            case "Objects.equals(Object,Object)" -> new Prim(areEqual(a, b));
            case "List.of()", "List.of(E)", "List.of(E,E)", "List.of(E,E,E)" ->
                args.stream().map(this::single).reduce(EMPTY, sequences::joined);
            case "List.copyOf(Collection)" -> machine.each(a, this::elements);
            case "Collections.unmodifiableList(List)" ->
                machine.each(a, list -> list instanceof Ref ref ? new ReadOnly(ref) : unsupported(method));
            case "ArrayList.<init>()" -> fresh(EMPTY);
            case "ArrayList.<init>(int)" -> checked(isReservable(number(a)), "negative or huge size", fresh(EMPTY));
            case "ArrayList.<init>(Collection)" -> fresh(machine.each(a, this::elements));
            case "Arrays.sort(long[])" -> machine.each(a, array -> change(array, sorted(elements(array)), UNKNOWN));
            case "TreeSet.<init>()" -> fresh(new Members(server -> Term.FALSE));
            case "TreeSet.<init>(Collection)", "TreeSet.<init>(SortedSet)" -> fresh(members(a));
            case "TreeMap.<init>()" -> fresh(new Table(server -> NULL));
            case "TreeMap.<init>(Map)", "TreeMap.<init>(SortedMap)" -> fresh(machine.each(a, machine::content));
            default -> unsupported(method);
        };
    }

    /** Models a call of a JDK instance method on a non-null receiver. */
    Value call(Value object, ExecutableElement method, List<Value> args) {
        Value a = args.isEmpty() ? NULL : args.get(0);
        String signature = Source.signature(method);
        Value content = machine.content(object);
        if (signature.equals("equals(Object)")) {
            return new Prim(areEqual(object, a));
        } else if (signature.equals("getClass()") && content instanceof Rec rec) {
            return new ClassOf(rec.type());
        } else if (signature.equals("getSimpleName()") && object instanceof ClassOf of) {
            return string(of.type().getSimpleName().toString());
        } else if (object.equals(Special.LOGGER) && signature.matches("log\\(Level,String\\)|isLoggable\\(Level\\)")) {
            return machine.each(a, level -> UNKNOWN);
        } else if (object instanceof Prim string
                && method.getEnclosingElement().toString().equals("java.lang.String")) {
            return ofString(string.term(), method, a);
        } else if (content instanceof Members set) {
            return ofSet(object, set, method, a);
        } else if (content instanceof Table map) {
            return ofMap(object, map, method, args);
        } else if (content instanceof Seq || object instanceof SubList || object instanceof ReadOnly) {
            return ofList(object, method, args);
        }
        return unsupported(method);
    }

    private static Value unsupported(ExecutableElement method) {
        throw new Refusal(
                "this call of " + method.getEnclosingElement() + "." + Source.signature(method),
                method.getSimpleName().contentEquals("stream")
                        ? "write a for loop instead of a stream"
                        : "use the JDK methods in the prover's Library.java");
    }

    private Term number(Value value) {
        return machine.term(value, Term.INT);
    }

    private Term isLess(Value a, Value b) {
        return less(number(a), number(b));
    }

    private Value compare(Value a, Value b) {
        return new Prim(values.named(Term.ite(isLess(a, b), minus(ZERO, ONE), Term.ite(isLess(b, a), ONE, ZERO))));
    }

    /**
     * Models {@code Long.remainderUnsigned} as an arbitrary number from 0 to {@code divisor - 1}. A negative divisor is
     * a huge unsigned number, so the result is then unconstrained.
     */
    private Value remainder(Term divisor) {
        machine.check(Term.not(equal(divisor, ZERO)), "no ArithmeticException");
        Term rest = machine.fresh("rest", Term.INT);
        machine.assume(Term.implies(less(ZERO, divisor), between(ZERO, rest, minus(divisor, ONE))));
        return new Prim(rest);
    }

    private static Value ifKnown(List<Value> args, Supplier<Value> result) {
        return args.stream().anyMatch(Value::mayBeUnknown) ? UNKNOWN : result.get();
    }

    private Value exact(Term result) {
        return checked(fits(result, 64), "overflow of LONG", new Prim(result));
    }

    private Value checked(Term condition, String failure, Value result) {
        machine.check(condition, "no " + failure);
        return result;
    }

    private Value fresh(Value content) {
        return new Ref(machine.allocate(content));
    }

    private Value change(Value object, Value content, Value result) {
        machine.check(Term.bool(object instanceof Ref), "no modification of a view or an immutable list");
        if (content instanceof Seq list) {
            machine.check(fits(list.size(), 32), "no list of 2^31 elements");
        }
        machine.write(((Ref) object).cell(), content);
        return result;
    }

    // ------------------------------------------------------------------------------------------------------ strings

    /**
     * The value of a string literal. The empty string and single words are tracked; any other literal is unknown, since
     * the core uses such literals only in messages.
     */
    Value string(String literal) {
        return literal.isEmpty() ? NO_OP : literal.matches("[A-Za-z]+") ? values.word(literal) : UNKNOWN;
    }

    private Value ofString(Term string, ExecutableElement method, Value a) {
        Term length = values.symbols.declared("length." + string.sort(), List.of(string), Term.INT);
        return switch (Source.signature(method)) {
            case "isEmpty()" -> new Prim(areEqual(new Prim(string), NO_OP));
            case "length()" -> {
                machine.assume(Term.and(atMost(ZERO, length), fits(length, 32)));
                yield new Prim(length);
            }
            case "charAt(int)" -> checked(isIndex(number(a), length), "StringIndexOutOfBoundsException", UNKNOWN);
            default -> unsupported(method);
        };
    }

    /**
     * The formula for {@code Objects.equals(a, b)}. It compares nulls, terms of the same sort, and records field by
     * field. For other immutable values, the result is unconstrained.
     */
    Term areEqual(Value a, Value b) {
        if (a instanceof Either either) {
            return Term.ite(either.condition(), areEqual(either.yes(), b), areEqual(either.no(), b));
        } else if (b instanceof Either) {
            return areEqual(b, a);
        } else if (a.equals(NULL) || b.equals(NULL)) {
            return Term.and(a.isNull(), b.isNull());
        } else if (a instanceof Prim x && b instanceof Prim y && Values.haveSameSort(x, y)) {
            return equal(x.term(), y.term());
        } else if (a instanceof Rec x && b instanceof Rec y) {
            return !x.type().equals(y.type())
                    ? Term.FALSE
                    : Term.and(x.fields().keySet().stream()
                            .map(name -> areEqual(x.field(name), y.field(name)))
                            .toList());
        } else if (!Heap.isImmutable(a) || !Heap.isImmutable(b)) {
            throw new Refusal("equals on mutable objects", "compare their fields");
        } else if ((a.mayBeUnknown() || b.mayBeUnknown()) && !(a instanceof Prim || b instanceof Prim)) {
            // The unknown object could be a subList whose backing list has changed, and then equals would throw.
            throw new Refusal("equals on an object that RaftCode.tla does not describe", "describe it in Node");
        }
        return machine.fresh("any", Term.BOOL);
    }

    // ------------------------------------------------------------------------------------------------ sets and maps

    private Value ofSet(Value object, Members set, ExecutableElement method, Value a) {
        return switch (Source.signature(method)) {
            case "size()" -> {
                Term size = sequences.size(set);
                machine.assume(between(ZERO, size, sequences.size(new Members(server -> Term.TRUE))));
                yield checked(fits(size, 32), "set of 2^31 elements", new Prim(size));
            }
            case "isEmpty()" ->
                new Prim(values.named(values.allServers(s -> Term.not(set.has().apply(s)))));
            case "contains(Object)" -> new Prim(set.has().apply(server(a)));
            case "add(E)" -> {
                Term added = server(a);
                yield change(
                        object,
                        set.with(s -> equal(s, added)),
                        new Prim(Term.not(set.has().apply(added))));
            }
            case "addAll(Collection)" -> change(object, set.with(members(a).has()), UNKNOWN);
            default -> unsupported(method);
        };
    }

    private Value ofMap(Value object, Table map, ExecutableElement method, List<Value> args) {
        return switch (Source.signature(method)) {
            case "get(Object)" -> map.get().apply(server(args.get(0)));
            case "containsKey(Object)" ->
                new Prim(Term.not(map.get().apply(server(args.get(0))).isNull()));
            case "put(K,V)" -> {
                Term key = server(args.get(0));
                Value put = single(args.get(1)).at(ONE);
                Table changed =
                        new Table(s -> values.ite(equal(s, key), put, map.get().apply(s)));
                yield change(object, changed, map.get().apply(key));
            }
            default -> unsupported(method);
        };
    }

    private Term server(Value name) {
        return Sequences.server(machine.each(name, one -> one));
    }

    private Members members(Value collection) {
        Members members = (Members) machine.each(
                collection,
                one -> machine.content(one) instanceof Members set ? set : sequences.members(elements(one)));
        // Membership is evaluated lazily. Evaluate it once now, to reject elements that are not server names.
        var _ = members.has().apply(values.symbols.variable("server", Kinds.SERVER));
        return members;
    }

    // -------------------------------------------------------------------------------------------------------- lists

    private Value ofList(Value list, ExecutableElement method, List<Value> args) {
        Value a = args.isEmpty() ? NULL : args.get(0);
        Seq all = elements(list);
        return switch (Source.signature(method)) {
            case "clone()" -> fresh(all);
            case "size()" -> size(list);
            case "isEmpty()" -> new Prim(equal(all.size(), ZERO));
            case "get(int)" -> get(list, number(a));
            case "contains(Object)" -> new Prim(sequences.members(all).has().apply(server(a)));
            case "containsAll(Collection)" -> {
                Seq wanted = (Seq) machine.each(a, this::elements);
                Function<Term, Term> has = sequences.members(all).has();
                yield new Prim(
                        values.named(values.upTo(wanted.size(), k -> has.apply(Sequences.server(wanted.at(k))))));
            }
            case "forEach(Consumer)" ->
                machine.each(a, action -> {
                    forEach(list, element -> {
                        var _ = ((Lambda) action).body().apply(List.of(element));
                    });
                    return UNKNOWN;
                });
            case "add(E)" -> change(list, sequences.joined(all, single(a)), new Prim(Term.TRUE));
            case "addAll(Collection)" ->
                machine.each(a, more -> change(list, sequences.joined(all, elements(more)), UNKNOWN));
            case "subList(int,int)" -> subList(list, number(a), number(args.get(1)));
            case "clear()" ->
                list instanceof SubList part
                        ? change(part.list(), sequences.without(elements(part.list()), part.from(), part.to()), UNKNOWN)
                        : change(list, EMPTY, UNKNOWN);
            case "remove(Object)" -> {
                Term at = sequences.indexOf(all, server(a));
                Term found = less(ZERO, at);
                yield change(list, values.ite(found, sequences.without(all, minus(at, ONE), at), all), new Prim(found));
            }
            default -> unsupported(method);
        };
    }

    /** The current elements of a list, list view, array or set. A set's elements are in an unspecified order. */
    Seq elements(Value collection) {
        if (collection instanceof SubList part
                && part.list().cell().writes == part.writes()
                && machine.iteration.equals(part.iteration())) {
            return Sequences.part(elements(part.list()), part.from(), part.to());
        } else if (collection instanceof ReadOnly view) {
            return elements(view.list());
        } else if (machine.content(collection) instanceof Seq list) {
            return list;
        } else if (machine.content(collection) instanceof Members set) {
            Term sequence = machine.fresh("members", "Seq.Server");
            machine.assume(sequences.lists(sequence, set));
            return Sequences.list(sequence);
        }
        throw new Refusal("a subList that is used in a later loop, or after its list has changed,", "copy it");
    }

    private Value subList(Value list, Term from, Term to) {
        machine.check(isRange(from, to, elements(list).size()), "no IndexOutOfBoundsException");
        if (list instanceof Ref ref) {
            return new SubList(ref, from, to, ref.cell().writes, machine.iteration);
        } else if (list instanceof Seq all) {
            return Sequences.part(all, from, to);
        }
        throw new Refusal("a subList of a view", "call subList on the underlying list");
    }

    Value size(Value list) {
        Term size = elements(list).size();
        lastSize = values.isTrial ? lastSize : Term.ite(machine.live(), size, ZERO);
        return new Prim(size);
    }

    Value newArray(Term size) {
        return checked(isReservable(size), "negative or huge size", fresh(new Seq(size, k -> new Prim(ZERO))));
    }

    Value get(Value list, Term index) {
        Seq all = elements(list);
        return checked(isIndex(index, all.size()), "IndexOutOfBoundsException", all.at(plus(index, ONE)));
    }

    Value set(Value array, Term index, Value value) {
        Seq all = elements(array);
        machine.check(isIndex(index, all.size()), "no IndexOutOfBoundsException");
        return change(array, new Seq(all.size(), k -> values.ite(equal(k, plus(index, ONE)), value, all.at(k))), value);
    }

    /** Models a for-each loop, which runs {@code code} for each element. The loop must not modify the collection. */
    void forEach(Value collection, Consumer<Value> code) {
        Seq all = elements(collection);
        Value owner = collection instanceof SubList part
                ? part.list()
                : collection instanceof ReadOnly view ? view.list() : collection;
        int writes = owner instanceof Ref ref ? ref.cell().writes : 0;
        Consumer<Term> iteration = number -> {
            code.accept(all.at(number));
            if (owner instanceof Ref ref && ref.cell().writes != writes) {
                throw new Refusal("a loop that modifies its collection", "loop over a copy");
            }
        };
        int maxSize = values.bound(all.size());
        if (maxSize > MAX_UNROLLED_SIZE) {
            new Loop(machine, number -> atMost(number, all.size()), iteration).run(true);
        }
        for (int k = 1; maxSize <= MAX_UNROLLED_SIZE && k <= maxSize; k++) {
            Term number = Term.number(k);
            machine.under(atMost(number, all.size()), () -> {
                iteration.accept(number);
                return UNKNOWN;
            });
        }
    }

    private Seq single(Value element) {
        Value present = machine.each(element, one -> one);
        if (!Heap.isImmutable(present)) {
            throw new Refusal("a mutable element", "put records and immutable lists into collections");
        }
        return new Seq(ONE, k -> present);
    }

    private Seq sorted(Seq array) {
        if (!(array.size() instanceof Term.Apply size && size.is("len.Server"))) {
            throw new Refusal("sorting this array", "sort an array with one element per server");
        }
        machine.check(sequences.isWithoutDuplicates(size.argument(0)), "no server is listed twice");
        return sequences.sorted(
                k -> {
                    if (array.at(k) instanceof Prim number) {
                        return number.term();
                    }
                    throw new Refusal("sorting unconstrained values", "compute them from fields that Node describes");
                },
                size.argument(0));
    }

    private static Term isIndex(Term index, Term size) {
        return between(ONE, plus(index, ONE), size);
    }

    private static Term isRange(Term from, Term to, Term size) {
        return Term.and(atMost(ZERO, from), between(from, to, size));
    }

    private Term isReservable(Term size) {
        return Term.and(atMost(ZERO, size), atMost(size, plus(lastSize, SPARE_CAPACITY)));
    }
}
