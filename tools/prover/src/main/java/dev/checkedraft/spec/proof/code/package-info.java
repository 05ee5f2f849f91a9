/**
 * Proves that the Java core meets its specification, RaftCode.tla, by symbolic execution. Each public method is
 * executed on javac's syntax tree, with SMT terms in place of concrete values. The execution yields facts and checks,
 * and each check becomes one or more obligations for the solver.
 *
 * <p>Read in this order:
 *
 * <ol>
 *   <li>{@code CodeProof}, the entry point, and {@code CodePlan}, which lists the calls to prove.
 *   <li>{@code Value} and {@code SymbolicMachine}: symbolic values, the store, branching and merging.
 *   <li>{@code Executor}, {@code Statements}, {@code Expressions} and {@code Library}: the semantics of the supported
 *       Java subset and JDK methods.
 *   <li>{@code Loop}: induction over iterations, with an invariant from {@code Guess} or {@code GivenInvariant}.
 *   <li>{@code CallProof}: what is required of one call. {@code Bridge} converts values between Java and TLA+.
 *   <li>{@code Coverage} and {@code Subset}, which reject sources that the proof does not cover, and
 *       {@code CodeVerdict}, which writes the report.
 * </ol>
 *
 * <p>To <em>demand</em> a formula is to add it to the checks that must be proved. The proof's soundness depends on this
 * package, except for {@code Guess}, whose results are proved, and the code that only explains failures.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.code;
