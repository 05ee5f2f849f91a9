package dev.checkedraft.lockstep;

import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.cluster.SimulatedCluster;
import dev.checkedraft.lockstep.cluster.Violation;
import dev.checkedraft.lockstep.protocol.BadLineException;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.JavaServer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Tests interoperability in clusters that mix Java servers and a port. Each restart picks one of the two at random, so
 * each must also read the other's disk records. Only the {@link SimulatedCluster}'s checks apply; answers are not
 * compared.
 */
public final class MixedClusters implements AutoCloseable {
    private final ServerPort port;
    private final Set<Feature> features;

    /** The port's processes, one for each server that needs one. Later runs reuse them. */
    private final List<ServerPort> processes = new ArrayList<>();

    private final List<String> transcript = new ArrayList<>();
    private long portInputs = 0;

    public MixedClusters(ServerPort port, Set<Feature> features) {
        this.port = port;
        this.features = features;
    }

    /**
     * Simulates one mixed cluster under faults, and checks that it then recovers.
     *
     * @throws Violation if the cluster gives a wrong answer, or stalls
     * @throws BadLineException if an answer of the port is malformed
     * @throws ServerPort.Failed if the port gives no answer
     */
    public void run(long seed) {
        transcript.clear();
        Map<String, ServerPort> assigned = new HashMap<>();
        SeededRandom choice = new SeededRandom(~seed);
        SimulatedCluster.runToRecovery(new SeededRandom(seed), features, id -> {
            if (choice.oneIn(2)) {
                return withTranscript(id + " (Java)", new JavaServer()::answer);
            }
            ServerPort process = assigned.computeIfAbsent(id, key -> process(assigned.size()));
            return withTranscript(id + " (port)", input -> {
                portInputs++;
                return process.ask(input);
            });
        });
    }

    private ServerPort process(int number) {
        if (number == processes.size()) {
            processes.add(port.newInstance());
        }
        return processes.get(number);
    }

    private UnaryOperator<String> withTranscript(String server, UnaryOperator<String> answers) {
        return input -> {
            transcript.add(server + ": " + input);
            String answer = answers.apply(input);
            transcript.set(transcript.size() - 1, server + ": " + input + " => " + answer);
            return answer;
        };
    }

    /** The inputs and answers of all servers in the last run. */
    public List<String> transcript() {
        return transcript;
    }

    /** How many inputs the port was sent in all runs. */
    public long portInputs() {
        return portInputs;
    }

    @Override
    public void close() {
        processes.forEach(ServerPort::close);
    }
}
