package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.code.SymbolicMachine.Cell;
import dev.checkedraft.spec.proof.code.Value.Either;
import dev.checkedraft.spec.proof.code.Value.Keyed;
import dev.checkedraft.spec.proof.code.Value.Members;
import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.code.Value.ReadOnly;
import dev.checkedraft.spec.proof.code.Value.Rec;
import dev.checkedraft.spec.proof.code.Value.Ref;
import dev.checkedraft.spec.proof.code.Value.Seq;
import dev.checkedraft.spec.proof.code.Value.Table;
import dev.checkedraft.spec.proof.smt.Symbols;
import dev.checkedraft.spec.proof.smt.Term;
import java.lang.reflect.Field;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Says in formulas that values of the executor are objects of the JVM. */
final class Agreement {
    private final Symbols symbols;
    private final List<String> servers;

    /** The constants for the values of clients, and for the objects that are known by a key. */
    final Map<Object, Term> constants = new LinkedHashMap<>(Map.of("", Term.apply("noOp", "Value")));

    Agreement(Symbols symbols, List<String> servers) {
        this.symbols = symbols;
        this.servers = servers;
    }

    /** The formula that a value, whose references lead into this store, is an object. An unknown value is any. */
    Term of(Value value, Map<Cell, Value> store, Object real) {
        List<Term> parts = new ArrayList<>();
        if (value instanceof Either either) {
            return Term.ite(either.condition(), of(either.yes(), store, real), of(either.no(), store, real));
        } else if (value instanceof Value.Special || real == null) {
            return Term.bool(Value.UNKNOWN.equals(value) || (Value.NULL.equals(value) && real == null));
        } else if (value instanceof Prim prim) {
            return is(prim.term(), real);
        } else if (value instanceof Keyed keyed) {
            return Term.and(is(keyed.key(), real), of(keyed.content().apply(constant(real)), store, real));
        } else if (value instanceof ReadOnly view) {
            return of(view.list(), store, real);
        } else if (value instanceof Ref ref) {
            return of(store.getOrDefault(ref.cell(), Value.NEVER), store, real);
        } else if (value instanceof Rec rec) {
            if (!rec.type().getSimpleName().contentEquals(real.getClass().getSimpleName())) {
                return Term.FALSE;
            }
            rec.fields().forEach((name, field) -> parts.add(of(field, store, field(real, name))));
        } else if (value instanceof Seq seq) {
            List<?> list =
                    real instanceof long[] array ? Arrays.stream(array).boxed().toList() : (List<?>) real;
            parts.add(is(seq.size(), list.size()));
            for (int k = 0; k < list.size(); k++) {
                parts.add(of(seq.at(Term.number(k + 1)), store, list.get(k)));
            }
        } else if (value instanceof Members set) {
            servers.forEach(name -> parts.add(is(set.has().apply(server(name)), ((Set<?>) real).contains(name))));
        } else {
            servers.forEach(name ->
                    parts.add(of(((Table) value).get().apply(server(name)), store, ((Map<?, ?>) real).get(name))));
        }
        return Term.and(parts);
    }

    private Term is(Term term, Object real) {
        Term other;
        if (real instanceof Number number) {
            other = Arithmetic.number(BigInteger.valueOf(number.longValue()));
        } else if (real instanceof Boolean truth) {
            other = Term.bool(truth);
        } else if (servers.contains(real)) {
            other = server(real);
        } else if (term.sort().equals("Text")) {
            String prefix = real instanceof Enum<?>
                    ? real.getClass().getName().replaceFirst(".*\\.", "").replace('$', '.') + "."
                    : "";
            other = symbols.declared("\"" + prefix + real + "\"", List.of(), "Text");
        } else {
            other = constant(real);
        }
        return other.sort().equals(term.sort()) ? Term.equal(term, other) : Term.FALSE;
    }

    Term server(Object name) {
        return Term.apply("server." + (servers.indexOf(name) + 1), "Server");
    }

    Term constant(Object real) {
        return constants.computeIfAbsent(real, k -> symbols.declared("real." + constants.size(), List.of(), "Value"));
    }

    /** The formula that the constants so far differ, as their objects do. */
    Term constantsDiffer() {
        return constants.size() < 2
                ? Term.TRUE
                : new Term.Apply("distinct", List.copyOf(constants.values()), Term.BOOL);
    }

    static Object field(Object object, String name) {
        try {
            Field field = object.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(object);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
