package dev.checkedraft.conform;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.Answer.Persist;
import dev.checkedraft.port.JavaPort;
import dev.checkedraft.port.Port;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Correct ports that differ from the Java core where the protocol allows it. */
enum Variants {
    /** Persists only those of term, vote and log that changed. */
    PERSISTS_ONLY_CHANGES(() -> new Variant() {
        @Override
        Answer reported(Answer answer) {
            Persist all = answer.persist();
            Long newTerm = Objects.equals(all.currentTerm(), oldTerm) ? null : all.currentTerm();
            boolean newVote = all.saysVote() && !Objects.equals(all.votedFor(), oldVote);
            return with(answer, new Persist(newTerm, newVote, newVote ? all.votedFor() : null, all.log()));
        }
    }),
    /** Persists term, vote and the whole log in every step. */
    PERSISTS_EVERYTHING(() -> new Variant() {
        @Override
        Answer reported(Answer answer) {
            boolean started = answer.persist().isNothing() && answer.send().isEmpty() && answer.apply() == null;
            return started ? answer : with(answer, new Persist(term, true, vote, new LogChange(1, List.copyOf(log))));
        }
    }),
    /** Reports only what it persists and sends, and omits all optional fields. */
    OMITS_OPTIONAL_FIELDS(() -> new Variant() {
        @Override
        Answer reported(Answer answer) {
            return new Answer(
                    false,
                    null,
                    answer.persist(),
                    answer.send(),
                    null,
                    Map.of(),
                    answer.error(),
                    false,
                    false,
                    Set.of(),
                    List.of(),
                    false);
        }
    }),
    /** Ignores responses that arrive too late to matter, and election timeouts while it is the leader. */
    IGNORES_LATE_RESPONSES(() -> new Variant() {
        @Override
        public Answer electionTimeout() {
            return role.equals("Leader") ? Answer.did(null) : super.electionTimeout();
        }

        @Override
        public Answer receive(Message message) {
            boolean counts = message instanceof RequestVoteResponse
                    ? role.equals("Candidate")
                    : !(message instanceof AppendEntriesResponse) || role.equals("Leader");
            boolean isMine = message.to().equals(id) && servers.contains(message.from());
            boolean late = isMine && (message.term() < term || (message.term() == term && !counts));
            boolean isResponse = message instanceof RequestVoteResponse || message instanceof AppendEntriesResponse;
            return late && isResponse ? Answer.silent() : super.receive(message);
        }
    }),
    /** Reports its own matchIndex, too. */
    REPORTS_OWN_MATCH_INDEX(() -> new Variant() {
        @Override
        Answer reported(Answer answer) {
            if (!(answer.state().get("matchIndex") instanceof Map<?, ?> others)) {
                return answer;
            }
            Map<Object, Object> all = new LinkedHashMap<>(others);
            all.put(id, (long) log.size());
            Map<String, Object> state = new LinkedHashMap<>(answer.state());
            state.put("matchIndex", all);
            return new Answer(
                    answer.saysAction(),
                    answer.action(),
                    answer.persist(),
                    answer.send(),
                    answer.apply(),
                    state,
                    answer.error(),
                    false,
                    false,
                    Set.of(),
                    List.of(),
                    false);
        }
    });

    @SuppressWarnings("ImmutableEnumChecker") // the suppliers hold nothing
    final Supplier<Port> nodes;

    Variants(Supplier<Port> nodes) {
        this.nodes = nodes;
    }

    /** The Java core with its durable state. */
    private static class Variant implements Port {
        private final Port core = new JavaPort();
        String id = "";
        List<String> servers = List.of();
        String role = "Follower";
        long term;

        @Nullable
        String vote;

        final List<Entry> log = new ArrayList<>();
        long oldTerm;

        @Nullable
        String oldVote;

        Answer reported(Answer answer) {
            return answer;
        }

        @Override
        public Answer start(Config config, DurableState durable) {
            id = config.id();
            servers = config.servers();
            term = durable.hardState().currentTerm();
            vote = durable.hardState().votedFor();
            log.addAll(durable.log());
            return recorded(core.start(config, durable));
        }

        @Override
        public Answer tick() {
            return recorded(core.tick());
        }

        @Override
        public Answer electionTimeout() {
            return recorded(core.electionTimeout());
        }

        @Override
        public Answer heartbeat() {
            return recorded(core.heartbeat());
        }

        @Override
        public Answer receive(Message message) {
            return recorded(core.receive(message));
        }

        @Override
        public Answer propose(String value) {
            return recorded(core.propose(value));
        }

        private Answer recorded(Answer answer) {
            if (answer.error() != null) {
                return answer;
            }
            Persist stored = answer.persist();
            oldTerm = term;
            oldVote = vote;
            if (stored.currentTerm() != null) {
                term = stored.currentTerm();
                vote = stored.votedFor();
            }
            LogChange change = stored.log();
            if (change != null) {
                log.subList((int) change.from() - 1, log.size()).clear();
                log.addAll(change.entries());
            }
            role = String.valueOf(answer.state().get("role"));
            return reported(answer);
        }

        static Answer with(Answer answer, Persist persist) {
            return new Answer(
                    answer.saysAction(),
                    answer.action(),
                    persist,
                    answer.send(),
                    answer.apply(),
                    answer.state(),
                    answer.error(),
                    false,
                    false,
                    Set.of(),
                    List.of(),
                    false);
        }
    }
}
