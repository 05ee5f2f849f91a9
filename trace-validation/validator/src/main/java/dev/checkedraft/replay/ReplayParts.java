package dev.checkedraft.replay;

import dev.checkedraft.replay.anyraft.Ambiguity;
import dev.checkedraft.replay.anyraft.LateFields;
import dev.checkedraft.replay.messages.InFlightGuesses;
import dev.checkedraft.replay.messages.MessageStore;
import dev.checkedraft.replay.messages.MessagesBefore;
import dev.checkedraft.replay.messages.UnloggedSends;
import dev.checkedraft.replay.safety.EditedProperties;
import dev.checkedraft.replay.safety.RejoinRule;
import dev.checkedraft.replay.tlc.Agreement;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.List;
import tlc2.tool.TLCState;

/** Creates the collaborators of one {@link Replay}, and connects them to each other. */
final class ReplayParts {
    final TraceHeader header;
    final EditedProperties edited;
    final History history;
    final EventTrial.Inputs inputs;

    final Assumptions assumptions;
    final StepFinder steps;
    final SafetyChecks safety;
    final ReplayChecks checks;
    final EvidenceCount evidence;
    final Untried untried;

    /** The parts that a {@linkplain Resumption resumed} replay takes over from the one that has diverged. */
    record History(
            StartingRoles roles,
            AssumedTerms terms,
            LogMemory memory,
            MessageStore messages,
            RejoinRule rejoins,
            WorkBudget budget) {
        /** The history of a trace that has had no event. */
        static History atStart(
                TraceHeader header, ValidatorOptions options, SpecEvaluator spec, TLCState initial, WorkBudget budget) {
            return new History(
                    new StartingRoles(spec, header),
                    new AssumedTerms(spec, header, initial),
                    new LogMemory(spec.cluster(), options.bytes() / 8),
                    new MessageStore(options.messages()),
                    new RejoinRule(header, spec),
                    budget);
        }

        History after(TraceEvent diverging) {
            return new History(roles, terms, memory.copy(), messages, rejoins.after(diverging), budget);
        }
    }

    ReplayParts(
            TraceHeader header,
            ValidatorOptions options,
            SpecEvaluator spec,
            EditedProperties edited,
            int likely,
            History history) {
        this.header = header;
        this.edited = edited;
        this.history = history;
        TlcValues cluster = spec.cluster();
        Agreement agreement = new Agreement(cluster, header.observes());
        Ambiguity ambiguity = new Ambiguity(agreement, cluster.servers().size(), header.late());
        AssumedMatches matches = new AssumedMatches(spec, agreement, header);
        assumptions = new Assumptions(history.roles, matches, history.terms, options.strict());
        evidence = new EvidenceCount(spec.branches(), header.observes());
        untried = new Untried(ambiguity, options.strict(), likely == Replay.ALL);
        MessagesBefore before = header.initial().isEmpty() ? null : new MessagesBefore(cluster, history.terms::initial);
        MessageSources messages = new MessageSources(
                cluster,
                history.messages,
                new UnloggedSends(spec, header.omits(), !options.strict()),
                before,
                before == null
                        ? null
                        : new InFlightGuesses(header, cluster, before, history.terms::initial, likely == Replay.ALL),
                history.terms,
                untried,
                history.budget);
        LateFields late = new LateFields(cluster, header.late());
        inputs = new EventTrial.Inputs(
                spec,
                agreement,
                options,
                likely,
                messages,
                ambiguity,
                late,
                untried,
                evidence.visits(),
                history.budget);
        StartDoubts doubts = new StartDoubts(inputs, history.roles, history.terms, header);
        steps = new StepFinder(inputs, header.observes(), assumptions, doubts, evidence);
        safety = new SafetyChecks(spec, options, edited);
        Divergences divergences = new Divergences(header.observes(), inputs, history.roles, steps, evidence);
        checks = new ReplayChecks(inputs, safety, history.rejoins, history.memory, evidence, divergences, doubts);
    }

    /** Returns an action that undoes all events from now on, except for their changes of the frontier. Run it at most once. */
    Runnable mark() {
        MessageStore messages = history.messages;
        messages.keepUndo();
        int sent = messages.added();
        List<Runnable> restores = List.of(
                steps.mark(), evidence.mark(), history.memory.mark(), () -> messages.undo(sent), assumptions.mark());
        return () -> restores.forEach(Runnable::run);
    }
}
