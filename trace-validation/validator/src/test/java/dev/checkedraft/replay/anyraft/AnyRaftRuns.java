package dev.checkedraft.replay.anyraft;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import tlc2.tool.TLCState;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/** Generates random behaviors of AnyRaft.tla as traces. They contain every kind of step that it allows. */
public final class AnyRaftRuns {
    /** The events that report steps of actions with other names. */
    private static final Map<String, String> EVENT_NAMES = Map.of(
            "SendSnapshot", "SendAppendEntries",
            "RaiseTerm", "Ignore",
            "ForgetMatch", "Ignore",
            "Acknowledge", "HandleAppendEntries",
            "RemoveConflict", "HandleAppendEntries",
            "Resume", "Restart");

    private final SpecEvaluator spec;
    private final int servers;
    private final Random random;
    private final List<TraceEvent> events = new ArrayList<>();
    private final List<RecordValue> messages = new ArrayList<>();
    private final boolean reportsEverything;
    private TLCState state;
    private Voters voters;

    /**
     * A run whose events report everything.
     *
     * @param initial the initial states of the servers
     * @param events each with the whole state after it, and the log from index 1
     */
    public record CompleteRun(Map<String, Map<String, Object>> initial, List<TraceEvent> events) {}

    private AnyRaftRuns(SpecEvaluator spec, long seed, boolean reportsEverything) {
        this.spec = spec;
        this.reportsEverything = reportsEverything;
        servers = spec.cluster().servers().size();
        state = Variables.unbind(spec.initial().copy());
        random = new Random(seed);
        voters = spec.membership().voters();
    }

    /** A run of three servers, with this many attempts at a step. It reports the disks as {@code stored}. */
    public static List<TraceEvent> events(long seed, int attempts) {
        return events(SpecEvaluator.of(TestRuns.header(3).servers()), seed, attempts);
    }

    /** The same for the cluster of this header, whose voters may change. */
    public static List<TraceEvent> events(TraceHeader header, long seed, int attempts) {
        return events(SpecEvaluator.of(header), seed, attempts);
    }

    private static List<TraceEvent> events(SpecEvaluator spec, long seed, int attempts) {
        AnyRaftRuns run = new AnyRaftRuns(spec, seed, false);
        run.steps(attempts);
        return run.events;
    }

    /**
     * A run that starts in the last state of another run with {@code earlier} attempts, with all messages in flight
     * lost.
     */
    public static CompleteRun completeRun(TraceHeader header, long seed, int earlier, int attempts) {
        AnyRaftRuns run = new AnyRaftRuns(SpecEvaluator.of(header), seed, true);
        run.steps(earlier);
        Map<String, Map<String, Object>> initial = run.quiesce();
        run.steps(attempts);
        return new CompleteRun(initial, run.events);
    }

    private void steps(int attempts) {
        for (int k = 0; k < attempts; k++) {
            step();
        }
    }

    /** Makes all candidates step down, flushes all logs, and drops all messages. Returns the states. */
    private Map<String, Map<String, Object>> quiesce() {
        Map<String, Map<String, Object>> states = new LinkedHashMap<>();
        for (String server : spec.cluster().servers()) {
            Value i = spec.cluster().name(server);
            if (Variables.valueAt(state, "role", i).equals(Variables.CANDIDATE)) {
                take("StepDown", null, i);
            }
            take("Flush", null, i, number(length(i)), number(commit(i)));
            states.put(server, state(i));
        }
        messages.clear();
        events.clear();
        return states;
    }

    private void step() {
        Value i = anyServerOrLeader();
        int last = length(i) + 1;
        if (!spec.isFixed() && random.nextInt(4) == 0) {
            voters = next(spec.votersInUse(state, i).stream().findFirst().orElse(voters));
            take("ChangeVoters", null, i, Entries.configuration(voters), flag(), upTo(last));
        }
        switch (random.nextInt(messages.isEmpty() ? 10 : 26)) {
            case 0 -> {
                if (random.nextInt(10) == 0 || messages.isEmpty()) {
                    take("StartElection", null, i, flag(), flag(), flag(), upTo(last));
                }
            }
            case 1 -> stepWithoutMessage(i, last);
            case 2, 3 -> take("Propose", null, i, new StringValue("v" + events.size()), flag(), upTo(last));
            case 4, 5 -> {
                int previous = random.nextInt(last);
                Value count = number(random.nextInt(last - previous));
                take("SendAppendEntries", null, i, other(), number(previous), count, upTo(commit(i)));
            }
            case 6 -> take("SendSnapshot", null, i, other(), upTo(commit(i)));
            case 7 -> take("SendHeartbeat", null, i, other(), upTo(commit(i)));
            case 8 -> {
                take("Flush", null, i, upTo(last - 1), random.nextBoolean() ? number(commit(i)) : upTo(last));
                take("AdvanceCommitIndex", null, i, upTo(last - 1));
            }
            case 9 -> {
                if (random.nextInt(3) == 0) {
                    restart(random.nextBoolean() ? i : other());
                }
            }
            default -> handle(messages.get(messages.size() - 1 - random.nextInt(Math.min(12, messages.size()))));
        }
    }

    /** Steps that a server takes without a message, as in implementations whose followers fetch entries. */
    private void stepWithoutMessage(Value i, int last) {
        switch (random.nextInt(32)) {
            case 0, 1 -> take("StepDown", null, i);
            case 4 -> take("RaiseTerm", null, other(), number(at(i, "currentTerm") + random.nextInt(2)));
            case 5 -> take("ForgetMatch", null, i, other(), upTo(last));
            case 6, 7 -> {
                Value follower = other();
                take("Acknowledge", null, follower, i, upTo(length(follower)));
            }
            default -> {}
        }
    }

    /** The last configuration with one server added or removed, or a random one, by joint consensus or not. */
    private Voters next(Voters last) {
        List<String> some = new ArrayList<>(last.sets().get(0));
        String one = spec.cluster().servers().get(random.nextInt(servers));
        if (!some.remove(one) || some.isEmpty()) {
            some.add(one);
        }
        return random.nextBoolean()
                ? new Voters(List.of(some))
                : new Voters(List.of(last.sets().get(0), some));
    }

    private void restart(Value i) {
        Value completeRun = random.nextBoolean() ? Variables.log(state, i) : Variables.stored(state, i);
        Value some = LogValue.subSeq(completeRun, number(1), upTo(LogValue.length(completeRun)));
        if (random.nextBoolean()) {
            take("Resume", null, i, upTo(commit(i)));
        }
        take("Restart", null, i, number(at(i, "currentTerm") + random.nextInt(2)), some, upTo(commit(i)));
    }

    private void handle(RecordValue m) {
        Value i = Variables.field(m, "to");
        int last = length(i) + 1;
        switch (((StringValue) Variables.field(m, "type")).val.toString()) {
            case "RequestVote" -> take("HandleRequestVote", m, i, m, flag(), flag());
            case "RequestVoteResponse" -> {
                Value next = new StringValue(
                        List.of("Leader", "Leader", "Candidate", "Follower").get(random.nextInt(4)));
                take("HandleRequestVoteResponse", m, i, m, next, flag(), flag(), upTo(last));
                take("Lead", null, i, flag(), flag(), upTo(1));
            }
            case "AppendEntries" -> {
                int covered = ((IntValue) Variables.field(m, "prevLogIndex")).val
                        + LogValue.length(Variables.field(m, "entries"));
                Value matches = random.nextInt(3) == 0 ? upTo(last) : number(covered);
                Value conflict = upTo(length(i));
                take("RemoveConflict", m, i, m, conflict, upTo(length(i)), flag(), matches);
                take("HandleAppendEntries", m, i, m, flag(), flag(), flag(), upTo(last), flag(), matches);
            }
            case "Heartbeat" -> take("HandleHeartbeat", m, i, m, flag(), upTo(last), flag(), upTo(last));
            default -> {
                Value matches = random.nextInt(4) == 0 ? upTo(last) : Variables.field(m, "matchIndex");
                Value stays = random.nextInt(20) > 0 ? BoolValue.ValTrue : BoolValue.ValFalse;
                take("HandleAppendEntriesResponse", m, i, m, matches, upTo(last), stays);
            }
        }
    }

    /** Takes a step if the spec allows it, and adds its event. */
    private void take(String action, RecordValue message, Value i, Value... others) {
        Value[] arguments = new Value[others.length + 1];
        arguments[0] = i;
        System.arraycopy(others, 0, arguments, 1, others.length);
        TLCState after = spec.anyRaftStep(action, state, message, arguments);
        if (after == null) {
            return;
        }
        List<RecordValue> sent = new ArrayList<>();
        SetEnumValue all = Variables.messages(after);
        for (int k = 0; k < all.elems.size(); k++) {
            RecordValue each = (RecordValue) all.elems.elementAt(k);
            if (message == null || !each.equals(message)) {
                sent.add(each);
            }
        }
        // TLC sorts messages by the order in which it first saw the names, which depends on earlier tests.
        sent.sort(Comparator.comparing(each -> Variables.field(each, "to").toString()));
        messages.addAll(sent);
        state = Variables.unbind(after);
        String label = EVENT_NAMES.getOrDefault(action, action);
        addEvent(label, message, i, sent, action.equals("ForgetMatch") ? others[0] : null);
    }

    private void addEvent(String label, RecordValue message, Value i, List<RecordValue> sent, Value forgotten) {
        TraceAction action = List.of(TraceAction.values()).stream()
                .filter(each -> each.label().equals(label))
                .findFirst()
                .orElseThrow();
        Map<String, Object> msg = null;
        if (message != null || action.isSend()) {
            msg = fields(message != null ? message : sent.get(0));
        }
        Map<String, Object> reply = null;
        if (!action.isSend() && action.sends() != null && !sent.isEmpty() && action != TraceAction.START_ELECTION) {
            reply = fields(sent.get(0));
        }
        Map<String, Object> reported = state(i);
        if (forgotten != null && !reportsEverything) {
            int index = ((IntValue) Variables.at(Variables.valueAt(state, "matchIndex", i), forgotten)).val;
            reported.put("matchIndex", Map.of(((StringValue) forgotten).val.toString(), (long) index));
        }
        String node = ((StringValue) i).val.toString();
        Voters changed = action == TraceAction.CHANGE_VOTERS ? voters : null;
        List<Entry> log = reportsEverything ? Entries.list(Variables.log(state, i)) : List.of();
        String value = reportsEverything && action == TraceAction.PROPOSE
                ? log.get(log.size() - 1).value()
                : null;
        events.add(new TraceEvent(action, node, msg, reply, value, changed, reported, Set.of()));
    }

    /** The reported state of a server. */
    private Map<String, Object> state(Value i) {
        Map<String, Object> reported = new LinkedHashMap<>();
        reported.put("currentTerm", (long) at(i, "currentTerm"));
        reported.put("votedFor", vote(i));
        reported.put("role", ((StringValue) Variables.valueAt(state, "role", i)).val.toString());
        reported.put("commitIndex", (long) commit(i));
        Value log = Variables.log(state, i);
        reported.put("log", new LogSize(LogValue.length(log), Entries.lastTerm(log)));
        reported.put(TraceEvent.STORED, (long) LogValue.commonPrefix(log, Variables.stored(state, i)));
        if (reportsEverything) {
            reported.put("log", new LogChange(1, Entries.list(log)));
            reported.put("votesGranted", servers(Variables.valueAt(state, "votesGranted", i)));
            reported.put("votesRefused", servers(Variables.valueAt(state, "votesRefused", i)));
            Map<String, Long> match = new LinkedHashMap<>();
            for (String other : spec.cluster().servers()) {
                if (!other.equals(((StringValue) i).val.toString())) {
                    match.put(other, (long)
                            ((IntValue) Variables.at(Variables.valueAt(state, "matchIndex", i), other)).val);
                }
            }
            reported.put("matchIndex", match);
        }
        if (!spec.isFixed()) {
            List<Voters> inUse = List.copyOf(spec.votersReported(state, i));
            reported.put(TraceEvent.VOTERS, inUse.get(random.nextInt(inUse.size())));
        }
        return reported;
    }

    private Optional<String> vote(Value i) {
        String vote = ((StringValue) Variables.valueAt(state, "votedFor", i)).val.toString();
        return vote.isEmpty() ? Optional.empty() : Optional.of(vote);
    }

    private List<String> servers(Value set) {
        return spec.cluster().servers().stream()
                .filter(server -> set.member(spec.cluster().name(server)))
                .toList();
    }

    private Map<String, Object> fields(RecordValue message) {
        PackedMessage packet = spec.cluster().packet(message);
        Map<String, Object> fields = new LinkedHashMap<>(spec.cluster().fields(packet));
        Value entries = packet.entries;
        if (entries != null) {
            fields.put(
                    "entries",
                    reportsEverything
                            ? Entries.list(entries)
                            : new LogSize(LogValue.length(entries), Entries.lastTerm(entries)));
        }
        return fields;
    }

    /** Usually a leader, if there is one; otherwise any server. */
    private Value anyServerOrLeader() {
        for (int k = 0; k < servers && random.nextInt(8) > 0; k++) {
            Value server = spec.cluster().name(k);
            if (Variables.valueAt(state, "role", server).equals(Variables.LEADER)) {
                return server;
            }
        }
        return other();
    }

    private Value other() {
        return spec.cluster().name(random.nextInt(servers));
    }

    private int length(Value i) {
        return LogValue.length(Variables.log(state, i));
    }

    private int commit(Value i) {
        return at(i, "commitIndex");
    }

    private int at(Value i, String variable) {
        return ((IntValue) Variables.valueAt(state, variable, i)).val;
    }

    private static Value number(int number) {
        return IntValue.gen(number);
    }

    private Value upTo(int most) {
        return number(random.nextInt(most + 1));
    }

    private Value flag() {
        return random.nextInt(4) > 0 ? BoolValue.ValTrue : BoolValue.ValFalse;
    }
}
