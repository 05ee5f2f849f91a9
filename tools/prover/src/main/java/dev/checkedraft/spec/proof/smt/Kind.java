package dev.checkedraft.spec.proof.smt;

import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The type of a value in the spec. */
public sealed interface Kind {
    /** A type that corresponds to one SMT sort. */
    record Basic(String sort) implements Kind {
        @Override
        public String toString() {
            return switch (sort) {
                case Term.INT -> "number";
                case Term.BOOL -> "Boolean";
                case "Text" -> "string";
                case "Vote" -> "server or Nil";
                default -> sort.toLowerCase(Locale.ROOT);
            };
        }
    }

    record Seq(Kind element) implements Kind {
        @Override
        public String sort() {
            return "Seq." + element.sort();
        }

        @Override
        public String toString() {
            return "sequence of " + element;
        }
    }

    /**
     * A record type, or a union of record types.
     *
     * @param fields the types of the fields of all variants
     * @param variants the field names of each record type in the union; a plain record type has one variant
     */
    record Rec(String name, Map<String, Kind> fields, Set<Set<String>> variants) implements Kind {
        public boolean isUnion() {
            return variants.size() > 1;
        }

        @Override
        public String sort() {
            return name;
        }

        @Override
        public String toString() {
            return "record " + name;
        }
    }

    record Tuple(List<Kind> parts) implements Kind {
        @Override
        public String toString() {
            return "tuple of " + parts.stream().map(Kind::toString).collect(Collectors.joining(" and "));
        }
    }

    /** A set type. Only a set of servers can also be represented by a single term, of sort Servers. */
    record SetOf(Kind element) implements Kind {
        @Override
        public String sort() {
            return element.equals(Kinds.SERVER) ? "Servers" : Kind.super.sort();
        }

        @Override
        public String toString() {
            return "set of " + element;
        }
    }

    /** A function type. The domain is all values of the argument type or, if {@code partial}, a subset of them. */
    record Fun(Kind argument, Kind result, boolean partial) implements Kind {
        @Override
        public String toString() {
            return "function from " + argument + " to " + result;
        }
    }

    /** The SMT sort of the values, if they are represented by single terms. */
    default String sort() {
        throw new UntranslatableException("a " + this + " in this context");
    }

    default boolean isTerm() {
        return this instanceof Basic || this instanceof Seq || this instanceof Rec;
    }

    /** The types of the terms that together represent a value of this type. */
    default List<Kind> flat() {
        return this instanceof Tuple tuple
                ? tuple.parts().stream().flatMap(part -> part.flat().stream()).collect(Collectors.toList())
                : List.of(this);
    }
}
