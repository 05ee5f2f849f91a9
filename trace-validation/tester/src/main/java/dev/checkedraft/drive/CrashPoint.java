package dev.checkedraft.drive;

import dev.checkedraft.schedule.Decision.CrashWithin;

/**
 * A write boundary within an input.
 *
 * @param kind equal for points at the same position in similar sequences of writes
 * @param crash the decision that crashes the node there
 */
public record CrashPoint(String kind, CrashWithin crash) {}
