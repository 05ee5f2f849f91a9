/**
 * Drives ports, and checks what the spec does not cover: protocol rules, election and heartbeat
 * timing, and optional features.
 *
 * <p>Start with {@code PortNode}, which turns each input and answer into an {@code Exchange}. {@code PortState} tracks the node's
 * state, and {@code PortTrace} validates its events. {@code AnswerChecks}, {@code TimingCheck} and {@code OptionChecks} hold the
 * other checks.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.drive.port;
