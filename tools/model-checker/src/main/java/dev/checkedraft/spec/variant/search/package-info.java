/**
 * Evaluates the user's own Next, to search a variant for violations or to replay a trace against it. TLC evaluates every
 * expression, and this package decides which steps to take. TLC's state is global, so each spec gets its own copies of
 * these classes and of TLC's. Other packages reach them only through {@link dev.checkedraft.spec.variant.VariantCheck}.
 *
 * <p>Read in this order:
 *
 * <ol>
 *   <li><b>Steps.</b> {@code Solver} finds the steps of an action: {@code Sampler} a random one, and {@code Enumerator} all.
 *       {@code Stepper} adds a step to a {@code Run}, and {@code History} records it.
 *   <li><b>Verdicts.</b> {@code Theorems} lists the properties, {@code Findings} evaluates them on each run, and
 *       {@code Report} shrinks a failing run and draws the verdict.
 *   <li><b>{@code check hunt}.</b> {@code Walks} takes many short random walks. Most continue a run from the
 *       {@code Archive}, which keeps one run for each rarely reached class of states. {@code Guide} chooses the steps of a
 *       walk. These classes only steer, so a mistake in them can miss a violation but cannot invent one.
 *   <li><b>Disks and outboxes.</b> {@code FollowUps} learns which actions finish the work of an earlier step,
 *       and {@code Backlog} takes those actions. {@code Restarts} tries a restart at each of the {@code CrashPoints}, and
 *       {@code Losses} classifies what the server forgets.
 *   <li><b>{@code check bounded}.</b> {@code BoundedModel} writes a TLC model, and {@code BoundedCheck} runs it.
 *   <li><b>{@code validate}.</b> {@code NextReplay} keeps a {@code Frontier} of the states that explain a trace, and
 *       {@code EventStep} finds the steps that match an event.
 * </ol>
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.variant.search;
