package dev.checkedraft.cli;

import java.util.concurrent.Callable;

/** A {@code raft} command that another jar provides through {@code ServiceLoader}. Its {@code @Command} names it. */
public interface Subcommand extends Callable<Integer> {}
