package dev.checkedraft.benchmark;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Measured values, which any thread may add. */
final class Samples {
    private final List<Double> values = new ArrayList<>();

    synchronized void add(double value) {
        values.add(value);
    }

    /** By the nearest-rank method. */
    synchronized double percentile(int percent) {
        Collections.sort(values);
        return values.get((values.size() * percent + 99) / 100 - 1);
    }
}
