/**
 * Uses TLC as a library: evaluates single steps of the spec, and converts between events and TLC's values.
 *
 * <p>Read {@code SpecEvaluator} first, which computes the steps for an event, then {@code Agreement}, which compares a step
 * with what the event reports. {@code EventValues}, {@code PackedMessage} and {@code Variables} are the data that both work
 * on. {@code TraceModel} loads a {@code TraceSpec}, which is evaluated as a {@code CompiledSpec} where possible, and
 * otherwise as a {@code ParsedSpec}.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.replay.tlc;
