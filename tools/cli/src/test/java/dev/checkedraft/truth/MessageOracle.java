package dev.checkedraft.truth;

import static dev.checkedraft.truth.RunOracle.rank;

import dev.checkedraft.core.Entry;
import dev.checkedraft.truth.ErringRaft.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the rules that the messages of an {@link ErringRun} break when they are read literally, in any order. */
final class MessageOracle {
    /** The end of an advertised log. */
    private record End(int term, int index) {}

    /** @param base the terms in the log with which the leader was elected */
    private record Leader(String name, List<Integer> base) {}

    final Set<String> broken = new TreeSet<>();

    private final ErringRun run;
    private final List<Message> sent;
    private final Map<Integer, Leader> leaders = new TreeMap<>();

    MessageOracle(ErringRun run) {
        this.run = run;
        sent = run.steps.stream()
                .flatMap(step -> Stream.ofNullable(step.sent()))
                .toList();
        for (int term : new TreeSet<>(sent.stream().map(Message::term).toList())) {
            if (run.servers.stream().anyMatch(server -> choices(server, term).size() > 1)) {
                broken.add("two votes");
            }
            checkElection(term);
        }
        Map<End, String> values = new HashMap<>();
        for (Message message : sent) {
            checkEntries(message, values);
            checkCommit(message.term(), message.number("leaderCommit"));
        }
    }

    private <T> Set<T> inTerm(int term, Predicate<Message> which, Function<Message, T> what) {
        return sent.stream()
                .filter(message -> message.term() == term && which.test(message))
                .map(what)
                .collect(Collectors.toSet());
    }

    private static Predicate<Message> from(String server) {
        return message -> message.text("from").equals(server);
    }

    private Set<String> choices(String voter, int term) {
        return inTerm(term, from(voter).and(message -> message.is("voteGranted")), message -> message.text("to"));
    }

    private Set<End> advertised(String candidate, int term) {
        return inTerm(
                term,
                from(candidate).and(message -> message.has("lastLogTerm")),
                message -> new End(message.number("lastLogTerm"), message.number("lastLogIndex")));
    }

    private int acknowledged(String server, int term) {
        return inTerm(term, from(server).and(message -> message.is("success")), message -> message.number("matchIndex"))
                .stream()
                .reduce(0, Math::max);
    }

    private int termAt(int term, int index) {
        Leader leader = leaders.get(term);
        return leader != null && index <= leader.base.size() ? leader.base.get(index - 1) : term;
    }

    private void checkElection(int term) {
        Set<String> senders = inTerm(term, message -> message.has("leaderCommit"), message -> message.text("from"));
        if (senders.size() > 1) {
            broken.add("two leaders");
            return;
        }
        // A leader may have sent nothing.
        for (String candidate : senders.isEmpty() ? run.servers : senders) {
            Set<End> logs = advertised(candidate, term);
            End last = logs.stream().findFirst().orElse(new End(0, 0));
            String fault = "";
            if (logs.isEmpty() || (logs.size() > 1 && !senders.isEmpty())) {
                fault = "no single advertised log";
            } else if (!isPossible(last)) {
                fault = "advertises an impossible log";
            } else if (validVotes(candidate, term, last) < run.quorum) {
                fault = "elected without a quorum of up-to-date votes";
            } else {
                List<Integer> base = IntStream.rangeClosed(1, last.index)
                        .mapToObj(index -> termAt(last.term, index))
                        .toList();
                leaders.put(term, new Leader(candidate, base));
            }
            if (!fault.isEmpty() && !senders.isEmpty()) {
                broken.add(fault);
            }
        }
    }

    private boolean isPossible(End last) {
        Leader creator = leaders.get(last.term);
        return last.index == 0 ? last.term == 0 : creator != null && last.index > creator.base.size();
    }

    private long validVotes(String candidate, int term, End last) {
        return run.servers.stream()
                .filter(voter -> choices(voter, term).contains(candidate)
                        || (voter.equals(candidate) && choices(voter, term).isEmpty()))
                .filter(voter -> leaders.keySet().stream().noneMatch(earlier -> isOutdated(last, voter, earlier)))
                .count();
    }

    /** Whether a log lacks an entry that the voter has acknowledged in a term, and that all later leaders have had. */
    private boolean isOutdated(End last, String voter, int term) {
        return IntStream.rangeClosed(leaders.get(term).base.size() + 1, acknowledged(voter, term))
                .anyMatch(index -> rank(last.term, last.index) < rank(term, index)
                        && leaders.keySet().stream().noneMatch(later -> later > term && termAt(later, index) != term));
    }

    private void checkEntries(Message message, Map<End, String> values) {
        int index = message.number("prevLogIndex");
        boolean fits = index == 0 || termAt(message.term(), index) == message.number("prevLogTerm");
        for (Entry entry : message.entries()) {
            End position = new End((int) entry.term(), ++index);
            fits &= termAt(message.term(), index) == entry.term()
                    && values.computeIfAbsent(position, first -> entry.value()).equals(entry.value());
        }
        if (!fits) {
            broken.add("sends another log");
        }
    }

    private void checkCommit(int term, int index) {
        if (index == 0) {
            return;
        }
        Predicate<Integer> hasEntry = other -> termAt(other, index) == termAt(term, index);
        if (leaders.keySet().stream().filter(hasEntry).noneMatch(other -> isChosen(other, index))) {
            broken.add("commit without a quorum");
        }
        if (leaders.keySet().stream().anyMatch(later -> later > term && !hasEntry.test(later))) {
            broken.add("leader lacks a committed entry");
        }
    }

    private boolean isChosen(int term, int index) {
        return holders(term, Math.max(index, leaders.get(term).base.size() + 1)) >= run.quorum
                || holders(term, index) == run.servers.size();
    }

    private long holders(int term, int index) {
        return run.servers.stream()
                .filter(server -> server.equals(leaders.get(term).name) || acknowledged(server, term) >= index)
                .count();
    }
}
