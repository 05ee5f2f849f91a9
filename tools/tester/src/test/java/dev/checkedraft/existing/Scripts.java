package dev.checkedraft.existing;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Voters;
import dev.checkedraft.schedule.Schedule;
import java.util.List;
import java.util.function.Supplier;

/** Schedules for {@link ScriptedServer}, and their results. */
final class Scripts {
    static final String ELECTION = """
        timeout n1
        deliver n1 n2 RequestVote 1
        deliver n2 n1 RequestVoteResponse 1
        """;

    static final Voters THREE = Voters.of(List.of("n1", "n2", "n3"));

    /** n1 adds n4 at index 1, removes it at index 2, and appends x. Then n2 has all entries, and n3 only two. */
    static final String TWO_CHANGES = "nodes 4\nvoters 3\n" + ELECTION + """
        change-voters n1 n1 n2 n3 n4
        """ + replication("n2", 1) + """
        change-voters n1 n1 n2 n3
        propose n1 x
        """
            + replication("n2", 3) + replication("n3", 2);

    private Scripts() {}

    /** The decisions by which a follower gets the leader's AppendEntries of this number, and responds. */
    static String replication(String follower, int number) {
        int response = follower.equals("n2") && number > 1 ? 2 : 1;
        return "deliver n1 %1$s AppendEntries %2$d\ndeliver %1$s n1 AppendEntriesResponse %3$d\n"
                .formatted(follower, number, response);
    }

    static ConformReport run(String schedule, Supplier<RaftServer> servers) {
        return Conformance.redrive(servers, ConformOptions.DEFAULT, Schedule.parse(schedule));
    }

    /** The values that the events of n1 report for a field, in order. */
    static List<Object> reported(ConformReport report, String field) {
        return report.mustConform().events().stream()
                .filter(event -> event.node().equals("n1") && event.state().containsKey(field))
                .map(event -> event.state().get(field))
                .toList();
    }
}
