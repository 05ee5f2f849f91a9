package dev.checkedraft.lean.core;

import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.kernel.Body;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A random schedule for a cluster of kernels on the JVM. Its network reorders, duplicates and misdelivers packets. */
final class RandomKernelRun {
    private RandomKernelRun() {}

    /** Returns the lines of a file for {@code KernelReplay.lean}. */
    static List<String> record(long seed, int calls, Consumer<String> count) {
        Random random = new Random(SplitMix64.mix(seed));
        RandomArguments any = new RandomArguments(random);
        List<String> keys = Stream.concat(RandomArguments.SERVERS.stream(), RandomArguments.SNAPSHOTS.stream())
                .toList();
        List<String> lines = new ArrayList<>(List.of(LeanJson.of(keys).toString()));
        List<RandomCaller> servers = RandomArguments.VOTERS.stream()
                .map(id -> new RandomCaller(new RecordedKernel(id, keys, lines, count), any, count))
                .toList();
        List<Body> undelivered = new ArrayList<>();
        while (lines.size() <= calls) {
            List<RandomCaller> leaders =
                    servers.stream().filter(RandomCaller::isLeader).toList();
            RandomCaller server = any.of(leaders.isEmpty() || any.oneIn(3) ? servers : leaders);
            if (random.nextInt(1 + undelivered.size()) == 0) {
                server.step(leaders.isEmpty());
            } else {
                Body packet = undelivered.remove(random.nextInt(undelivered.size()));
                int recipient = RandomArguments.VOTERS.indexOf(packet.to());
                if (recipient >= 0) {
                    server = servers.get(recipient);
                }
                server.receive(packet);
                any.remember(packet);
            }
            undelivered.addAll(server.flushSome());
        }
        return lines;
    }
}
