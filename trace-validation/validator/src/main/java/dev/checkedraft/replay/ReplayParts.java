package dev.checkedraft.replay;

import dev.checkedraft.replay.anyraft.Ambiguity;
import dev.checkedraft.replay.anyraft.InitialState;
import dev.checkedraft.replay.anyraft.LateFields;
import dev.checkedraft.replay.anyraft.UnknownValues;
import dev.checkedraft.replay.messages.MessageStore;
import dev.checkedraft.replay.messages.MessagesBefore;
import dev.checkedraft.replay.messages.UnloggedSends;
import dev.checkedraft.replay.safety.EditedProperties;
import dev.checkedraft.replay.tlc.Agreement;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.trace.TraceHeader;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;

/** Creates the collaborators of one {@link Replay}, and connects them to each other. */
final class ReplayParts {
    final TraceHeader header;
    final EditedProperties edited;
    final EventTrial.Inputs inputs;

    /** The spec state that the header describes. */
    final SpecState initialState;

    final Assumptions assumptions;
    final StepFinder steps;
    final ReplayChecks checks;
    final EvidenceCount evidence;
    final Untried untried;
    private final LogMemory memory;

    /**
     * @param diverged the parts of the replay that this one {@linkplain Resumption resumes}, whose messages and assumptions
     *     about the start of the trace are taken over; null at the start of a trace
     */
    ReplayParts(
            TraceHeader header,
            ValidatorOptions options,
            SpecEvaluator spec,
            EditedProperties edited,
            int likely,
            @Nullable ReplayParts diverged) {
        this.header = header;
        this.edited = edited;
        TlcValues cluster = spec.cluster();
        TLCState initial = InitialState.of(spec, new UnknownValues(header).removeFrom(header));
        initialState = new SpecState(initial, Set.of(), Map.of());
        Agreement agreement = new Agreement(cluster, header.observes());
        Ambiguity ambiguity = new Ambiguity(agreement, cluster.servers().size(), header.late());
        StartingRoles roles = diverged == null ? new StartingRoles(spec, header) : diverged.assumptions.roles;
        AssumedTerms terms = diverged == null ? new AssumedTerms(spec, header, initial) : diverged.assumptions.terms;
        AssumedMatches matches =
                new AssumedMatches(spec, agreement, header.late().contains("matchIndex"));
        assumptions = new Assumptions(roles, matches, terms, options.strict());
        evidence = new EvidenceCount(spec.branches(), header.observes());
        untried = new Untried(ambiguity, options.strict(), likely == Replay.ALL);
        memory = diverged == null ? new LogMemory(cluster, options.bytes() / 8) : diverged.memory.copy();
        inputs = new EventTrial.Inputs(
                spec,
                agreement,
                options,
                likely,
                diverged == null ? new MessageStore(options.messages()) : diverged.inputs.messages(),
                header.initial().isEmpty() ? null : new MessagesBefore(cluster, terms::initial),
                terms::correct,
                new UnloggedSends(spec, header.omits(), !options.strict()),
                ambiguity,
                new LateFields(cluster, header.late()),
                untried);
        steps = new StepFinder(inputs, header.observes(), assumptions, evidence);
        checks = new ReplayChecks(
                header,
                inputs,
                new SafetyChecks(spec, options, edited),
                memory,
                evidence,
                new Divergences(header.observes(), inputs, roles, steps, evidence));
    }

    /** Returns an action that undoes all events from now on, except for their changes of the frontier. Run it at most once. */
    Runnable mark() {
        MessageStore messages = inputs.messages();
        messages.keepUndo();
        int sent = messages.added();
        Runnable[] restores = {
            steps.mark(), evidence.mark(), memory.mark(), () -> messages.undo(sent), assumptions.mark()
        };
        return () -> {
            for (Runnable restore : restores) {
                restore.run();
            }
        };
    }
}
