package dev.checkedraft.conform.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bugs that show only while a minority stays down, or only after a leader has backed up too far. */
class OutageBugsTest {
    private static final ConformOptions OPTIONS =
            ConformOptions.DEFAULT.withPatience(ConformOptions.DEFAULT.patience(), Duration.ZERO);

    /** n1 is elected, and commits an entry with n2 and n3. */
    private static final String ELECTION = """
            require all
            timeout n1
            deliver n1 n2 RequestVote 1
            deliver n2 n1 RequestVoteResponse 1
            deliver n1 n3 RequestVote 1
            deliver n3 n1 RequestVoteResponse 1
            deliver n1 n2 AppendEntries 1
            deliver n2 n1 AppendEntriesResponse 1
            deliver n1 n3 AppendEntries 1
            deliver n3 n1 AppendEntriesResponse 1
            """;

    /** Only n1 has the entry that removes it, and with it the longest log. */
    private static final String SELF_REMOVAL =
            "nodes 4\nvoters 4\n" + ELECTION + "change-voters n1 n2 n3 n4\ncrash n1\nrestart n1\ncrash n4\n";

    /** Does not campaign once its removal is in its log, even if that entry is not committed. */
    private static final class RemovedNeverCampaigns extends JointRaft {
        @Override
        public void electionTimeout() {
            if (voters.include(id)) {
                super.electionTimeout();
            }
        }
    }

    private static final class VotesOnlyForMembers extends JointRaft {
        @Override
        protected void handle(Message m) {
            if (!(m.body() instanceof Vote) || voters.include(m.from())) {
                super.handle(m);
            }
        }
    }

    /** The leader of the first term never hears n3, so it keeps sending it the first entry. A new leader repairs that. */
    private static final class FirstLeaderIgnoresFollower extends JointRaft {
        @Override
        protected void handle(Message m) {
            if (!(m.body() instanceof Appended && m.from().equals("n3") && term == 1)) {
                super.handle(m);
            }
        }
    }

    /** Commits up to the end of its own log, rather than of the request. Its leader normally backs up just enough. */
    private static final class CommitsPastMatch extends JointRaft {
        @Override
        public List<String> abilities() {
            return List.of();
        }

        @Override
        protected void handle(Message m) {
            if (m.body() instanceof Append request && m.term() < term) {
                send(m.from(), term, new Appended(false, Math.max(1, request.prevIndex())));
                return;
            }
            super.handle(m);
            if (m.body() instanceof Append request && termAt(request.prevIndex()) == request.prevTerm()) {
                commit = Math.max(commit, Math.min(request.commit(), lastIndex()));
                while (applied < commit) {
                    applyNext();
                }
            }
        }
    }

    private static ConformReport check(Supplier<RaftServer> servers, String faults) {
        return Conformance.redrive(servers, OPTIONS, Schedule.parse(faults + "check-progress 600"));
    }

    private static void assertStalls(ConformReport report, String cause) {
        assertEquals(Grade.STALLS, report.grade(), report::text);
        assertTrue(report.text().contains(cause), report::text);
    }

    @Test
    void minorityStaysDownDuringMembershipChange() {
        assertStalls(
                check(RemovedNeverCampaigns::new, SELF_REMOVAL),
                "with only n1, n2, n3 up, which form a quorum: there is no leader");
        check(JointRaft::new, SELF_REMOVAL).mustConform();
    }

    @Test
    void leaderIsNotReplacedFirst() {
        String faults = """
                nodes 3
                max-entries 1
                require all
                timeout n1
                deliver n1 n2 RequestVote 1
                deliver n2 n1 RequestVoteResponse 1
                propose n1 a
                """;
        assertStalls(check(FirstLeaderIgnoresFollower::new, faults + "crash n2\n"), "with only n1, n3 up");
        // With all nodes up, the stall is one that "recover" reports.
        assertStalls(check(FirstLeaderIgnoresFollower::new, faults), "but n3 has 1 entry");
    }

    @Test
    void quorumOfOnlyOneConfigurationIsNotAccused() {
        String start = "nodes 5\nvoters 3\n" + ELECTION;
        check(JointRaft::new, start + "change-voters n1 n1 n2 n3 n4\ncrash n3\ncrash n4\n")
                .mustConform();
        check(JointRaft::new, start + "change-voters n1 n1 n4 n5\ncrash n4\ncrash n5\n")
                .mustConform();
        check(JointRaft::new, start + "change-voters n1 n1 n4 n5\ncrash n2\ncrash n3\n")
                .mustConform();
    }

    @Test
    void changeThatTakesEffectOnCommitIsNotChecked() {
        ConformReport report = check(PipelinedRaft::new, SELF_REMOVAL).mustConform();
        String details = String.join("\n", report.details());
        assertTrue(details.contains("not checked: progress with a minority down"), details);
    }

    /** Only n2 knows that n4 is a voter, and only n4 has the last leader's entry. */
    @Test
    void learnerNeedNotCampaign() {
        ConformReport report = check(JointRaft::new, """
                nodes 4
                voters 3
                require all
                timeout n2
                deliver n2 n1 RequestVote 1
                deliver n1 n2 RequestVoteResponse 1
                deliver n2 n1 AppendEntries 1
                deliver n1 n2 AppendEntriesResponse 1
                deliver n2 n3 AppendEntries 1
                deliver n2 n4 AppendEntries 1
                change-voters n2 n1 n2 n3 n4
                timeout n1
                deliver n1 n3 RequestVote 1
                deliver n3 n1 RequestVoteResponse 1
                deliver n1 n4 AppendEntries 1
                crash n1
                """).mustConform();
        String details = String.join("\n", report.details());
        assertTrue(details.contains("not checked: progress with a minority down"), details);
    }

    /** The spare n5 never hears of the change, so it keeps the first configuration. */
    @Test
    void finishedChangeThatTookEffectOnCommitIsChecked() {
        Supplier<RaftServer> onlyFirstCampaigns = () -> new PipelinedRaft() {
            @Override
            public void electionTimeout() {
                if (id.equals("n1")) {
                    super.electionTimeout();
                }
            }

            @Override
            protected void handle(Message m) {
                if (!id.equals("n5")) {
                    super.handle(m);
                }
            }
        };
        String change = "recover 600\nchange-voters n1 n1 n2 n3 n4\nrecover 600\n";
        assertStalls(check(onlyFirstCampaigns, "nodes 5\nvoters 3\ntimeout n1\n" + change), "which form a quorum");
    }

    @Test
    @Tag("planted")
    void defaultTestFindsStallsDuringMembershipChanges() {
        assertStalls(Conformance.drive(RemovedNeverCampaigns::new, OPTIONS), "which form a quorum");
        assertStalls(Conformance.drive(VotesOnlyForMembers::new, OPTIONS), "which form a quorum");
    }

    @Test
    @Tag("planted")
    void defaultTestFindsCommitOfStaleSuffix() {
        ConformReport report = Conformance.drive(() -> new CommitsPastMatch().as(-1, false), OPTIONS);
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
    }
}
