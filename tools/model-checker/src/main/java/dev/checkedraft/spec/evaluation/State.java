package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.SourceText.Place;
import dev.checkedraft.spec.result.TlaValue;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Values for the constants and variables of an {@link Evaluator}'s module. A state is for one thread at a time; several
 * states of one evaluator may be used concurrently.
 */
public interface State {
    /** Gives a value to a variable or a constant, or replaces a definition without parameters, such as {@code Nat}. */
    void set(String name, TlaValue value);

    /** Changes the value of a function for one argument. */
    void set(String variable, TlaValue argument, TlaValue value);

    /** Truncates the sequence {@code variable[argument]} to {@code kept} elements, and appends more. */
    void splice(String variable, TlaValue argument, int kept, List<TlaValue> appended);

    /** Adds an element to a variable or constant that is a set; returns whether it is new. */
    boolean add(String name, TlaValue element);

    /** The values of the variables that have one. */
    Map<String, TlaValue> variables();

    /** Whether the ASSUMEs of the module hold of the constants. */
    boolean isAssumed();

    /**
     * Checks the module's assumptions against the constants of a trace. Assumptions about {@code Initial} and {@code
     * Configurations}, or only about {@code NoOp}, are skipped. So is an AXIOM that TLC cannot evaluate.
     *
     * @return the check of the trace's values; null if no assumption mentions Value
     * @throws dev.checkedraft.spec.substitute.NotEvaluated if an assumption does not hold
     */
    @Nullable
    AssumedValues assume();

    /**
     * Checks that no CHOOSE in a formula affects the states that the formula allows.
     *
     * @param formula the name of an action, or of the module's initial predicate
     * @throws dev.checkedraft.spec.substitute.NotEvaluated if a CHOOSE may affect them
     */
    void checkChoices(String formula);

    /** Why the formula with this name does not hold in this state; null if it does. */
    @Nullable
    FailingPart failure(String formula);

    /**
     * Whether the formula with this name may be false in this state. This is often much faster than {@link #failure}, but it
     * can overlook that the formula is undefined.
     */
    boolean mayFail(String formula);

    /**
     * Why a formula such as {@code A} or {@code [][A]_v} fails on the step from this state to {@code after}; null if it
     * holds.
     */
    @Nullable
    FailingPart failure(String formula, State after);

    /** Like {@link #failure(String, State)}, but for {@code [][A]_v}, A must hold even if v does not change. */
    @Nullable
    FailingPart failureOfAction(String formula, State after);

    /**
     * Adds to {@code met} each {@link Premise} of a formula that is met in this state, or in the step to {@code after}.
     *
     * @return whether {@code met} now has all premises of the formula
     */
    boolean premises(String formula, State after, Set<Place> met);

    /**
     * Why a property of a theorem fails in this state, or on the step to {@code after}; null if it holds.
     *
     * @param module the module with the theorem, which the evaluator's module extends, or whose Spec it instantiates
     * @param index the property's position in {@code TheoremProperty.of}
     */
    @Nullable
    FailingPart failureOfProperty(String module, int index, State after);

    /** A state with the same values. The two share their constants. */
    State copy();

    /** Whether a variable has the same value in another state. */
    boolean hasSame(String variable, State other);

    /**
     * Sets a variable of this state from the equation {@code variable' = e} in an action, by evaluating {@code e} on the
     * step from {@code before} to this state.
     *
     * @return false if the equation gives no value
     */
    boolean assign(String variable, String action, State before);

    /** The successors of this state under the next-state relation with this name; empty if TLC cannot enumerate them. */
    List<State> successors(String next);

    /** The arguments, by name, with which an action of {@code next} leads from this state to {@code after}; null if none do. */
    @Nullable
    Map<String, TlaValue> arguments(String next, String action, State after);

    /** An initial state with these constants; null if there is none. */
    @Nullable
    State initial();

    /** The value of an operator in this state; null if the module lacks it, or TLC cannot compute it. */
    @Nullable
    TlaValue value(String operator, TlaValue... arguments);

    /**
     * Takes a step of the disjunct of Next that has this action; null if it is disabled, undefined or changes nothing.
     *
     * @param usual the default values of the variables that the disjunct binds; missing values are drawn at random
     * @param seed if not 0, some of the default values are replaced by random values too
     */
    @Nullable
    Step step(String action, List<TlaValue> usual, int seed);

    /** Like {@link #failure(String, State)}, but also with the values of everything that the failing part reads. */
    @Nullable
    FailingPart detailedFailure(String formula, State after);
}
