package tlc2.value.impl;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Implements {@code Sides(a, b)} of AnyRaft.tla efficiently, for as many servers as a trace may have.
 *
 * <p>The result is a set of sets of servers, the candidates for one side of a partition. If some partition has a quorum of
 * configuration a on one side and a quorum of configuration b on the other, then one of the candidates gives such a
 * partition. Servers that vote in only one configuration stay on its side, where they can only help. Servers that are in
 * the same voter sets of both are interchangeable, so only their number on each side matters.
 */
public final class Sides {
    private Sides() {}

    public static Value of(Value a, Value b) {
        List<Value> first = LogValue.elements(a).all();
        List<Value> second = LogValue.elements(b).all();
        Set<Value> voters = new LinkedHashSet<>();
        first.forEach(set -> voters.addAll(LogValue.elements(set).all()));
        List<Value> onlyInFirst = new ArrayList<>();
        Map<List<List<Boolean>>, List<Value>> interchangeable = new LinkedHashMap<>();
        for (Value voter : voters) {
            List<Boolean> inSecond = memberships(voter, second);
            if (inSecond.contains(true)) {
                interchangeable
                        .computeIfAbsent(List.of(memberships(voter, first), inSecond), key -> new ArrayList<>())
                        .add(voter);
            } else {
                onlyInFirst.add(voter);
            }
        }
        List<List<Value>> sides = List.of(onlyInFirst);
        for (List<Value> group : interchangeable.values()) {
            List<List<Value>> more = new ArrayList<>();
            for (List<Value> side : sides) {
                for (int count = 0; count <= group.size(); count++) {
                    List<Value> with = new ArrayList<>(side);
                    with.addAll(group.subList(0, count));
                    more.add(with);
                }
            }
            sides = more;
        }
        return new SetEnumValue(
                sides.stream()
                        .map(side -> new SetEnumValue(side.toArray(Value[]::new), false))
                        .toArray(Value[]::new),
                false);
    }

    /** For each set, whether it contains the voter. */
    private static List<Boolean> memberships(Value voter, List<Value> sets) {
        return sets.stream().map(set -> set.member(voter)).toList();
    }
}
