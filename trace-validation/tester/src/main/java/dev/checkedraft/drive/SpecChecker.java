package dev.checkedraft.drive;

import dev.checkedraft.explain.DivergenceLog;
import dev.checkedraft.explain.Explanation;
import dev.checkedraft.explain.Finding;
import dev.checkedraft.port.Failure;
import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.safety.ReadSafety;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceSink;
import dev.checkedraft.validate.TraceValidator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks each event of a run against the spec. An event that is not a step of the spec is a finding. The replay of a port
 * ends there; that of an existing Raft goes on from the state that the event reports.
 */
public final class SpecChecker implements TraceSink {
    /** The replay ends after this many divergences that are not known, since each of them is expensive. */
    private static final int MOST_DIVERGENCES = 12;

    /** The spec that steps are checked against. */
    public enum Spec {
        /** Steps are neither traced nor checked, which is several times as fast. */
        NONE,
        RAFT,
        ANY_RAFT
    }

    private final Spec spec;
    private final RunFindings findings;
    /** The divergences after which the replay went on; null if it ends at the first one. */
    private @Nullable DivergenceLog divergences = null;
    /** Whether the replay has explained all events so far, or has gone on after those that it could not. */
    private boolean isReplaying;

    /** Whether the nodes report the states without which their steps cannot be traced. */
    private boolean hasStates = true;

    /** Null until the run has a header. */
    private @Nullable TraceValidator validator = null;

    private @Nullable TraceHeader header = null;

    /** What the kind of node adds to the explanation of a divergence. */
    private BiFunction<Divergence, Explanation, Advice> advisor = (divergence, explanation) -> Advice.NONE;

    /** The divergences that are findings. They are put into words again when their steps get other numbers. */
    private final List<Deviation> deviations = new ArrayList<>();

    private final RunHistory history = new RunHistory();

    /** The evidence up to the last divergence after which the replay went on. */
    private Evidence before = Evidence.NONE;

    private final List<TraceEvent> events = new ArrayList<>();

    /** For each event, the number of its step. */
    private final List<Integer> steps = new ArrayList<>();

    /** The number of the current step in the run; 0 before the first. */
    private int step = 0;

    /** The name of the node that received the last input; empty if none did. */
    private String activeNode = "";

    public SpecChecker(Spec spec, RunFindings findings) {
        this.spec = spec;
        this.findings = findings;
        this.isReplaying = spec != Spec.NONE;
    }

    /** Starts the checks. */
    public void start(TraceHeader itsHeader) {
        header = itsHeader;
        if (isTracing()) {
            ValidatorOptions options = isStrict() ? ValidatorOptions.DEFAULT : ValidatorOptions.DEFAULT.anyRaft();
            validator = TraceValidator.ofSteps(itsHeader, options, "run", SpecEvaluator.of(itsHeader));
        }
    }

    /** Lets the replay go on after a divergence. */
    public void goOnAfterDivergences() {
        divergences = new DivergenceLog(findings.known());
    }

    /** Whether the run has a trace. It continues after the replay has ended, so that the whole run can be drawn. */
    public boolean isTracing() {
        return seeksDeviations() && hasStates;
    }

    /** False in a search for harm. */
    public boolean seeksDeviations() {
        return spec != Spec.NONE;
    }

    /** Turns the trace off, before it starts, because the nodes report no states. Their roles and terms are then guesses. */
    public void goWithoutStates() {
        hasStates = false;
        isReplaying = false;
    }

    public boolean hasStates() {
        return hasStates;
    }

    public boolean isReplaying() {
        return isReplaying;
    }

    /**
     * Traces or checks a step, if the run has a trace. A failure ends the replay, but not the run.
     *
     * @return whether the check was completed
     */
    public boolean check(Runnable check) {
        return checked(() -> {
                    check.run();
                    return true;
                })
                != null;
    }

    /** Like {@link #check}, for a check with a result. Returns null if it was not completed. */
    public <T> @Nullable T checked(Supplier<@Nullable T> check) {
        try {
            return isTracing() ? check.get() : null;
        } catch (RunAborted e) {
            endReplay(failed(e).failure());
        } catch (NonConformance e) {
            endReplay(e.failure());
        } catch (IllegalArgumentException e) {
            endReplay(failed(RunAborted.misbehaved(
                            "reports a value that is invalid in the trace format: " + e.getMessage()))
                    .failure());
        } catch (IllegalStateException | IndexOutOfBoundsException e) {
            // After a deviation, a node may be in a state that the checks of steps do not expect.
            if (findings.all().isEmpty()) {
                throw e;
            }
            isReplaying = false;
        }
        return null;
    }

    private void endReplay(Failure failure) {
        boolean isNews = !failure.kind().isUndecided() || findings.all().isEmpty();
        if (isReplaying && isNews) {
            findings.add(failure);
        }
        isReplaying = false;
    }

    /** The header for a trace of the events; null if the nodes have not started. */
    public @Nullable TraceHeader header() {
        return header;
    }

    /** Has a function add to the explanation of each divergence. */
    public void adviseWith(BiFunction<Divergence, Explanation, Advice> function) {
        advisor = function;
    }

    RunHistory history() {
        return history;
    }

    /** Whether only steps of Raft.tla are accepted. */
    public boolean isStrict() {
        return spec == Spec.RAFT;
    }

    public TraceValidator validator() {
        TraceValidator current = validator;
        if (current == null) {
            throw new IllegalStateException("an event was reported before all nodes had started");
        }
        return current;
    }

    RunFindings findings() {
        return findings;
    }

    /** Sets the step to which the following events belong. */
    void beginStep(int number) {
        step = number;
    }

    /** Makes a step and all later ones a single step, which continues. */
    void mergeSteps(int number) {
        steps.replaceAll(later -> Math.min(later, number));
        history.mergeSteps(number);
        findings.mergeSteps(number, this::reworded);
        beginStep(number);
    }

    /** The number of the current step. */
    public int step() {
        return step;
    }

    /** Sets the node that receives the next input. Later failures are attributed to it. */
    public void setActiveNode(String node) {
        activeNode = node;
    }

    public String activeNode() {
        return activeNode;
    }

    /** All events of the run, including one that is not a step of the spec. */
    public List<TraceEvent> events() {
        return events;
    }

    /** For each event, the number of its step. */
    public List<Integer> eventSteps() {
        return steps;
    }

    /** The step to which an event belongs. */
    public int stepOf(int event) {
        return steps.get(event);
    }

    public Evidence evidence() {
        return validator == null
                ? Evidence.NONE
                : before.plus(validator.verdict().evidence());
    }

    @Override
    public void accept(TraceEvent event) {
        boolean accepted;
        try {
            accepted = !isReplaying || validator().feed(event, new TraceLocation("event", events.size()));
        } catch (IllegalArgumentException e) {
            throw failed(
                    Failure.Kind.MISBEHAVED,
                    event.node() + " reported an event that is invalid in the trace format: " + e.getMessage());
        }
        events.add(event);
        steps.add(step);
        DivergenceLog log = divergences;
        while (!accepted && isReplaying) {
            if (log != null && validator().verdict() instanceof Verdict.Diverged diverged) {
                accepted = goOn(event, diverged, log);
            } else {
                endReplay(failure(event, validator().verdict()));
            }
        }
        if (log != null && isReplaying) {
            log.markReported(event.node(), List.copyOf(event.state().keySet()));
        }
    }

    /** Records a divergence, unless it may follow from an earlier one. Returns whether the later events are explained. */
    private boolean goOn(TraceEvent event, Verdict.Diverged diverged, DivergenceLog log) {
        boolean isNew = log.add(diverged.divergence());
        List<Finding> all = log.findings();
        Finding last = all.get(all.size() - 1);
        if ((isNew || last.isKnown())
                && findings.all().stream().noneMatch(found -> found.name().equals(last.name()))) {
            findings.add(failure(event, diverged));
        }
        long unknown = all.stream().filter(finding -> !finding.isKnown()).count();
        isReplaying = !findings.isOver() && unknown < MOST_DIVERGENCES;
        if (!isReplaying) {
            return false;
        }
        before = before.plus(diverged.evidence());
        return validator().goOn();
    }

    /** The failure for an event that the validator has not accepted. */
    private Failure failure(TraceEvent event, Verdict verdict) {
        if (verdict instanceof Verdict.Diverged diverged) {
            Divergence divergence = diverged.divergence();
            Explanation explanation = Explanation.ofCompleteTrace(divergence);
            Advice advice = isStrict() && event.action().raft() == null
                    ? Advice.instead(
                            "Raft.tla has no such step; to check against AnyRaft.tla instead, omit --strict", List.of())
                    : advisor.apply(divergence, explanation);
            Deviation deviation = new Deviation(event, explanation, advice, history.arriving());
            deviations.add(deviation);
            return deviation.worded(this, step);
        } else if (verdict instanceof Verdict.Unsafe unsafe) {
            return new Failure(
                    Failure.Kind.DIVERGED,
                    Grade.DEVIATES,
                    step,
                    event.action(),
                    unsafe.property(),
                    unsafe.text(),
                    List.of());
        }
        String text = event.node() + " " + event.action().label()
                + ": too many spec states are consistent with the run so far, so this cannot be checked";
        return new Failure(Failure.Kind.UNDECIDED, step, text, List.of());
    }

    /** A finding with the present numbers of the steps that it mentions. */
    private Failure reworded(Failure failure) {
        return deviations.stream()
                .filter(deviation -> failure.kind() == Failure.Kind.DIVERGED
                        && deviation.explanation().name().equals(failure.name()))
                .findFirst()
                .map(deviation -> deviation.worded(this, failure.step()))
                .orElse(failure);
    }

    /** The failure for an answer to a read that misses committed entries. */
    public NonConformance staleRead(TraceAction answer, String why) {
        String property = ReadSafety.property(answer);
        String text = activeNode + " " + answer.label() + ": " + property + " does not hold: " + why;
        return new NonConformance(
                new Failure(Failure.Kind.DIVERGED, Grade.DEVIATES, step, answer, property, text, List.of()));
    }

    /** A failure at the current step. */
    public NonConformance failed(Failure.Kind kind, String text) {
        return failed(kind, text, List.of());
    }

    /** A failure of the node that received the last input. */
    public NonConformance failed(RunAborted aborted, String... details) {
        return failed(aborted.kind(), activeNode + " " + aborted.getMessage(), List.of(details));
    }

    /** A failure at the current step, with more lines of explanation. */
    public NonConformance failed(Failure.Kind kind, String text, List<String> details) {
        return new NonConformance(new Failure(kind, step, text, details));
    }
}
