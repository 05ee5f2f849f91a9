/**
 * Explores every schedule of the Java core within bounds, and checks every state and step against the spec.
 *
 * <p>Start with {@code Explorer}, a breadth-first search. {@code LocalSteps} memoizes one server's steps, and
 * {@code SpecStepCheck} checks them. {@code ReceivableMessages} models the network with {@code HistoryFact}s, and
 * {@code PathCover} turns the explored transitions into test schedules.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.conform.explore;
