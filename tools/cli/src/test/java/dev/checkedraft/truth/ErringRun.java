package dev.checkedraft.truth;

import static dev.checkedraft.truth.ErringRaft.lastTerm;

import dev.checkedraft.core.Entry;
import dev.checkedraft.truth.ErringRaft.Habit;
import dev.checkedraft.truth.ErringRaft.Input;
import dev.checkedraft.truth.ErringRaft.Message;
import dev.checkedraft.truth.ErringRaft.Outcome;
import dev.checkedraft.truth.ErringRaft.State;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A random run of an {@link ErringRaft} with up to two {@link Mistake}s. Its steps have the servers' true states. */
final class ErringRun {
    /**
     * @param value the value of a proposal
     * @param isDelivery whether the handled message arrives in this step. False for a late response
     */
    record Step(
            String event,
            @Nullable Message received,
            @Nullable Message sent,
            String value,
            State before,
            State after,
            boolean isDelivery) {
        String node() {
            return after.id();
        }
    }

    /** What happens in a run besides elections, writes and faults. */
    enum Plot {
        PLAIN,
        /** All servers restart before the first mistake, so a trace that begins there shows no leader. */
        RESTARTS_ALL,
        /** Three of five servers are the first voters, and leaders add and remove voters. */
        CHANGES_VOTERS
    }

    private record LateResponse(Message request, Message response) {}

    private record Link(String leader, int term, String follower) {}

    final List<String> servers;
    final List<String> firstVoters;
    final Plot plot;

    /** The size of a quorum. It is only a lower bound if the voters change. */
    final int quorum;

    final List<Step> steps = new ArrayList<>();
    final Map<String, State> states = new HashMap<>();

    /** The number of steps before any mistake may happen. */
    int calmSteps;

    private final long seed;
    private final Random random;
    private final Set<Habit> habits = EnumSet.noneOf(Habit.class);
    private final List<Mistake> mistakes = new ArrayList<>();

    /** The number of steps that each mistake has changed. */
    private final IdentityHashMap<Mistake, Integer> effects = new IdentityHashMap<>();

    private final Map<String, State> disks = new HashMap<>();
    private final Map<String, List<State>> history = new HashMap<>();
    private final Map<Link, Integer> nextIndexes = new HashMap<>();
    private final List<Message> network = new ArrayList<>();
    private final List<LateResponse> waiting = new ArrayList<>();
    private String isolated = "";

    /** The first run from this seed on in which a mistake has an effect, or which has no mistakes, as one in 20 does. */
    static ErringRun from(long seed) {
        return from(seed, Plot.PLAIN);
    }

    static ErringRun from(long seed, Plot plot) {
        Random seeds = new Random(seed);
        boolean errs = seeds.nextInt(20) > 0;
        return Stream.generate(() -> new ErringRun(seeds.nextLong(), errs, plot))
                .filter(run -> run.hasErred() == errs)
                .findFirst()
                .orElseThrow();
    }

    static ErringRun withoutMistakes(long seed) {
        return new ErringRun(seed, false, Plot.PLAIN);
    }

    /** The run with mistakes whose {@link #toString} shows this seed. */
    static ErringRun withSeed(long seed, Plot plot) {
        return new ErringRun(seed, true, plot);
    }

    private ErringRun(long seed, boolean errs, Plot plot) {
        this.plot = plot;
        this.seed = seed;
        random = new Random(seed);
        servers = IntStream.rangeClosed(1, changesVoters() ? 5 : any(List.of(3, 3, 3, 5)))
                .mapToObj(k -> "n" + k)
                .toList();
        firstVoters = changesVoters() ? servers.subList(0, 3) : servers;
        quorum = changesVoters() ? 1 : servers.size() / 2 + 1;
        Stream.of(Habit.values()).filter(habit -> random.nextDouble() < 0.35).forEach(habits::add);
        for (int left = errs ? any(List.of(1, 1, 2)) : 0; left > 0; left--) {
            boolean fitsPlot = plot != Plot.PLAIN && random.nextInt(3) == 0;
            mistakes.add(fitsPlot ? Mistake.of(plot, random, servers) : Mistake.draw(random, servers, habits));
        }
        for (String server : servers) {
            states.put(server, State.initial(server));
            disks.put(server, State.initial(server));
            history.put(server, new ArrayList<>(List.of(State.initial(server))));
        }
        int length = any(List.of(40, 70, 100, 140));
        int calm = random.nextInt(length * 2 / 3);
        calmSteps = plot == Plot.RESTARTS_ALL ? Integer.MAX_VALUE : calm;
        if (plot == Plot.RESTARTS_ALL) {
            runUntil(calm + 20);
            waiting.clear();
            servers.forEach(server -> step(server, "Restart", null, ""));
            // Some runs go on for a moment, so that terms move beyond the logs.
            runUntil(steps.size() + any(List.of(0, 0, 3)));
            calmSteps = steps.size();
        }
        runUntil(plot == Plot.RESTARTS_ALL ? calmSteps + length / 2 : length);
    }

    private void runUntil(int length) {
        for (int k = 0; k < length * 20 && steps.size() < length; k++) {
            decide();
        }
    }

    boolean changesVoters() {
        return plot == Plot.CHANGES_VOTERS;
    }

    List<String> votersOf(State state) {
        return ErringRaft.voters(state.log(), firstVoters);
    }

    /** Adds or removes a server other than the leader, once the leader has committed its whole log in its term. */
    private void changeVoters(State leader, String other) {
        List<String> voters = votersOf(leader);
        List<String> next = servers.stream()
                .filter(name -> voters.contains(name) != name.equals(other))
                .toList();
        boolean isSettled = leader.commit() == leader.log().size() && lastTerm(leader.log()) == leader.term();
        if (isSettled && next.size() > 1 && next.contains(leader.id())) {
            step(leader.id(), "ChangeVoters", null, String.join(" ", next));
        }
    }

    boolean hasErred() {
        return !effects.isEmpty();
    }

    private <T> T any(List<T> some) {
        return Sample.any(some, random);
    }

    private boolean areConnected(String one, String other) {
        return one.equals(isolated) == other.equals(isolated);
    }

    private void decide() {
        double roll = random.nextDouble();
        String server = any(servers);
        State state = states.get(server);
        List<String> leaders =
                servers.stream().filter(name -> states.get(name).leads()).toList();
        boolean isBusy = network.size() > 1 || leaders.stream().anyMatch(name -> !name.equals(isolated));
        if (changesVoters() && !leaders.isEmpty() && random.nextDouble() < 0.15) {
            changeVoters(states.get(any(leaders)), server);
        } else if (roll < 0.03) {
            isolated = any(!leaders.isEmpty() && random.nextDouble() < 0.6 ? leaders : servers);
        } else if (roll < 0.05) {
            isolated = "";
        } else if (roll < 0.085) {
            waiting.removeIf(late -> late.request.text("to").equals(server));
            step(server, "Restart", null, "");
        } else if (roll < (isBusy ? 0.11 : 0.4)
                && !state.leads()
                && votersOf(state).contains(server)) {
            step(server, "StartElection", null, "");
        } else if (roll < 0.2 && !leaders.isEmpty()) {
            step(any(leaders), "Propose", null, "v" + steps.size());
        } else if (roll < (network.isEmpty() ? 0.8 : 0.35) && !leaders.isEmpty()) {
            replicate(any(leaders), server);
        } else if (roll < 0.42 && habits.contains(Habit.FETCHES) && state.role().equals("Follower")) {
            leaders.stream()
                    .filter(name -> states.get(name).term() == state.term() && lastTerm(state.log()) == state.term())
                    .findFirst()
                    .ifPresent(leader -> step(server, "HandleAppendEntries", null, leader));
        } else if (!waiting.isEmpty() && roll < 0.65) {
            LateResponse late = waiting.remove(0);
            State now = states.get(late.request.text("to"));
            record(new Step("HandleAppendEntries", late.request, late.response, "", now, now, false));
        } else if (!network.isEmpty()) {
            deliver();
        }
    }

    private void replicate(String leader, String follower) {
        if (!leader.equals(follower) && areConnected(leader, follower)) {
            boolean isHeartbeat = habits.contains(Habit.HEARTBEATS) && random.nextDouble() < 0.35;
            step(leader, isHeartbeat ? "SendHeartbeat" : "SendAppendEntries", null, follower);
        }
    }

    /** Delivers or loses a message, most often the newest. A few stay in the network, as duplicates. */
    private void deliver() {
        int index = random.nextDouble() < 0.3 ? random.nextInt(network.size()) : network.size() - 1;
        Message message = random.nextDouble() < 0.05 ? network.get(index) : network.remove(index);
        if (areConnected(message.text("from"), message.text("to"))) {
            step(message.text("to"), "Handle" + message.text("type"), message, "");
        }
    }

    private void step(String server, String event, @Nullable Message received, String argument) {
        State before = states.get(server);
        int unsent = Math.max(0, before.log().size() - (lastTerm(before.log()) == before.term() ? 1 : 0));
        int next = nextIndexes.getOrDefault(new Link(server, before.term(), argument), unsent);
        Input input = new Input(event, received, argument, disks.get(server), next, 1 + steps.size() % 4);
        Outcome right = ErringRaft.step(before, input, habits, firstVoters, -1);
        Outcome outcome = right;
        Set<String> unpersisted = new HashSet<>();
        List<Mistake> due = mistakes.stream()
                .filter(mistake -> isDue(mistake, server, event))
                .toList();
        for (Mistake mistake : due) {
            outcome = err(mistake, before, input, outcome);
            if (mistake.kind() == Mistake.Kind.SKIPS_PERSISTING && hasChanged(mistake.target(), before, outcome)) {
                unpersisted.add(mistake.target());
            }
        }
        if (!outcome.equals(right) || !unpersisted.isEmpty()) {
            due.forEach(mistake -> effects.merge(mistake, 1, Integer::sum));
        }
        State after = outcome.state();
        for (String field : List.of("term", "vote", "log")) {
            boolean isNew =
                    hasChanged(field, before, outcome) || (field.equals("vote") && after.term() != before.term());
            if (isNew && !unpersisted.contains(field)) {
                disks.put(server, disks.get(server).with(field, after.get(field)));
            }
        }
        if (received != null && received.has("success") && after.leads()) {
            updateNextIndex(after, received);
        }
        Message sent = outcome.sent();
        if (received != null && received.has("entries") && sent != null && respondsLate(sent, before, outcome)) {
            waiting.add(new LateResponse(received, sent));
            sent = null;
        }
        if (sent != null || !event.startsWith("Send")) {
            record(new Step(event, received, sent, argument, before, after, received != null));
        }
    }

    boolean errsOnlyIn(String handler) {
        return effects.keySet().stream().allMatch(mistake -> mistake.handler().equals(handler));
    }

    /** Whether a step has changed a log without changing its length or its last term. */
    boolean changesInsideALog() {
        return steps.stream().anyMatch(step -> {
            List<Entry> before = step.before().log();
            List<Entry> after = step.after().log();
            return !before.equals(after) && before.size() == after.size() && lastTerm(before) == lastTerm(after);
        });
    }

    /** Whether a restart after the calm steps has shortened a log. */
    boolean losesEntriesInRestart() {
        return steps.stream()
                .skip(calmSteps)
                .anyMatch(step -> step.event().equals("Restart")
                        && step.after().log().size() < step.before().log().size());
    }

    private boolean isDue(Mistake mistake, String server, String event) {
        return mistake.handler().equals(event)
                && mistake.servers().contains(server)
                && effects.getOrDefault(mistake, 0) < mistake.limit()
                && steps.size() >= calmSteps
                && random.nextDouble() < mistake.chance();
    }

    private static boolean hasChanged(String field, State before, Outcome outcome) {
        return !before.get(field).equals(outcome.state().get(field));
    }

    private boolean respondsLate(Message response, State before, Outcome outcome) {
        return habits.contains(Habit.RESPONDS_LATE) && response.is("success") && hasChanged("log", before, outcome);
    }

    private void updateNextIndex(State leader, Message response) {
        Link link = new Link(leader.id(), leader.term(), response.text("from"));
        int sent = nextIndexes.getOrDefault(link, leader.log().size());
        int named = response.number("matchIndex");
        nextIndexes.put(link, response.is("success") ? Math.max(sent, named) : Math.max(0, Math.min(sent, named) - 2));
    }

    /** The outcome of a step with one more mistake. */
    private Outcome err(Mistake mistake, State before, Input input, Outcome outcome) {
        State after = outcome.state();
        Message received = input.message();
        Message sent = outcome.sent();
        String target = mistake.target();
        List<State> all = history.get(before.id());
        int depth = mistake.kind() == Mistake.Kind.USES_EARLIER_STATE ? 5 : 12;
        State earlier = any(all.subList(Math.max(0, all.size() - depth), all.size()));
        return switch (mistake.kind()) {
            case NEGATES_CONDITION -> ErringRaft.step(before, input, habits, firstVoters, Integer.parseInt(target));
            case MISREADS_FIELD -> {
                if (received == null) {
                    yield outcome;
                }
                Object value = mistake.change(received.fields().get(target), before, received, earlier);
                yield ErringRaft.step(before, input.with(received.with(target, value)), habits, firstVoters, -1);
            }
            case USES_EARLIER_STATE -> {
                Outcome stale = ErringRaft.step(earlier, input, habits, firstVoters, -1);
                yield target.equals("for the state") ? stale : new Outcome(after, stale.sent());
            }
            case CHANGES_SENT_FIELD -> {
                if (sent == null) {
                    yield outcome;
                }
                State source = mistake.variant() % 11 < 4 ? before : after;
                Object value = mistake.change(sent.fields().get(target), source, received, earlier);
                yield new Outcome(after, sent.with(target, value));
            }
            case CHANGES_STATE ->
                new Outcome(after.with(target, mistake.change(after.get(target), after, received, earlier)), sent);
            case SKIPS_ASSIGNMENT -> new Outcome(after.with(target, before.get(target)), sent);
            case SKIPS_PERSISTING -> outcome;
            case REPLACES_VOTERS -> {
                List<String> old = votersOf(before);
                String next = servers.stream()
                        .filter(name -> name.equals(before.id()) || !old.contains(name))
                        .collect(Collectors.joining(" "));
                Input other = new Input(input.event(), null, next, input.disk(), input.next(), input.count());
                yield ErringRaft.step(before, other, habits, firstVoters, -1);
            }
        };
    }

    private void record(Step step) {
        steps.add(step);
        states.put(step.node(), step.after);
        history.get(step.node()).add(step.after);
        network.addAll(copiesOf(step));
    }

    /** The message that a step sends, once for each receiver. */
    List<Message> copiesOf(Step step) {
        Message sent = step.sent;
        if (sent == null || sent.has("to")) {
            return Stream.ofNullable(sent).toList();
        }
        return servers.stream()
                .filter(other -> !other.equals(step.node()))
                .map(other -> sent.with("to", other))
                .toList();
    }

    @Override
    public String toString() {
        return plot + " run " + seed + " with " + habits + " and "
                + mistakes.stream().filter(effects::containsKey).toList();
    }
}
