package dev.checkedraft.drive.check;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.safety.rules.Checked;
import dev.checkedraft.safety.rules.CommitMonitor.Permission;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.safety.rules.Promises;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.safety.rules.RuleMonitor;
import dev.checkedraft.safety.rules.RuleTranslator;
import dev.checkedraft.safety.rules.RuleViolation;
import dev.checkedraft.safety.rules.ServerFacts;
import dev.checkedraft.safety.rules.UncheckedReasons;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.ReportedMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks the five safety rules of RaftMessages.tla (docs/RULES.md) during a run. A {@link RuleTranslator} turns each
 * sent message into {@link Promises}, such as votes and acknowledgements. This class receives them, adds what the
 * nodes' logs show, and passes them to a {@link RuleMonitor}. A term's <i>base</i> is the position of the last entry
 * that its leader had when it was elected.
 */
public final class RunRules implements Promises {
    private final List<Server> servers;
    private final boolean hasStates;
    private final boolean changesVoters;
    private final RuleMonitor monitor;

    @SuppressWarnings({"nullness:assignment", "nullness:argument"}) // its constructor does not use the promises
    private final RuleTranslator translator = new RuleTranslator(this);

    private final BiConsumer<Rule, String> contradictions;

    private final Map<Position, String> sentValues = new HashMap<>();
    /** The terms that have log entries, but whose leader has sent no message that the adapter described. */
    private final Set<Long> termsWithUnseenLeader = new HashSet<>();

    private boolean hasDescribedWrites = false;
    /** The last position of the initial logs that is known to be committed. */
    private Position commonPrefixEnd = Position.EMPTY;

    /** A node and a summary of the messages it has received. */
    private final class Server implements ServerFacts {
        final NodeView node;
        final int initialLength;
        /** The highest index received in an AppendEntries, by term. */
        final Map<Long, Long> receivedUpTo = new HashMap<>();
        /** The terms seen from each sender. Used only if nodes report no states. */
        final Map<String, Set<Long>> termsHeard = new HashMap<>();
        /** The senders of messages that the adapter has not described. Used only if nodes report no states. */
        final Set<String> undescribedSenders = new TreeSet<>();
        /** The configuration with which the node campaigned, by term. */
        final Map<Long, Voters> campaignVoters = new HashMap<>();

        long highestTerm = UNKNOWN;
        /** False once a reported write has left a gap in the log. */
        boolean hasLog = true;

        Server(NodeView node) {
            this.node = node;
            initialLength = node.log().size();
        }

        List<Entry> log() {
            return hasLog ? node.log() : List.of();
        }

        @Override
        public String name() {
            return node.name();
        }

        @Override
        public long term() {
            return node.reportedTerm();
        }

        @Override
        public long highestTerm() {
            return Math.max(highestTerm, term());
        }

        @Override
        public boolean leads() {
            return node.reportsLeadership();
        }

        @Override
        public @Nullable Position last() {
            return hasLog ? node.last() : null;
        }

        @Override
        public boolean isLastCertain() {
            return hasLog && hasDescribedWrites;
        }

        @Override
        public boolean mayLoadLater() {
            return true;
        }

        @Override
        public OptionalLong lastIndexOf(long term) {
            List<Entry> log = log();
            int index = log.size();
            while (index > 0 && log.get(index - 1).term() > term) {
                index--;
            }
            return OptionalLong.of(index > 0 && log.get(index - 1).term() == term ? index : 0);
        }

        @Override
        public boolean hasOtherEntry(Position position) {
            return position.index() > node.snapshotEnd() && position.index() <= log().size() && !holds(log(), position);
        }
    }

    /** Creates the check for a cluster. {@code quorums} is null if membership can change. */
    public RunRules(
            List<? extends NodeView> nodes,
            @Nullable Quorums quorums,
            boolean hasStates,
            Consumer<RuleViolation> violations,
            BiConsumer<Rule, String> contradictions) {
        this.hasStates = hasStates;
        this.contradictions = contradictions;
        changesVoters = quorums == null;
        monitor = new RuleMonitor(
                quorums,
                changesVoters ? UncheckedReasons.MEMBERSHIP_MAY_CHANGE : UncheckedReasons.NO_VOTES,
                violations);
        @SuppressWarnings("nullness:methodref.receiver.bound") // a new server reads only its node
        List<Server> all = nodes.stream().map(Server::new).toList();
        servers = all;
    }

    /** Registers the initial logs. An entry is committed if all voters have it, or a commit index covers it. */
    public void start() {
        List<Server> voters = servers.stream()
                .filter(server -> server.node.voters().include(server.name()))
                .toList();
        for (Server server : servers) {
            learnBases(server);
            List<Entry> log = server.log();
            for (int index = 1; index <= log.size(); index++) {
                Position position = Position.in(log, index);
                monitor.commits().mayAcknowledge(server.name(), position.term(), index);
                if (index <= server.node.commitIndex()
                        || voters.stream().allMatch(voter -> holds(voter.log(), position))) {
                    monitor.commits().startWith(position);
                    commonPrefixEnd = index > commonPrefixEnd.index() ? position : commonPrefixEnd;
                }
            }
        }
        termsWithUnseenLeader.clear();
    }

    /**
     * How many elections and commits have been checked so far, and how many could not be.
     *
     * @param claimedTerms the terms in which a node has reported being leader
     * @param whyUnseen the reason to give for each election whose winner sent no message as leader
     */
    public Checked checked(Set<Long> claimedTerms, String whyUnseen) {
        Set<Long> unseen = new HashSet<>(termsWithUnseenLeader);
        claimedTerms.stream().filter(term -> !monitor.hasLeader(term)).forEach(unseen::add);
        Checked all = new Checked();
        all.add(monitor.checked());
        all.count(Checked.Subject.ELECTIONS, unseen.size(), whyUnseen);
        return all;
    }

    private Server server(String name) {
        return servers.get(NodeIds.number(name) - 1);
    }

    static boolean holds(List<Entry> log, Position position) {
        return position.index() <= log.size()
                && Position.in(log, (int) position.index()).equals(position);
    }

    // Node events -----------------------------------------------------------------------------------------------------

    public void onReceive(NodeView node, ReportedMessage message) {
        Server server = server(node.name());
        if (!hasStates) {
            server.termsHeard
                    .computeIfAbsent(message.from(), first -> new HashSet<>())
                    .add(message.term());
        }
        if (message.isFromLeader()) {
            server.highestTerm = Math.max(server.highestTerm, message.term());
            server.receivedUpTo.merge(message.term(), message.lastIndex(), Math::max);
        }
    }

    public void onSend(NodeView node, String to, @Nullable ReportedMessage message, @Nullable ReportedMessage handled) {
        Server server = server(node.name());
        hasDescribedWrites |= node.log().size() != server.initialLength;
        if (message != null) {
            translator.sends(server, message, handled != null && message.isResponseTo(handled) ? handled : null);
            return;
        }
        translator.sendsOther(server, to, node.mayHaveVotedFor(to));
        if (!hasStates) {
            // Without states, an undescribed message could be a vote or an acknowledgement for any earlier request.
            server(to).undescribedSenders.add(node.name());
            for (long heard : server.termsHeard.getOrDefault(to, Set.of())) {
                mayVote(node.name(), heard, to);
                mayAcknowledge(node.name(), heard, Long.MAX_VALUE);
            }
        }
    }

    /**
     * Notes that a node has applied an entry, which shows that the node treats it as committed.
     *
     * @param term the term of the applied entry, which a port reports; {@code UNKNOWN} for an adapter
     */
    public void onApply(NodeView node, long index, long term, String value) {
        Server server = server(node.name());
        List<Entry> log = server.log();
        // A node may apply an entry before persisting it, so take the term from its log only if the value there
        // matches. All no-ops have the same value, so a no-op needs other evidence of its term.
        Entry own = index <= log.size() ? log.get((int) index - 1) : null;
        if (own != null
                && own.value().equals(value)
                && (own.term() == term || !own.isNoOp() || (server.leads() && server.term() == own.term()))) {
            commit(node.name(), own.term(), index, true);
        } else if (!value.isEmpty() && !hasDescribedWrites && log.size() == server.initialLength) {
            monitor.forgetLogs(); // the adapter evidently does not describe its log writes
            monitor.commits().commit(node.name(), Position.unknownAt(index), true);
        }
    }

    /** Whether the Commit rule would now let a server apply the entry at a position. */
    public Permission mayApply(Position position) {
        servers.stream().filter(server -> holds(server.log(), position)).forEach(this::learnBases);
        Permission permission = monitor.commits().mayApply(position);
        return permission == Permission.DENIED && isOldAndFullyReplicated(position, latestTerm())
                ? Permission.GRANTED
                : permission;
    }

    /** Notes that a node has acknowledged the write at a position to a client, which {@link #mayApply} allows. */
    public void onReply(String name, Position position) {
        monitor.commits().commit(name, position, !isOldAndFullyReplicated(position, latestTerm()));
    }

    /** The highest term of any server; {@code MAX_VALUE} if a server reports none. */
    private long latestTerm() {
        return servers.stream()
                .mapToLong(server -> server.term() == UNKNOWN ? Long.MAX_VALUE : server.term())
                .max()
                .orElse(0);
    }

    public void onLogGap(NodeView node) {
        contradictions.accept(
                Rule.LOG,
                node.name() + " writes entries after a gap: its log has only "
                        + node.log().size() + " entries");
        server(node.name()).hasLog = false;
    }

    /** Checks, after an input, that a node's writes have removed no entry that it must keep. */
    public void checkKept(NodeView node) {
        Server server = server(node.name());
        if (server.isLastCertain() && !holds(server.log(), monitor.votes().mustKeep(node.name()))) {
            learnBases(server); // the node's own log may be the first evidence of a leader that lacks the entry
            Position owed = monitor.votes().mustKeep(node.name());
            if (owed.index() > node.snapshotEnd() && !holds(server.log(), owed)) {
                contradict(Rule.UP_TO_DATE, node.name() + " must keep " + owed + ", but is reported to lack it");
            }
        }
    }

    /** Checks that a crash has lost no entry that the node must keep; {@code before} is its log before the crash. */
    public void onCrash(NodeView node, List<Entry> before) {
        if (server(node.name()).hasLog) {
            monitor.votes()
                    .crash(
                            node.name(),
                            position -> position.index() > node.snapshotEnd()
                                    && holds(before, position)
                                    && !holds(node.log(), position));
        }
    }

    // Callbacks from the RuleTranslator -------------------------------------------------------------------------------

    /** Infers each term's base from a server's log, since a leader may send no message, as a sole voter does. */
    private void learnBases(Server server) {
        learnBases(server, server.log().size());
    }

    private void learnBases(Server server, int upTo) {
        List<Entry> log = server.log();
        Position lastBase =
                upTo == 0 ? Position.EMPTY : monitor.base(log.get(upTo - 1).term());
        if (lastBase != null && lastBase.isKnown()) {
            return;
        }
        for (int index = 1; index <= upTo; index++) {
            Position before = Position.in(log, index - 1);
            long term = log.get(index - 1).term();
            if (term != before.term()) {
                if (monitor.base(term) == null) {
                    termsWithUnseenLeader.add(term);
                }
                // Entries that are only known from a snapshot do not show where a term begins.
                boolean isExactStart = index > server.node.snapshotEnd();
                monitor.learn(term, isExactStart ? before : Position.unknownAt(server.node.snapshotEnd() - 1));
            }
        }
    }

    @Override
    public void contradict(Rule rule, String text) {
        if (hasDescribedWrites
                || servers.stream().anyMatch(server -> server.node.log().size() != server.initialLength)) {
            contradictions.accept(rule, text);
        } else {
            monitor.forgetLogs();
        }
    }

    @Override
    public void unclear(String server, long term) {
        // Nothing to do: a described message has all its fields.
    }

    @Override
    public void lacksSender(long term) {}

    @Override
    public void lacksTerm() {}

    @Override
    public void ask(String candidate, long term, Position last) {
        Server server = server(candidate);
        server.highestTerm = Math.max(server.highestTerm, term);
        if (changesVoters) {
            server.campaignVoters.computeIfAbsent(term, first -> server.node.voters());
        }
        learnBases(server);
        // Some implementations bootstrap with committed entries in the term of their first election.
        if (last.term() != term || last.index() > commonPrefixEnd.index()) {
            monitor.votes().ask(candidate, term, last);
        }
    }

    @Override
    public void mayVote(String voter, long term, String candidate) {
        monitor.votes().mayVote(voter, term, candidate);
    }

    @Override
    public void vote(String voter, long term, String candidate) {
        monitor.votes().vote(voter, term, candidate);
    }

    @Override
    public void lead(String leader, long term, @Nullable ReportedMessage request) {
        Server server = server(leader);
        Position knownBase = monitor.base(term);
        if (monitor.leads(leader, term) && knownBase != null && knownBase.isKnown()) {
            return;
        }
        Position advertised = monitor.votes().advertised(leader, term);
        Position base = advertised != null ? advertised : inferBase(server, term, request);
        Voters voters = server.campaignVoters.get(term);
        // The monitor counts no quorums if membership can change, so record here that the leader needed its own vote.
        if (voters != null
                && !monitor.hasLeader(term)
                && voters.include(leader)
                && !voters.isQuorum(monitor.votes().votersOf(leader, term))) {
            monitor.votes().vote(leader, term, leader);
        }
        monitor.lead(leader, term, base, advertised != null ? List.of() : List.copyOf(server.undescribedSenders));
        if (monitor.leads(leader, term)) {
            monitor.learn(term, base);
            termsWithUnseenLeader.remove(term);
        }
    }

    /** Infers a term's base from its leader's AppendEntries or log. The result may be an unknown position. */
    private Position inferBase(Server server, long term, @Nullable ReportedMessage request) {
        List<Entry> log = server.log();
        int first = (int) server.lastIndexOf(term).orElseThrow();
        while (first > 1 && log.get(first - 2).term() == term) {
            first--;
        }
        if (first > 1) {
            learnBases(server, first - 1);
        }
        if (request != null) {
            Position before = Position.of(request.logTerm(), request.logIndex());
            for (Entry entry : request.entries()) {
                if (entry.term() == term && before.isKnown() && before.term() < term) {
                    return before;
                }
                before = new Position(entry.term(), before.index() + 1);
            }
        }
        return first > server.node.snapshotEnd() ? Position.in(log, first - 1) : Position.unknownAt(Integer.MAX_VALUE);
    }

    @Override
    public boolean mayLead(String server, long term) {
        Server own = server(server);
        boolean isSecondLeader = monitor.hasLeader(term) && own.leads() && own.term() == term;
        if (isSecondLeader || monitor.isElected(server, term)) {
            lead(server, term, null);
        }
        return monitor.leads(server, term);
    }

    @Override
    public void send(long term, ReportedMessage request, long upTo) {
        if (request.entries().isEmpty()) {
            monitor.send(term, new Position(request.lastTerm(), request.lastIndex()));
        }
        long index = request.logIndex();
        int count = Math.clamp(upTo - index, 0, request.entries().size());
        for (Entry entry : request.entries().subList(0, count)) {
            Position position = new Position(entry.term(), ++index);
            monitor.send(term, position);
            // A witness gets entries without their values.
            if (!entry.isNoOp()
                    && !entry.value().equals(sentValues.computeIfAbsent(position, first -> entry.value()))) {
                monitor.sendOtherValue(term, position);
            }
        }
    }

    /** Records a possible acknowledgement, capped at what the server has received or has in its log. */
    @Override
    public void mayAcknowledge(String name, long term, long index) {
        Server server = server(name);
        long limit = Math.max(
                server.receivedUpTo.getOrDefault(term, 0L),
                server.lastIndexOf(term).orElseThrow());
        monitor.commits().mayAcknowledge(name, term, Math.min(index, limit));
    }

    @Override
    public void acknowledge(String server, long term, long index) {
        monitor.commits().acknowledge(server, term, index);
    }

    @Override
    public long lastOlderEntry(long term) {
        Position base = monitor.base(term);
        return base == null ? Long.MAX_VALUE : base.index();
    }

    @Override
    public void announce(String leader, long term, long index) {
        if (!hasDescribedWrites && index > server(leader).initialLength) {
            monitor.forgetLogs();
        }
        Position position = monitor.positionAt(term, index);
        monitor.commits().commit(leader, position, !isOldAndFullyReplicated(position, term));
        monitor.commits().announce(term, position);
    }

    @Override
    public void commit(String name, long logTerm, long index, boolean isCertain) {
        Server server = server(name);
        if (servers.size() == 1) {
            lead(name, logTerm, null); // a single node sends no message that would show its leadership
        }
        learnBases(server);
        Position position = new Position(logTerm, index);
        long currentTerm = server.term() == UNKNOWN ? Long.MAX_VALUE : server.term();
        monitor.commits().commit(name, position, !isOldAndFullyReplicated(position, currentTerm));
    }

    /** Whether an entry is of an earlier term and on all servers, which makes it committed (Raft paper, 5.4.2). */
    private boolean isOldAndFullyReplicated(Position position, long currentTerm) {
        return position.term() < currentTerm
                && servers.stream().allMatch(server -> !server.hasLog || holds(server.log(), position));
    }
}
