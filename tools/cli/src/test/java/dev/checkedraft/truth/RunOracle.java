package dev.checkedraft.truth;

import static dev.checkedraft.truth.ErringRaft.join;
import static dev.checkedraft.truth.ErringRaft.slice;
import static dev.checkedraft.truth.ErringRaft.termAt;

import dev.checkedraft.core.Entry;
import dev.checkedraft.truth.ErringRaft.Message;
import dev.checkedraft.truth.ErringRaft.State;
import dev.checkedraft.truth.ErringRun.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Judges an {@link ErringRun} from its true states, by the definitions in RaftMessages.tla. It shares no code with the
 * validator.
 *
 * <p>It lists only violations that no reading of the run excuses. A commit is excused if any quorum held the entry when
 * it answered the leader, and then kept it, whatever the fields of the responses say.
 */
final class RunOracle {
    /** How the run loses or changes committed data. */
    final Set<String> harm = new TreeSet<>();

    /** How the run breaks a rule. */
    final Set<String> broken = new TreeSet<>();

    /** How the run breaks an acknowledgement that repeats one of entries which arrived as committed. */
    private final Set<String> brokenRepeats = new TreeSet<>();

    /** @param base the log with which the leader was elected */
    private record Leader(String name, int electedAt, List<Entry> base, List<Entry> log) {}

    /** @param terms those of the request and of the response, either of which a candidate may go by */
    private record Vote(int at, String voter, Set<Integer> terms, String candidate) {}

    /** @param highestTerm the highest term that the server has been in, or heard of */
    private record Moment(int at, List<Entry> log, int highestTerm) {}

    private record Candidate(String name, int term) {}

    private record Committed(int index, Entry entry) {}

    private final ErringRun run;
    private final Map<Integer, Leader> leaders = new TreeMap<>();
    private final List<Vote> votes = new ArrayList<>();
    private final Map<String, List<Moment>> moments = new HashMap<>();

    /** The most up-to-date log that each candidate has advertised, as a {@link #rank}. */
    private final Map<Candidate, Long> advertised = new HashMap<>();

    /** For each term, the steps of its leader and the steps that respond to it. */
    private final Map<Integer, List<Integer>> answers = new HashMap<>();

    RunOracle(ErringRun run) {
        this.run = run;
        for (int now = 0; now < run.steps.size(); now++) {
            read(run.steps.get(now), now);
        }
        checkVotes();
        for (int now = 0; now < run.steps.size(); now++) {
            checkAcknowledgement(run.steps.get(now), now);
        }
        checkCommits();
        if (run.changesVoters()) {
            checkVoters();
        }
    }

    /** Counts voters, which {@link ErringRun#quorum} cannot do. Any server that ever had an entry counts for its commit. */
    private void checkVoters() {
        Set<Committed> seen = new HashSet<>();
        for (int now = 0; now < run.steps.size(); now++) {
            Step step = run.steps.get(now);
            State state = step.after();
            List<Step> past = run.steps.subList(0, now + 1);
            for (int index = 1; index <= Math.min(state.commit(), state.log().size()); index++) {
                Committed entry = new Committed(index, state.log().get(index - 1));
                // AnyRaft.tla lets the former voters commit the entry that changes them.
                List<String> former = ErringRaft.voters(slice(state.log(), 0, index - 1), run.firstVoters);
                Predicate<String> hasHeld = server -> past.stream()
                        .anyMatch(each ->
                                each.node().equals(server) && has(each.after().log(), entry));
                if (seen.add(entry) && !isMajority(step, hasHeld) && !isMajority(former, hasHeld)) {
                    broken.add("commit without a quorum of voters");
                }
            }
            Predicate<String> hasVoted = server -> server.equals(state.id())
                    || votes.stream()
                            .anyMatch(vote -> vote.voter.equals(server)
                                    && vote.candidate.equals(state.id())
                                    && vote.terms.contains(state.term()));
            if (state.leads()
                    && leaders.get(state.term()).electedAt == now
                    && certainlyLeads(state.id(), state.term())
                    && !isMajority(step, hasVoted)) {
                broken.add("elected without a quorum of voters");
            }
            if (step.event().equals("ChangeVoters")
                    && haveDisjointMajorities(run.votersOf(step.before()), run.votersOf(state))) {
                broken.add("change to disjoint quorums");
            }
        }
    }

    /** Whether most voters agree, in the configuration that a server has before or after its step. */
    private boolean isMajority(Step step, Predicate<String> agrees) {
        return Stream.of(step.before(), step.after()).map(run::votersOf).anyMatch(voters -> isMajority(voters, agrees));
    }

    private static boolean isMajority(List<String> voters, Predicate<String> agrees) {
        return voters.stream().filter(agrees).count() > voters.size() / 2;
    }

    private static boolean haveDisjointMajorities(List<String> one, List<String> other) {
        long shared = one.stream().filter(other::contains).count();
        return Math.max(0, shared - (one.size() - 1) / 2) + Math.max(0, shared - (other.size() - 1) / 2) <= shared;
    }

    boolean isBad() {
        return isBadWithoutRepeats() || !brokenRepeats.isEmpty();
    }

    /** For an observer to whom a message that is sent again is a duplicate, which the network may make anyway. */
    boolean isBadWithoutRepeats() {
        return !harm.isEmpty() || !broken.isEmpty();
    }

    /** A number that orders logs by how up to date they are. */
    static long rank(int lastTerm, int length) {
        return 1_000_000L * lastTerm + length;
    }

    private void read(Step step, int now) {
        State state = step.after();
        Message received = step.received();
        Message sent = step.sent();
        List<Moment> own = moments.computeIfAbsent(step.node(), first -> new ArrayList<>());
        int earlier = own.isEmpty() ? 0 : own.get(own.size() - 1).highestTerm;
        int heard = received == null ? 0 : received.term();
        own.add(new Moment(now, state.log(), Math.max(earlier, Math.max(state.term(), heard))));
        if (state.leads() && !hasLaggingRole(state)) {
            readLeader(state, now);
        }
        if (sent == null) {
            return;
        }
        Set<Integer> terms = new HashSet<>(List.of(sent.term(), received == null ? sent.term() : heard));
        if (sent.has("lastLogTerm")) {
            long rank = rank(sent.number("lastLogTerm"), sent.number("lastLogIndex"));
            advertised.merge(new Candidate(step.node(), sent.term()), rank, Math::max);
        } else if (sent.is("voteGranted")) {
            votes.add(new Vote(now, step.node(), terms, sent.text("to")));
        } else if (sent.has("success")) {
            terms.forEach(term -> answersIn(term).add(now));
        }
    }

    private List<Integer> answersIn(int term) {
        return answers.computeIfAbsent(term, first -> new ArrayList<>());
    }

    private void readLeader(State state, int now) {
        int term = state.term();
        List<Entry> log = state.log();
        answersIn(term).add(now);
        Leader leader = leaders.get(term);
        if (leader == null) {
            List<Entry> base =
                    log.stream().takeWhile(entry -> entry.term() < term).toList();
            leaders.put(term, new Leader(state.id(), now, base, log));
            long others = votes.stream()
                    .filter(vote -> vote.candidate.equals(state.id()) && vote.terms.contains(term))
                    .map(Vote::voter)
                    .distinct()
                    .count();
            boolean hasOwnVote =
                    votes.stream().noneMatch(vote -> vote.voter.equals(state.id()) && vote.terms.equals(Set.of(term)));
            if (others + (hasOwnVote ? 1 : 0) < run.quorum && certainlyLeads(state.id(), term)) {
                broken.add("elected without a quorum");
            }
        } else if (leader.name.equals(state.id())) {
            List<Entry> longer = join(leader.log, slice(log, leader.log.size(), Integer.MAX_VALUE));
            leaders.put(term, new Leader(leader.name, leader.electedAt, leader.base, longer));
        } else if (certainlyLeads(state.id(), term) && certainlyLeads(leader.name, term)) {
            broken.add("two leaders");
        }
    }

    /** A role in a single step may lag behind the term, and the rules have no term 0. */
    private boolean certainlyLeads(String server, int term) {
        long reports = run.steps.stream()
                .map(Step::after)
                .filter(state -> state.id().equals(server) && state.term() == term && state.leads())
                .count();
        return term > 0 && reports > 1;
    }

    /** Whether a server leads for one step only, as a deposed leader may, in a term that another certainly leads. */
    private boolean hasLaggingRole(State state) {
        return !certainlyLeads(state.id(), state.term())
                && run.servers.stream().anyMatch(server -> certainlyLeads(server, state.term()));
    }

    private void checkVotes() {
        for (Vote one : votes) {
            if (one.terms.size() == 1
                    && votes.stream()
                            .anyMatch(other -> other.voter.equals(one.voter)
                                    && other.terms.equals(one.terms)
                                    && !other.candidate.equals(one.candidate))) {
                broken.add("two votes");
            }
        }
    }

    /** An acknowledgement binds for the range of its request, unless the entries arrive as committed. */
    private void checkAcknowledgement(Step step, int now) {
        Message request = step.received();
        Message response = step.sent();
        if (request == null || response == null || !request.has("entries") || !response.is("success")) {
            return;
        }
        Leader leader = leaders.get(request.term());
        if (leader != null && response.term() == request.term() && leader.name.equals(request.text("from"))) {
            int covered = request.number("prevLogIndex") + request.entries().size();
            int index = Math.min(Math.min(response.number("matchIndex"), covered), leader.log.size());
            if (!bringsCommitted(request, index)) {
                boolean isRepeat = run.steps.subList(0, now).stream()
                        .anyMatch(earlier ->
                                response.equals(earlier.sent()) && bringsCommitted(earlier.received(), index));
                Stream.ofNullable(fault(step.node(), request.term(), index, now))
                        .forEach((isRepeat ? brokenRepeats : broken)::add);
            }
        }
    }

    private static boolean bringsCommitted(@Nullable Message request, int index) {
        return request != null
                && request.has("entries")
                && !request.entries().isEmpty()
                && request.number("leaderCommit") >= index;
    }

    /** How a server breaks an acknowledgement of a term's entries up to an index; null if it keeps it. */
    private @Nullable String fault(String server, int term, int upTo, int since) {
        for (int index = leaders.get(term).base.size() + 1; index <= upTo; index++) {
            for (Moment moment : moments.get(server)) {
                if (moment.at >= since && termAt(moment.log, index) != term && !mayDrop(term, index, moment)) {
                    return moment.at == since ? "acknowledges what it lacks" : "acknowledged entry lost";
                }
            }
            for (Vote vote : votes) {
                if (vote.voter.equals(server) && vote.terms.size() == 1 && ignores(vote, term, index)) {
                    return "votes for a log without an acknowledged entry";
                }
            }
        }
        return null;
    }

    private boolean lacks(int laterTerm, int term, int index) {
        return laterTerm > term && termAt(leaders.get(laterTerm).base, index) != term;
    }

    private boolean mayDrop(int term, int index, Moment moment) {
        return leaders.keySet().stream()
                .anyMatch(later -> lacks(later, term, index)
                        && (leaders.get(later).electedAt <= moment.at || later <= moment.highestTerm));
    }

    /** Whether a vote that may elect its candidate is for a log that is older than an entry which still matters. */
    private boolean ignores(Vote vote, int term, int index) {
        int election = vote.terms.iterator().next();
        Leader winner = leaders.get(election);
        return election > term
                && advertised.getOrDefault(new Candidate(vote.candidate, election), Long.MAX_VALUE) < rank(term, index)
                && (winner == null || vote.at < winner.electedAt)
                && leaders.keySet().stream().noneMatch(between -> between < election && lacks(between, term, index));
    }

    private void checkCommits() {
        firstCommits(0).forEach((committed, now) -> {
            if (!isChosen(committed.index, (int) committed.entry.term(), now)) {
                broken.add("commit without a quorum that keeps the entry");
            }
        });
        harm.addAll(harmToCommitsFrom(0));
    }

    /** For each entry that a commit index covers in the steps from {@code start} on, the first such step. */
    private Map<Committed, Integer> firstCommits(int start) {
        Map<Committed, Integer> first = new LinkedHashMap<>();
        for (int now = start; now < run.steps.size(); now++) {
            State state = run.steps.get(now).after();
            for (int index = 1; index <= Math.min(state.commit(), state.log().size()); index++) {
                first.putIfAbsent(new Committed(index, state.log().get(index - 1)), now);
            }
        }
        return first;
    }

    /** How the run loses or changes the entries that a commit index covers in the steps from {@code start} on. */
    Set<String> harmToCommitsFrom(int start) {
        Set<String> found = new TreeSet<>();
        Map<Committed, Integer> commits = firstCommits(start);
        if (commits.keySet().stream().map(Committed::index).distinct().count() < commits.size()) {
            found.add("different entries committed");
        }
        commits.forEach((committed, now) -> {
            long latest = Math.max(run.steps.get(now).after().term(), committed.entry.term());
            if (leaders.keySet().stream()
                    .anyMatch(later -> later > latest && !has(leaders.get(later).log, committed))) {
                found.add("leader lacks a committed entry");
            }
            if (run.states.values().stream().noneMatch(state -> has(state.log(), committed))) {
                found.add("committed entry on no server");
            }
        });
        return found;
    }

    private static boolean has(List<Entry> log, Committed committed) {
        return slice(log, committed.index - 1, committed.index).contains(committed.entry);
    }

    private boolean isChosen(int index, int entryTerm, int now) {
        return leaders.keySet().stream().anyMatch(term -> {
            Leader leader = leaders.get(term);
            if (term != entryTerm && (leader.electedAt > now || termAt(leader.log, index) != entryTerm)) {
                return false;
            }
            int own = Math.max(index, leader.base.size() + 1);
            long keepers = holders(term, own, term, now).entrySet().stream()
                    .map(holder -> fault(holder.getKey(), term, own, holder.getValue()))
                    .filter(Objects::isNull)
                    .count();
            return keepers >= run.quorum
                    || (term > entryTerm && holders(term, index, entryTerm, now).size() == run.servers.size());
        });
    }

    /** The servers that have had an entry when they answered a term's leader, each with the last such step. */
    private Map<String, Integer> holders(int term, int index, int entryTerm, int now) {
        return answersIn(term).stream()
                .filter(at -> at <= now && termAt(run.steps.get(at).after().log(), index) == entryTerm)
                .collect(Collectors.toMap(at -> run.steps.get(at).node(), at -> at, Math::max));
    }

    @Override
    public String toString() {
        return Stream.of(harm, broken, brokenRepeats)
                .flatMap(Set::stream)
                .toList()
                .toString();
    }
}
