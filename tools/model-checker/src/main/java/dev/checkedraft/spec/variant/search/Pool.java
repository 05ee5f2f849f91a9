package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A part of the {@link Archive} that keeps one short run for each class of states. {@link #pick} prefers the classes that
 * walks have rarely reached and rarely continued from.
 */
final class Pool {
    /** A pick takes the best of this many random classes. */
    private static final int CONTENDERS = 16;

    /** After each pick, a run that is this much longer may replace the class's run, so that other runs get a turn. */
    private static final int SLACK = 2;

    private static final class Cell {
        private Run run;
        private int picks;
        private int hits;

        /** A run with fewer inputs than this replaces {@link #run}. */
        private int lengthToBeat;

        Cell(Run run) {
            this.run = run;
            lengthToBeat = run.notes.inputs();
        }

        /** A low cost makes a pick likely. Most violations need conflicting entries, and only short logs. */
        double cost() {
            return (1 + picks)
                    * (run.outline().hasConflict() ? 1 : 4)
                    * Math.sqrt(1 + hits)
                    * Math.pow(2, run.outline().longestLog());
        }
    }

    private final Map<Object, Cell> byKey = new HashMap<>();
    private final List<Cell> cells = new ArrayList<>();
    private int offers;

    int offers() {
        return offers;
    }

    /** Offers a run, and returns whether its class is new. */
    boolean add(Object key, Run run) {
        offers++;
        Cell known = byKey.get(key);
        if (known == null) {
            Cell cell = new Cell(run);
            byKey.put(key, cell);
            cells.add(cell);
            return true;
        }
        known.hits++;
        if (run.notes.inputs() < known.lengthToBeat) {
            known.run = run;
            known.lengthToBeat = run.notes.inputs();
        }
        return false;
    }

    Run pick(Random random) {
        Cell best = Draws.cheapest(cells, CONTENDERS, Cell::cost, random);
        best.picks++;
        best.lengthToBeat += SLACK;
        return best.run;
    }
}
