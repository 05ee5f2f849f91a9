package dev.checkedraft.server;

import static dev.checkedraft.server.SpecValues.with;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.checkedraft.core.Guard;
import dev.checkedraft.spec.evaluation.Stepper.Atom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Records the client operations at one server, from its start until its crash. */
final class RequestRecorder {
    private enum Kind {
        WRITE,
        READ,
        CHANGE
    }

    /** An operation's id in the spec, and the replay of the answer DONE at an index. */
    private record Operation(long id, Kind kind, BiConsumer<SpecServer, Long> done) {}

    private static final int SAMPLE = 20;

    private final String server;
    private final ClusterRecording recording;
    private final Map<Long, Operation> byRequest = new HashMap<>();
    private final Set<Long> answered = new HashSet<>();
    private final Map<Guard.Round, List<Long>> readsByRound = new HashMap<>();
    private final List<Long> readsWithoutRound = new ArrayList<>();

    /**
     * The operations to replay: all that are appended or done. Most others are refused by a follower at once, and a sample
     * of those is enough.
     */
    private final Set<Long> replayed = new HashSet<>();

    private final Map<Atom, Long> writesByValue = new HashMap<>();

    /** The commands that the server has applied after {@code restoredIndex}, where its state machine started or was restored. */
    private final List<Command> applied = new ArrayList<>();

    private long restoredIndex;
    private boolean isReading = false;

    RequestRecorder(String server, ClusterRecording recording, long stateMachineIndex) {
        this.restoredIndex = stateMachineIndex;
        this.server = server;
        this.recording = recording;
    }

    long write(String value, LongSupplier call) {
        long id = recording.nextOperationId();
        writesByValue.put(new Atom(value), id);
        if (id % SAMPLE == 0) {
            replayed.add(id);
        }
        recording.add(server, 0, ifReplayed(id, spec -> spec.step("InvokeWrite", id, new Atom(value))));
        return request(
                call,
                new Operation(
                        id,
                        Kind.WRITE,
                        (spec, index) -> spec.step("AnswerWrite", server, with("id", id, "index", index))));
    }

    long read(LongSupplier call) {
        long id = recording.nextOperationId();
        recording.add(server, 0, ifReplayed(id, spec -> spec.step("InvokeRead", id)));
        readsWithoutRound.add(id);
        isReading = true;
        long request = request(
                call,
                new Operation(id, Kind.READ, (spec, index) -> spec.step("AnswerRead", server, with("id", id), index)));
        isReading = false;
        return request;
    }

    /** The spec has no answers to membership changes, so these are only compared with its committed log. */
    long change(Set<String> voters, LongSupplier call) {
        AtomicLong committedBefore = new AtomicLong();
        recording.add(server, 0, spec -> committedBefore.set(spec.committedLength()));
        return request(call, new Operation(recording.nextOperationId(), Kind.CHANGE, (spec, index) -> {
            assertTrue(index >= committedBefore.get(), "a membership change is done at a stale index");
            spec.expectVoters(index, Set.of(voters));
        }));
    }

    private long request(LongSupplier call, Operation operation) {
        long request = call.getAsLong();
        byRequest.put(request, operation);
        return request;
    }

    private Consumer<SpecServer> ifReplayed(long id, Consumer<SpecServer> replay) {
        return spec -> {
            if (replayed.contains(id)) {
                replay.accept(spec);
            }
        };
    }

    void appended(Atom value) {
        replayed.add(writesByValue.get(value));
    }

    void roundBegun(Guard.Round round) {
        readsByRound.put(round, List.copyOf(readsWithoutRound));
        readsWithoutRound.clear();
    }

    /** @param save here and below, the Save without which a crash undoes the step */
    void roundConfirmed(Guard.Round round, long save) {
        Object witness = with("leader", server, "term", round.term(), "number", round.number());
        for (long id : readsByRound.getOrDefault(round, List.of())) {
            recording.add(server, save, ifReplayed(id, spec -> spec.step("ReadByRound", id, witness)));
        }
    }

    void leaseRead(long drift, long save) {
        // A membership change or a transfer that has nothing to do also consults the lease.
        if (isReading) {
            long id = readsWithoutRound.remove(readsWithoutRound.size() - 1);
            recording.add(server, save, ifReplayed(id, spec -> spec.step("ReadByLease", server, id, drift)));
        }
    }

    /** Records the commands and answers of an Output. */
    void taken(Output output, long save) {
        if (output.restore() != null) {
            restoredIndex = output.restoreIndex();
            applied.clear();
        }
        applied.addAll(output.commands());
        output.answers().forEach(answer -> answered(answer, output.appliedIndex(), save));
    }

    private void answered(Answer answer, long appliedIndex, long save) {
        Operation operation = byRequest.get(answer.request());
        if (!answered.add(answer.request())) {
            recording.add(server, 0, spec -> fail(answer + " is a second answer"));
        }
        if (operation == null) {
            return; // A leadership transfer, of which the spec promises nothing.
        }
        if (recording.checksTheorems && operation.kind == Kind.READ && operation.id % SAMPLE != 0) {
            return;
        }
        if (answer.outcome() == Answer.Outcome.DONE) {
            replayed.add(operation.id);
            recording.add(server, save, spec -> {
                assertTrue(answer.index() <= appliedIndex, () -> answer + " comes before its index is applied");
                operation.done.accept(spec, answer.index());
            });
            if (recording.checksTheorems && operation.kind != Kind.CHANGE) {
                long after = restoredIndex;
                List<Command> result = applied.stream()
                        .filter(command -> command.index() <= answer.index())
                        .toList();
                recording.add(server, save, spec -> spec.expectResult(operation.id, after, result));
            }
        } else if (answer.outcome() == Answer.Outcome.REFUSED && operation.kind == Kind.WRITE) {
            recording.add(server, save, ifReplayed(operation.id, spec -> spec.step("RefuseWrite", operation.id)));
        }
    }
}
