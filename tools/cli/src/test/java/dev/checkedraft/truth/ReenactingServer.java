package dev.checkedraft.truth;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.existing.Deeds;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.truth.ErringRaft.Message;
import dev.checkedraft.truth.ErringRaft.State;
import dev.checkedraft.truth.ErringRun.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** An adapter that answers each input of {@link #schedule} with its server's next step in an {@link ErringRun}. */
final class ReenactingServer implements RaftServer {
    private final ErringRun run;
    private List<Step> own = List.of();
    private int taken;
    private State state = State.initial("");
    private Deeds did = new Deeds();

    private ReenactingServer(ErringRun run) {
        this.run = run;
    }

    static Supplier<ReenactingServer> of(ErringRun run) {
        return () -> new ReenactingServer(run);
    }

    /** A schedule with one input for each step. A tick stands for every step that a server takes of its own accord. */
    static String schedule(ErringRun run) {
        List<String> lines = new ArrayList<>(List.of("nodes " + run.servers.size()));
        if (run.changesVoters()) {
            lines.add("voters " + run.firstVoters.size());
        }
        List<Message> sent = new ArrayList<>();
        for (Step step : run.steps) {
            Message received = step.received();
            if (received != null && step.isDelivery()) {
                String link = link(received);
                long ordinal = sent.subList(0, sent.indexOf(received) + 1).stream()
                        .filter(message -> link(message).equals(link))
                        .count();
                lines.add("deliver " + link + " " + ordinal);
            } else if (step.event().equals("ChangeVoters")) {
                lines.add("change-voters " + step.node() + " " + step.value());
            } else {
                lines.add(Map.of("Restart", "crash %1$s\nrestart %1$s", "Propose", "propose %s " + step.value())
                        .getOrDefault(step.event(), "tick %s")
                        .formatted(step.node()));
            }
            sent.addAll(run.copiesOf(step));
        }
        return lines.stream().collect(Collectors.joining("\n", "", "\n"));
    }

    private static String link(Message message) {
        return message.text("from") + " " + message.text("to") + " "
                + message.text("type").replace("Heartbeat", "AppendEntries");
    }

    /** Each record on the disk is the number of steps that the server has taken. */
    @Override
    public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
        did = deeds;
        own = run.steps.stream().filter(step -> step.node().equals(config.id())).toList();
        state = State.initial(config.id());
        if (!disk.isEmpty()) {
            taken = (Integer) disk.get(disk.size() - 1);
        }
        if (taken < own.size() && own.get(taken).event().equals("Restart") && !disk.isEmpty()) {
            takeStep();
        } else {
            did.wrote(0);
            did.synced();
        }
    }

    private void takeStep() {
        Step step = own.get(taken++);
        State before = step.before();
        state = step.after();
        List<Entry> log = state.log();
        Deeds.Written written = did.wrote(taken);
        if (state.term() != before.term() || !state.vote().equals(before.vote())) {
            written.term(state.term(), state.vote().isEmpty() ? null : state.vote());
        }
        if (!log.equals(before.log())) {
            int same = Recording.commonLength(before.log(), log);
            written.log(same + 1L, log.subList(same, log.size()));
        }
        did.synced();
        run.copiesOf(step).forEach(message -> did.sent(message, describe(message)));
    }

    private static MessageFields describe(Message m) {
        String from = m.text("from");
        String to = m.text("to");
        return switch (m.text("type")) {
            case "RequestVote" ->
                MessageFields.requestVote(m.term(), from, to, m.number("lastLogIndex"), m.number("lastLogTerm"));
            case "RequestVoteResponse" -> MessageFields.requestVoteResponse(m.term(), from, to, m.is("voteGranted"));
            case "AppendEntriesResponse" ->
                MessageFields.appendEntriesResponse(m.term(), from, to, m.is("success"), m.number("matchIndex"));
            case "Heartbeat" -> MessageFields.heartbeat(m.term(), from, to, m.number("leaderCommit"));
            default ->
                MessageFields.appendEntries(
                        m.term(),
                        from,
                        to,
                        m.number("prevLogIndex"),
                        m.number("prevLogTerm"),
                        m.entries(),
                        m.number("leaderCommit"));
        };
    }

    @Override
    public StateFields state() {
        StateFields fields = new StateFields()
                .currentTerm(state.term())
                .votedFor(state.vote().isEmpty() ? null : state.vote())
                .role(state.role())
                .commitIndex(state.commit());
        return run.changesVoters() ? fields.voters(Voters.of(run.votersOf(state))) : fields;
    }

    @Override
    public List<String> abilities() {
        return run.changesVoters() ? List.of("members", "learners") : List.of();
    }

    @Override
    public boolean changesVotersOnAppend() {
        return true;
    }

    @Override
    public void changeVoters(Voters next) {
        takeStep();
    }

    @Override
    public void tick() {
        takeStep();
    }

    @Override
    public void receive(Object message) {
        takeStep();
    }

    @Override
    public void propose(String value) {
        takeStep();
    }
}
