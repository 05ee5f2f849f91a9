package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Arithmetic.ONE;
import static dev.checkedraft.spec.proof.code.Arithmetic.normal;
import static dev.checkedraft.spec.proof.code.Value.NEVER;
import static dev.checkedraft.spec.proof.code.Value.NULL;
import static dev.checkedraft.spec.proof.code.Value.UNKNOWN;

import dev.checkedraft.spec.proof.code.Value.Either;
import dev.checkedraft.spec.proof.code.Value.Keyed;
import dev.checkedraft.spec.proof.code.Value.Members;
import dev.checkedraft.spec.proof.code.Value.Owned;
import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.code.Value.Rec;
import dev.checkedraft.spec.proof.code.Value.Ref;
import dev.checkedraft.spec.proof.code.Value.Seq;
import dev.checkedraft.spec.proof.code.Value.Table;
import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.proof.translation.Translation;
import dev.checkedraft.spec.proof.translation.Translation.Mapping;
import dev.checkedraft.spec.proof.translation.Translation.Scalar;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;

/**
 * Converts between translated TLA+ values and symbolic Java values, guided by Java's declared types. The header of
 * RaftCode.tla explains how Java objects are written in TLA+.
 */
record Bridge(Source source, SymbolicMachine machine, CodeSpec spec, Origins origins) {
    private static final Term NIL = Term.apply("nil", Kinds.VOTE.sort());

    /** Builds the symbolic Java objects that a TLA+ value describes. Each mutable object gets a new cell. */
    Value toJava(Translation value, TypeMirror type) {
        new Subset(source).checkType(type);
        Values values = machine.values;
        return switch (value) {
            case Scalar vote
            when vote.kind().equals(Kinds.VOTE) -> {
                Term isNil = Term.equal(vote.term(), NIL);
                Function<Term, Term> isFor = server -> Term.equal(vote.term(), Term.apply("for", NIL.sort(), server));
                Term voted = values.defined("voted", "Server", server -> Term.or(isNil, isFor.apply(server)));
                yield values.ite(isNil, NULL, new Prim(voted));
            }
            case Scalar scalar when scalar.kind() instanceof Kind.Basic -> new Prim(normal(scalar.term()));
            case Translation.Set set -> new Members(server -> set.has(new Scalar(server, Kinds.SERVER)));
            case Translation.Tuple tuple ->
                tuple.parts().stream()
                        .map(part -> new Seq(ONE, k -> toJava(part, element(type))))
                        .reduce(Value.EMPTY, new Sequences(values)::joined);
            case Mapping function -> {
                Translation.Interval positions = function.domain().interval();
                Function<Scalar, Value> at = key -> toJava(function.at().apply(key), element(type));
                yield positions != null && positions.low().equals(ONE)
                        ? new Seq(normal(positions.high()), k -> at.apply(new Scalar(k, Kinds.INT)))
                        : new Table(server -> {
                            Scalar key = new Scalar(server, Kinds.SERVER);
                            return values.ite(function.domain().has(key), at.apply(key), NULL);
                        });
            }
            default -> object(((Translation.Rec) value).fields(), type);
        };
    }

    private Value object(Map<String, Translation> given, TypeMirror type) {
        Translation content = given.get("mutable");
        Translation yes = given.get("then");
        Translation no = given.get("else");
        if (content != null) {
            return new Ref(machine.allocate(toJava(content, type)));
        } else if (given.get("when") instanceof Scalar when && yes != null && no != null) {
            return new Either(when.term(), toJava(yes, type), toJava(no, type));
        }
        TypeElement declared = ownClass(type);
        Value object = NEVER;
        if (given.get("key") instanceof Scalar key) {
            String fields = declared.getSimpleName() + "Fields";
            object = new Keyed(
                    declared,
                    key.term(),
                    one -> toJava(spec.value(fields, Moment.BEFORE, List.of(new Scalar(one, Kinds.VALUE))), type));
        } else if (variants(declared).isEmpty()) {
            throw new Refusal("the open interface " + declared.getSimpleName() + " in Node or an argument", "seal it");
        } else if (declared.getKind() == ElementKind.INTERFACE && !(given.get("class") instanceof Scalar)) {
            throw new Refusal("RaftCode.tla describes a " + declared.getSimpleName()
                    + " without the field class: add that field with the class name");
        } else {
            for (TypeElement variant : variants(declared)) {
                Term is = given.get("class") instanceof Scalar name
                        ? Arithmetic.equal(name.term(), name(variant))
                        : Term.TRUE;
                object = is.equals(Term.FALSE) ? object : machine.values.ite(is, fields(given, variant), object);
            }
        }
        return given.get("isNull") instanceof Scalar isNull
                ? machine.values.ite(normal(isNull.term()), NULL, object)
                : object;
    }

    private Value fields(Map<String, Translation> given, TypeElement type) {
        Map<String, Value> fields = new LinkedHashMap<>();
        for (VariableElement field : Source.fields(type)) {
            Translation value = given.get(field.toString());
            if (value == null) {
                origins.undescribed.add(field);
            }
            fields.put(field.toString(), value == null ? UNKNOWN : toJava(value, field.asType()));
        }
        Rec rec = new Rec(type, fields);
        return type.getKind() == ElementKind.RECORD ? rec : new Ref(machine.allocate(rec));
    }

    /**
     * Converts the result of {@link Heap#copy} to a TLA+ value. Parts that do not exist, such as the fields of null,
     * become unconstrained values.
     */
    Translation toTla(Value copy, TypeMirror type) {
        return toTla(copy, type, List.of(), Set.of());
    }

    /**
     * Converts one part of a heap copy to a TLA+ value.
     *
     * @param path the fields that lead to this part, named as by {@link Source#name}
     * @param free the bound variables on which this part depends, such as a list index
     */
    private Translation toTla(Value copy, TypeMirror type, List<String> path, Set<Term.Variable> free) {
        TypeElement own = source.ownClass(type);
        String name = Source.simpleName(type);
        if (type.getKind().isPrimitive()) {
            return scalar(copy, type.getKind() == TypeKind.BOOLEAN ? Kinds.BOOL : Kinds.INT, free);
        } else if (own == null && name.equals("String")) {
            boolean isServer = !path.contains("Entry.value");
            return scalar(copy, !isServer ? Kinds.VALUE : copy.mayBe(NULL::equals) ? Kinds.VOTE : Kinds.SERVER, free);
        } else if (own != null) {
            return own.getKind() == ElementKind.ENUM ? scalar(copy, Kinds.TEXT, free) : record(copy, own, path, free);
        } else if (name.endsWith("Set")) {
            return machine.values.set(key -> {
                Value has = part(
                        copy,
                        one -> one instanceof Members set ? new Prim(set.has().apply(key)) : UNKNOWN);
                return scalar(has, Kinds.BOOL, with(free, key)).term();
            });
        }
        Mapping elements = new Mapping(
                machine.values.set(server -> Term.TRUE),
                argument -> {
                    Term key = normal(((Scalar) argument).term());
                    Value element = part(
                            copy,
                            one -> one instanceof Seq list
                                    ? list.at(key)
                                    : one instanceof Table map ? map.get().apply(key) : UNKNOWN);
                    return toTla(element, element(type), path, with(free, key));
                },
                true);
        Value size = part(copy, one -> one instanceof Seq list ? new Prim(list.size()) : UNKNOWN);
        return new Translation.Rec(Map.of("size", scalar(size, Kinds.INT, free), "at", elements));
    }

    private Translation record(Value copy, TypeElement type, List<String> path, Set<Term.Variable> free) {
        Map<String, Translation> fields = new LinkedHashMap<>();
        Value isNull = part(copy, one -> one.equals(UNKNOWN) ? one : new Prim(Term.bool(one.equals(NULL))));
        if (spec.tree().knows(type.getSimpleName() + "Fields")) {
            Value key = part(copy, one -> one instanceof Keyed keyed ? new Prim(keyed.key()) : UNKNOWN);
            fields.put("key", scalar(key, Kinds.VALUE, free));
        } else {
            for (TypeElement variant : variants(type)) {
                for (VariableElement field : Source.fields(variant)) {
                    String name = field.toString();
                    Value value = part(
                            copy, one -> one instanceof Rec rec ? rec.fields().getOrDefault(name, UNKNOWN) : UNKNOWN);
                    // Skip a field that is already on the path, or a recursive type would expand forever.
                    if (!path.contains(Source.name(field))) {
                        List<String> longer = Lists.join(path, List.of(Source.name(field)));
                        fields.computeIfAbsent(name, k -> toTla(value, field.asType(), longer, free));
                    }
                }
            }
        }
        fields.put("isNull", scalar(isNull, Kinds.BOOL, free));
        Value name = part(copy, one -> one instanceof Rec rec ? new Prim(name(rec.type())) : UNKNOWN);
        fields.put("class", scalar(name, Kinds.TEXT, free));
        return new Translation.Rec(fields);
    }

    /** Applies a projection to each alternative of a value, and keeps the conditions that choose between them. */
    private static Value part(Value value, Function<Value, Value> of) {
        if (value instanceof Either either) {
            return new Either(either.condition(), part(either.yes(), of), part(either.no(), of));
        }
        return of.apply(value instanceof Owned owned ? owned.content() : value);
    }

    private Scalar scalar(Value value, Kind kind, Set<Term.Variable> free) {
        Term term;
        if (value instanceof Either either) {
            term = Term.ite(
                    either.condition(),
                    scalar(either.yes(), kind, free).term(),
                    scalar(either.no(), kind, free).term());
        } else if (value instanceof Prim prim && prim.term().sort().equals(kind.sort())) {
            term = prim.term();
        } else if (value instanceof Prim prim && prim.term().sort().equals("Server") && kind.equals(Kinds.VOTE)) {
            term = Term.apply("for", kind.sort(), prim.term());
        } else if (value.equals(NULL) && (kind.equals(Kinds.VOTE) || kind.equals(Kinds.TEXT))) {
            term = kind.equals(Kinds.VOTE) ? NIL : machine.values.word("null").term();
        } else {
            term = machine.values.symbols.open(kind.sort(), free);
        }
        return new Scalar(term, kind);
    }

    private static Set<Term.Variable> with(Set<Term.Variable> free, Term term) {
        Set<Term.Variable> all = new LinkedHashSet<>(free);
        all.addAll(term.free());
        return all;
    }

    /** The type of the elements of a list or set, or of the values of a map. */
    private static TypeMirror element(TypeMirror collection) {
        List<? extends TypeMirror> arguments =
                collection instanceof DeclaredType declared ? declared.getTypeArguments() : List.of();
        if (collection instanceof ArrayType array) {
            return array.getComponentType();
        } else if (arguments.isEmpty()) {
            throw new Refusal("RaftCode.tla describes a collection where the core has a " + collection);
        }
        return arguments.getLast();
    }

    private TypeElement ownClass(TypeMirror type) {
        TypeElement own = source.ownClass(type);
        if (own == null) {
            throw new Refusal("RaftCode.tla describes an object where the core has a " + type);
        }
        return own;
    }

    private List<TypeElement> variants(TypeElement type) {
        return type.getKind() == ElementKind.INTERFACE ? source.kinds(type) : List.of(type);
    }

    private Term name(TypeElement type) {
        return machine.values.word(type.getSimpleName().toString()).term();
    }
}
