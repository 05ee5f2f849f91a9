package dev.checkedraft.server;

import dev.checkedraft.lockstep.RecordedTests;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;

/** Writes the calls of one server as lockstep inputs. {@link RecordedTests} compiles it into a copy of the server. */
final class CallRecorder {
    /** Recording ends at these sizes: some tests write megabytes, or run for thousands of ticks. */
    private static final int MAX_INPUTS = 800;

    private static final int MAX_INPUT = 2_000;

    private final List<String> inputs = RecordedTests.newCase();
    private final Settings.Leases leases;
    private long clock = 0;
    private boolean isFull = false;

    CallRecorder(Settings settings, Save state, long appliedIndex, String rejoinStart) {
        leases = settings.leases();
        ServerIdentity owner = settings.owner();
        StringJoiner line = new StringJoiner(" ")
                .add(rejoinStart != null ? "rejoin" : "open")
                .add(token(owner.id()))
                .add(token(owner.firstVoters()));
        if (rejoinStart != null) {
            line.add(rejoinStart);
        } else {
            line.add(state.number == 0 ? Tokens.NONE : token(state.encode())).add(token(appliedIndex));
        }
        if (!owner.clusterName().isEmpty()) {
            line.add("clusterName=" + token(owner.clusterName()));
        }
        line.add("electionTimeout=" + settings.minElectionTimeout() + ":" + settings.maxElectionTimeout())
                .add("heartbeatInterval=" + settings.heartbeatInterval())
                .add("requestTimeout=" + settings.requestTimeout())
                .add("seed=" + token(settings.seed()))
                .add("maxPacketBytes=" + settings.maxPacketBytes())
                .add("maxBytesInFlight=" + settings.maxBytesInFlight())
                .add("maxWaitingBytes=" + settings.maxWaitingBytes())
                .add("maxKeptBytes=" + settings.maxKeptBytes())
                .add("tailBytes=" + settings.tailBytes());
        if (!leases.equals(Settings.Leases.NONE)) {
            clock = leases.clock().getAsLong();
            line.add("leases=" + leases.duration() + ":" + leases.drift()).add("clock=" + token(clock));
        }
        add(line.toString());
    }

    void record(String method, Object... arguments) {
        if (isFull) {
            return;
        }
        if (leases.clock().getAsLong() != clock) {
            clock = leases.clock().getAsLong();
            inputs.add("clock " + token(clock));
        }
        StringJoiner line = new StringJoiner(" ").add(method);
        for (Object argument : arguments) {
            if (!(argument instanceof Save)) {
                line.add(token(argument));
            }
        }
        if (!method.equals("status") || !inputs.get(inputs.size() - 1).equals("status")) {
            add(line.toString());
        }
    }

    private void add(String input) {
        isFull = inputs.size() >= MAX_INPUTS || input.length() > MAX_INPUT;
        if (!isFull) {
            inputs.add(input.intern());
        }
    }

    private static String token(Object value) {
        return switch (value) {
            case Packet packet -> Tokens.hex(packet.encode());
            case byte[] bytes -> Tokens.hex(bytes);
            case Collection<?> names -> Tokens.list(names, CallRecorder::token);
            case null, default ->
                value instanceof Long number ? Long.toUnsignedString(number) : Tokens.ofName((String) value);
        };
    }
}
