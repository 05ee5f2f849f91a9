package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.Voters;
import dev.checkedraft.options.PreVoting;
import dev.checkedraft.options.Transfer.TimeoutNow;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.FullPort;
import dev.checkedraft.port.JavaPort;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** For a port with a broken option, the report names the rule that it broke. */
class BrokenOptionsTest {
    enum Broken {
        REFUSES_VOTERS(Extra.MEMBERS, "rejects the configuration", () -> new Server() {
            @Override
            Answer changedVoters(Voters next, Answer answer) {
                return Answer.refused("not now");
            }
        }),
        REFUSES_TRANSFER(Extra.TRANSFER, "is leader, but refuses to transfer leadership to", () -> new Server() {
            @Override
            Answer transferred(Answer answer) {
                return Answer.refused("not now");
            }
        }),
        ACCEPTS_ANY_TRANSFER(Extra.TRANSFER, "which it must reject", () -> new Server() {
            @Override
            Answer transferred(Answer answer) {
                return answer.error() == null ? answer : Answer.did(null);
            }
        }),
        SENDS_NO_TIMEOUT_NOW(Extra.TRANSFER, "which is caught up, but does not send TimeoutNow", () -> new Server() {
            @Override
            Answer ticked(Answer answer) {
                return sending(answer, message -> Map.of());
            }
        }),
        IGNORES_TIMEOUT_NOW(Extra.TRANSFER, "received a TimeoutNow from its leader", () -> new Server() {
            @Override
            public Answer receive(TimeoutNow message) {
                return Answer.did(null);
            }
        }),
        REFUSES_EVERY_PRE_VOTE(
                Extra.PRE_VOTE,
                "although it has no active leader and its own log is not more up-to-date",
                () -> new Server() {
                    @Override
                    Answer sentOptionMessages(Answer answer) {
                        return sending(answer, message -> with(message, "voteGranted", false));
                    }
                }),
        IGNORES_PRE_VOTE(Extra.PRE_VOTE, "did not answer a PreVote with one PreVoteResponse", () -> new Server() {
            @Override
            Answer sentOptionMessages(Answer answer) {
                return sending(answer, message -> Map.of());
            }
        }),
        GRANTS_PRE_VOTE_AS_LEADER(Extra.PRE_VOTE, "though it is the leader", () -> new Server() {
            @Override
            Answer sentOptionMessages(Answer answer) {
                return "Leader".equals(answer.state().get("role"))
                        ? sending(answer, message -> with(message, "voteGranted", true))
                        : answer;
            }
        }),
        SENDS_PRE_VOTE_OF_OLD_TERM(Extra.PRE_VOTE, "sent a PreVote that is not for its next term", () -> new Server() {
            @Override
            Answer ticked(Answer answer) {
                return sending(answer, message -> with(message, "term", 0L));
            }
        });

        final Extra extra;
        final String report;

        @SuppressWarnings("ImmutableEnumChecker") // the suppliers hold nothing
        final Supplier<Server> nodes;

        Broken(Extra extra, String report, Supplier<Server> nodes) {
            this.extra = extra;
            this.report = report;
            this.nodes = nodes;
        }
    }

    @ParameterizedTest
    @EnumSource
    void reportNamesBrokenOption(Broken broken) {
        ConformOptions options = ConformOptions.DEFAULT
                .withRuns(100, 200)
                .withPatience(PortingKit.PATIENCE, Duration.ZERO)
                .withExtras(Set.of(broken.extra));
        ConformReport report = Conformance.check(broken.nodes, options);
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertTrue(report.text().contains(broken.report), report.text());
    }

    /** The port starts an election at the next tick after an AppendEntries from its leader. */
    @Test
    void reportNamesMessageThatShouldHaveResetElectionTimer() {
        Supplier<Server> hasty = () -> new Server() {
            private boolean heard = false;

            @Override
            public Answer receive(Message message) {
                heard |= message.kind() == MessageKind.APPEND_ENTRIES;
                return super.receive(message);
            }

            @Override
            public Answer tick() {
                boolean stands = heard;
                heard = false;
                return stands ? electionTimeout() : super.tick();
            }
        };
        ConformOptions options =
                ConformOptions.DEFAULT.withRuns(20, 200).withPatience(PortingKit.PATIENCE, Duration.ZERO);
        ConformReport report = Conformance.check(hasty, options);
        assertTrue(
                report.text().contains("starts an election 1 tick after its election timer was reset"), report.text());
        assertTrue(
                report.details().get(0).startsWith("its election timer was last reset by an AppendEntries from n"),
                report.details()::toString);
    }

    /** The Java core with methods that can change its answers. */
    static class Server implements FullPort {
        private final JavaPort core = new JavaPort();

        Answer changedVoters(Voters next, Answer answer) {
            return answer;
        }

        Answer transferred(Answer answer) {
            return answer;
        }

        Answer ticked(Answer answer) {
            return answer;
        }

        Answer sentOptionMessages(Answer answer) {
            return answer;
        }

        /** Returns the answer with changed option messages. An empty message is omitted. */
        static Answer sending(Answer answer, UnaryOperator<Map<String, Object>> change) {
            List<Map<String, Object>> send = Stream.concat(
                            answer.messages().stream(),
                            answer.advice().stream().map(change).filter(message -> !message.isEmpty()))
                    .toList();
            return new Answer(
                    answer.saysAction(),
                    answer.action(),
                    answer.persist(),
                    send,
                    answer.apply(),
                    answer.state(),
                    answer.error(),
                    false,
                    false,
                    Set.of(),
                    List.of(),
                    false);
        }

        static Map<String, Object> with(Map<String, Object> message, String field, Object value) {
            Map<String, Object> other = new LinkedHashMap<>(message);
            other.put(field, value);
            return other;
        }

        @Override
        public Set<Extra> extras() {
            return core.extras();
        }

        @Override
        public Answer start(Config config, DurableState durable, Set<Extra> with) {
            return core.start(config, durable, with);
        }

        @Override
        public Answer tick() {
            return ticked(core.tick());
        }

        @Override
        public Answer electionTimeout() {
            return core.electionTimeout();
        }

        @Override
        public Answer heartbeat() {
            return core.heartbeat();
        }

        @Override
        public Answer receive(Message message) {
            return core.receive(message);
        }

        @Override
        public Answer propose(String value) {
            return core.propose(value);
        }

        @Override
        public Answer changeVoters(Voters next) {
            return changedVoters(next, core.changeVoters(next));
        }

        @Override
        public Answer transfer(String to) {
            return transferred(core.transfer(to));
        }

        @Override
        public Answer receive(PreVoting.Message message) {
            return sentOptionMessages(core.receive(message));
        }

        @Override
        public Answer receive(TimeoutNow message) {
            return core.receive(message);
        }
    }
}
