/**
 * The commands of {@code raft}.
 *
 * <p>Read {@code Main} first, then {@code CommandGroup}, which lists the commands. Each has a class named after it, such as
 * {@code ValidateCommand} and {@code VerifyCommand}.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cli;
