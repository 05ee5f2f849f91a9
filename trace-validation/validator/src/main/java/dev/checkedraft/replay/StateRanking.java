package dev.checkedraft.replay;

import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/** Ranks a state of the witness search by how well it is prepared for the elections and commits in the {@link Outlook}. */
final class StateRanking {
    /** The worth of one vote or acknowledgement that a later event needs. */
    static final int UNIT = 64;

    private final MessageSources sources;
    private final TlcValues cluster;
    private final WitnessReplay witness;
    private final Outlook outlook;
    private final int depth;
    private final SpecState state;
    private final TLCState vars;

    /** Higher is better. */
    long score;

    /** A hash of what later events can depend on. The search keeps one state for each value, so a collision only loses a state. */
    long signature;

    StateRanking(WitnessReplay witness, SpecState state) {
        sources = witness.inputs.messages();
        cluster = sources.cluster();
        this.witness = witness;
        outlook = witness.outlook;
        depth = witness.effort().depth();
        this.state = state;
        vars = state.vars();
    }

    /** Computes {@link #score} and {@link #signature}. */
    StateRanking rank() {
        score = -state.guesses().penalty();
        for (int server = 0; server < cluster.names().size(); server++) {
            rank(server);
            rankReplies(server);
        }
        return this;
    }

    private void sign(long value) {
        signature = PackedMessage.mix(signature + 1, value);
    }

    private void rank(int server) {
        Value name = cluster.name(server);
        int number = Variables.term(vars, name);
        Outlook.Term term = outlook.term(number);
        Value role = Variables.role(vars, name);
        Value log = Variables.log(vars, name);
        int vote = Variables.valueAt(vars, "votedFor", name) instanceof StringValue other
                ? cluster.names().indexOf(other)
                : PackedMessage.UNKNOWN;
        sign(number);
        sign(vote);
        sign(Variables.commitIndex(vars, name));
        sign(LogValue.length(log));
        sign(Entries.lastTerm(log));
        if (vote != PackedMessage.UNKNOWN && vote != server) {
            score += vote == term.leader ? UNIT : -UNIT;
        }
        if (role.equals(Variables.LEADER)) {
            sign(-1);
            rankLeader(server, number);
        } else if (role.equals(Variables.CANDIDATE)) {
            sign(-2);
            boolean isRejected = term.rejected.contains(server);
            if (isRejected || term.leader == server || outlook.mayContinue(number)) {
                Value votes = Variables.valueAt(vars, isRejected ? "votesRefused" : "votesGranted", name);
                score += (long) UNIT * votes.size();
                sign(votes.fingerPrint(0));
            }
        }
    }

    /** A response that a later event reports must have been sent by then. The earlier that event is, the more it counts. */
    private void rankReplies(int server) {
        int weight = 4 * UNIT;
        for (PackedMessage reply : witness.awaitedFrom(server)) {
            boolean isSent = mayBeSent(reply);
            score += isSent ? weight : 0;
            sign(isSent ? 1 : 0);
            weight = Math.max(UNIT, weight / 2);
        }
    }

    /** A leader needs a quorum for each of its next commit indexes, and one acknowledgement of exactly that index. */
    private void rankLeader(int leader, int term) {
        Value name = cluster.name(leader);
        int commit = Variables.commitIndex(vars, name);
        for (Value follower : cluster.names()) {
            sign(Math.max(commit, Variables.matchIndex(vars, name, follower)));
        }
        int weight = UNIT;
        int ahead = 0;
        for (int target : outlook.term(term).targets.tailSet(commit, false)) {
            Support support = support(leader, target);
            score += (long) weight * (support.counted - support.missing + (support.isExact ? 3 : 0));
            sign(support.isExact ? 1 : 0);
            weight = Math.max(1, weight / 2);
            if (++ahead > depth) {
                break;
            }
        }
    }

    /**
     * How close a leader is to committing exactly one index.
     *
     * @param counted the number of followers whose {@code matchIndex} has reached the index
     * @param missing how many more followers must store the entry for a majority
     * @param isExact whether an acknowledgement of exactly this index can still count
     */
    record Support(int counted, int missing, boolean isExact) {}

    Support support(int leader, int index) {
        int term = Variables.term(vars, cluster.name(leader));
        int servers = cluster.names().size();
        int counted = 0;
        int holders = 0;
        boolean isExact = false;
        for (int follower = 0; follower < servers; follower++) {
            if (follower != leader && holds(follower, index, term)) {
                int match = Variables.matchIndex(vars, cluster.name(leader), cluster.name(follower));
                counted += match >= index ? 1 : 0;
                holders++;
                isExact = isExact
                        || (match <= index && mayBeSent(PackedMessage.acknowledgement(term, follower, leader, index)));
            }
        }
        return new Support(counted, Math.max(0, servers / 2 - holders), isExact);
    }

    /** Whether a server has the entry of this term at an index. */
    boolean holds(int server, int index, int term) {
        Value log = Variables.log(vars, cluster.name(server));
        return LogValue.length(log) >= index && Entries.lastTerm(log) >= term;
    }

    private boolean mayBeSent(PackedMessage reply) {
        return sources.isSent(state, reply)
                || state.guesses().openReplies().stream().anyMatch(replies -> replies.contains(reply));
    }
}
