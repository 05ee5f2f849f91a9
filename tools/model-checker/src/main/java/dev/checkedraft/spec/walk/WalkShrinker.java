package dev.checkedraft.spec.walk;

import java.util.List;

/** Shrinks a failing walk by deleting and simplifying moves. Every candidate is replayed against the spec. */
final class WalkShrinker {
    private final Walk.Failure failure;
    private Walk walk;

    private WalkShrinker(Walk walk, Walk.Failure failure) {
        this.walk = walk;
        this.failure = failure;
    }

    static Walk shrink(Walk failing, Walk.Failure failure) {
        WalkShrinker shrinker = new WalkShrinker(failing, failure);
        // The formula may have failed some steps before it was checked.
        shrinker.replace(0, 0, List.of());
        long before;
        do {
            before = shrinker.walk.cost();
            shrinker.deleteMoves();
            shrinker.simplifyMoves();
        } while (shrinker.walk.cost() < before);
        return shrinker.walk;
    }

    private void deleteMoves() {
        for (String name : walk.moves.stream().map(Move::name).distinct().toList()) {
            int first = walk.moves.stream().map(Move::name).toList().indexOf(name);
            if (first >= 0) {
                replace(
                        first,
                        walk.moves.size(),
                        walk.moves.stream()
                                .skip(first)
                                .filter(move -> !move.name().equals(name))
                                .toList());
            }
        }
        for (int to = walk.moves.size() - 1; to > 0; to--) {
            if (to < walk.moves.size() && walk.moves.get(to).name().equals("Stand")) {
                replace(0, to, List.of());
            }
        }
        for (int size = 16; size > 0; size /= 2) {
            for (int from = walk.moves.size() - size; from >= 0; from -= Math.max(1, size / 2)) {
                replace(from, from + size, List.of());
            }
        }
    }

    private void simplifyMoves() {
        for (int k = 0; k < walk.moves.size(); k++) {
            Move move = walk.moves.get(k);
            if (walk.skipsFence(k)) {
                replace(k, k, List.of(new Move("Save", move.server(), move.peer(), 0)));
            } else if (walk.usesIgnoredSnapshot(k) && move.name().equals("Follow snapshot")) {
                replace(k, k + 1, List.of(new Move("Follow", move.server(), move.peer(), 0)));
            } else if (move.seed() != 0) {
                replace(k, k + 1, List.of(new Move(move.name(), move.server(), move.peer(), 0)));
            }
        }
    }

    /** Replaces the moves in {@code [from, to)} with others, if the new walk costs less and fails in the same way. */
    private void replace(int from, int to, List<Move> others) {
        if (to > walk.moves.size()) {
            return;
        }
        Walk other = walk.prefix(from, List.of(failure.formula()));
        others.forEach(other::take);
        walk.moves.subList(to, walk.moves.size()).forEach(other::take);
        Walk.Failure its = other.failure();
        if (its != null && its.part().isFalse() == failure.part().isFalse() && other.cost() < walk.cost()) {
            walk = other;
        }
    }
}
