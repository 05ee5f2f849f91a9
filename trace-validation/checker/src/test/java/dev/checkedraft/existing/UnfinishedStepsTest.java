package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.ELECTION;
import static dev.checkedraft.existing.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.core.Voters;
import dev.checkedraft.trace.StateFields;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests servers that answer in the middle of a step, because they wait for their disk. */
class UnfinishedStepsTest {
    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT
            .withNodes(3)
            .withRuns(40, 200)
            .withPatience(Duration.ofSeconds(30), Duration.ofMillis(100));

    @Test
    void serverMayWaitAfterEachWrite() {
        Conformance.drive(() -> new BlockingServer(false), OPTIONS).mustConform();
    }

    @Test
    void serverMustWaitForItsLastWrite() {
        ConformReport report = Conformance.drive(() -> new BlockingServer(true), OPTIONS);
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), report::toString);
        assertTrue(report.text().contains(" Restart: "), report::toString);
    }

    /** n1 leads term 1, and is storing term 2 when another thread sends this message. Then it crashes. */
    private static ConformReport sendWhileTermIsStored(Message message) {
        String schedule =
                "nodes 3\n" + ELECTION + "timeout n2\ndeliver n2 n1 RequestVote 1\ntick n1\ncrash n1\nrestart n1\n";
        return run(schedule, () -> new ScriptedServer() {
            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
                super.start(config, with, disk, deeds);
                term = disk.size();
            }

            @Override
            public void receive(Object received) {
                if (received instanceof RequestVote request && request.term() == 2) {
                    role = "Follower";
                    term = 2;
                    did.wrote("term").term(term, null);
                } else {
                    super.receive(received);
                }
            }

            @Override
            public void tick() {
                send(message);
            }
        });
    }

    @Test
    void crashMayLoseTermThatNoMessageHasShown() {
        sendWhileTermIsStored(new AppendEntries(1, "n1", "n3", 0, 0, List.of(), 0))
                .mustConform();
        ConformReport report = sendWhileTermIsStored(new RequestVoteResponse(2, "n1", "n2", false));
        assertTrue(report.text().contains("n1 Restart: currentTerm"), report::toString);
    }

    /** A leader whose voters change once the entry is stored, if at all. */
    private static ConformReport changeVoters(boolean adopts) {
        String schedule = "nodes 4\nvoters 3\n" + ELECTION + "propose n1 x\n" + Scripts.replication("n2", 1)
                + "change-voters n1 n1 n2 n3 n4\ntick n1\n";
        return run(schedule, () -> new ScriptedServer() {
            @Override
            public boolean changesVotersOnAppend() {
                return true;
            }

            @Override
            public void changeVoters(Voters next) {
                log.add(Entry.of(term, next));
                did.wrote(next).log(log.size(), log.subList(log.size() - 1, log.size()));
            }

            @Override
            public void tick() {
                did.synced();
                voters = adopts ? log.get(log.size() - 1).voters() : voters;
            }
        });
    }

    @Test
    void votersMayChangeOnceTheirEntryIsStored() {
        changeVoters(true).mustConform();
        ConformReport report = changeVoters(false);
        assertTrue(report.text().contains("voters: spec {n1,n2,n3,n4}"), report::toString);
    }

    /** The response to a request of term 1 leaves when the server has begun to store term 2 for its own election. */
    @Test
    void responseMayLeaveAfterNextStepHasBegun() {
        run("nodes 3\ntimeout n2\ndeliver n2 n1 RequestVote 1\n", () -> new ScriptedServer() {
                    private String vote;

                    @Override
                    public void electionTimeout() {
                        vote = id;
                        super.electionTimeout();
                    }

                    @Override
                    public void receive(Object message) {
                        enterTerm(1, null);
                        did.stepped(state());
                        role = "Candidate";
                        term = 2;
                        did.wrote("term").term(term, null);
                        send(new RequestVoteResponse(1, "n1", "n2", false));
                    }

                    @Override
                    public StateFields state() {
                        return super.state().votedFor(vote);
                    }
                })
                .mustConform();
    }
}
