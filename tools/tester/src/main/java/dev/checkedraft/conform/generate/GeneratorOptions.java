package dev.checkedraft.conform.generate;

import dev.checkedraft.drive.Level;
import dev.checkedraft.port.Extra;
import java.util.Set;

/**
 * The test options that affect generated runs.
 *
 * @param nodes the cluster size; 0 for a mix
 * @param steps the number of steps per run
 * @param extras the optional features to test
 * @param strict whether an existing implementation is checked against Raft.tla
 */
public record GeneratorOptions(int nodes, long seed, Level level, int steps, Set<Extra> extras, boolean strict) {}
