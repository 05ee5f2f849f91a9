/**
 * Finds the steps of {@code AnyRaft.tla} that explain an event, and keeps track of what a trace leaves ambiguous.
 *
 * <p>AnyRaft.tla allows the design <i>choices</i> of other implementations, such as ignoring a message, and makes each
 * choice a parameter of an action. Enumerating all parameter values would be too slow. So these classes only propose
 * likely values, and the spec decides whether they give a step.
 *
 * <p>Read in this order:
 *
 * <ol>
 *   <li>{@code StepQuery}, the question; {@code AnySteps}, the search; and {@code ParameterCandidates}, the proposed
 *       values.
 *   <li>{@code RareSteps}, the fallback for unusual behavior, which uses {@code EarlierStates}.
 *   <li>{@code DiskVariables} and {@code ForgottenMatches}, which add steps that traces do not report.
 *   <li>{@code ChoiceText} and {@code Ambiguity}, which describe the choices made and the fields missing.
 *   <li>{@code InitialState}, {@code UnknownValues} and {@code LateFields}, which prepare a trace for the replay, and
 *       {@code AssumedState}, which resumes the replay after a divergence.
 * </ol>
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.replay.anyraft;
