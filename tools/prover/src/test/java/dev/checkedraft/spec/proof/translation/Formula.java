package dev.checkedraft.spec.proof.translation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An expression made by {@link Grammar}.
 *
 * @param type the name of its type in the grammar
 * @param operator the name of its outermost operator in the grammar
 * @param pieces its text in order: strings, and the expressions between them
 * @param bound the names that it binds
 */
record Formula(String type, String operator, List<Object> pieces, Set<String> bound) {
    /** The operator of an expression that is a name. */
    static final String NAME = "name";

    /** The type of a formula about two states. */
    static final String STEP = "Step";

    private static final Map<String, String> CONSTANTS = Map.of(
            "Bool",
            "TRUE",
            "Int",
            "0",
            "Server",
            "a",
            "Servers",
            "{}",
            "Ints",
            "{}",
            "Numbers",
            "<< >>",
            "Messages",
            "{}");

    Formula {
        pieces = List.copyOf(pieces);
        bound = Set.copyOf(bound);
    }

    /** This expression and all within it. */
    Stream<Formula> all() {
        return Stream.concat(Stream.of(this), parts().flatMap(Formula::all));
    }

    private Stream<Formula> parts() {
        return pieces.stream().filter(Formula.class::isInstance).map(Formula.class::cast);
    }

    /** The names that it uses and does not bind. */
    Set<String> free() {
        Set<String> free = new TreeSet<>(operator.equals(NAME) ? Set.of(toString()) : Set.of());
        parts().forEach(part -> free.addAll(part.free()));
        free.removeAll(bound);
        return free;
    }

    /** The same with less in it: in place of one expression, a constant or another of its type that is within it. */
    List<Formula> simpler() {
        List<Formula> simpler = new ArrayList<>();
        String constant = CONSTANTS.get(type);
        if (constant != null && !toString().equals(constant)) {
            simpler.add(new Formula(type, constant, List.of(constant), Set.of()));
        }
        parts().flatMap(Formula::all).filter(part -> part.type.equals(type)).forEach(simpler::add);
        for (int k = 0; k < pieces.size(); k++) {
            if (pieces.get(k) instanceof Formula part) {
                for (Formula other : part.simpler()) {
                    List<Object> changed = new ArrayList<>(pieces);
                    changed.set(k, other);
                    simpler.add(new Formula(type, operator, changed, bound));
                }
            }
        }
        return simpler;
    }

    @Override
    public String toString() {
        return pieces.stream().map(Object::toString).collect(Collectors.joining());
    }
}
