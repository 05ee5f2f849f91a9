package dev.checkedraft.cluster.torture;

import dev.checkedraft.cluster.FreePorts;
import dev.checkedraft.cluster.NodeProcess;
import dev.checkedraft.cluster.TraceParts;
import dev.checkedraft.cluster.server.Member;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Runs a cluster's nodes as processes, with a {@link Proxy} between each two nodes for each direction. */
final class ClusterProcesses implements Closeable {
    private static final Pattern LEADER_LINE = Pattern.compile(": leader of term ([0-9]+)");

    private final Path data;
    private final List<Member> members;
    private final Map<Link, Proxy> proxies = new HashMap<>();
    private final Map<String, Path> directories = new TreeMap<>();
    private final Map<String, NodeProcess> running = new TreeMap<>();
    private final PrintWriter output;

    /** The last line that each node printed. */
    private final Map<String, String> lastLines = new ConcurrentHashMap<>();

    /** The nodes that have reported, since their last start, that they serve clients. */
    private final Set<String> serving = ConcurrentHashMap.newKeySet();

    /** The nodes that have received the cluster's state since their last start, because their disks were empty. */
    private final Set<String> restored = ConcurrentHashMap.newKeySet();

    /** The highest term for which a node has reported that it leads. */
    private volatile long term = 0;

    /** The leader of {@link #term}; empty if there was none, or it has been restarted. */
    private volatile String leader = "";

    private final @Nullable PlantedFault plant;
    private final boolean lease;
    private final boolean hasHostDefaults;

    private record Link(String from, String to) {}

    ClusterProcesses(int count, Path data, @Nullable PlantedFault plant, boolean lease, boolean hasHostDefaults)
            throws IOException {
        this.hasHostDefaults = hasHostDefaults;
        this.data = data;
        this.lease = lease;
        this.plant = plant;
        output = new PrintWriter(Files.newBufferedWriter(data.resolve("nodes.out")), true);
        members = FreePorts.members(count);
        members.forEach(member -> directories.put(member.id(), data.resolve(member.id())));
        for (Member from : members) {
            for (Member to : members) {
                if (!from.equals(to)) {
                    proxies.put(new Link(from.id(), to.id()), Proxy.to(to.peerPort()));
                }
            }
        }
    }

    /** Whether leaders answer reads under a lease. */
    boolean hasLeases() {
        return lease;
    }

    boolean areTraced() {
        return !hasHostDefaults;
    }

    List<String> ids() {
        return members.stream().map(Member::id).toList();
    }

    String url(String id) {
        return urls().get(ids().indexOf(id));
    }

    List<String> urls() {
        return members.stream().map(Member::url).toList();
    }

    Path directory(String id) {
        return directories.getOrDefault(id, data);
    }

    /** Gives a stopped node an empty disk, by switching it to a new directory. */
    void replaceDisk(String id) {
        directories.put(id, TraceParts.newDisk(directory(id)));
    }

    /**
     * Runs a node once, so that its JVM archives the classes that it has loaded. Later starts, which take most of the
     * time of a torture run, then need a third less CPU time.
     */
    void archiveClasses() throws IOException, InterruptedException {
        String id = ids().get(0);
        // Only this start writes the archive. With a full disk, writing it would fail and change the exit code.
        start(id, directory(id), "-XX:ArchiveClassesAtExit=" + classArchive());
        awaitServing(id);
        process(id).stop();
    }

    /** Starts a node that is not running. */
    void start(String id) throws IOException {
        start(id, directory(id));
    }

    private Path classArchive() {
        return data.resolve("classes.jsa");
    }

    /** Starts a node with a data directory that may belong to another node. */
    void start(String id, Path nodeData) throws IOException {
        start(id, nodeData, Files.exists(classArchive()) ? "-XX:SharedArchiveFile=" + classArchive() : "-Xshare:auto");
    }

    private void start(String id, Path nodeData, String archive) throws IOException {
        serving.remove(id);
        restored.remove(id);
        leader = leader.equals(id) ? "" : leader;
        String peers = members.stream().map(to -> seenFrom(id, to).text()).collect(Collectors.joining(","));
        List<String> arguments = new ArrayList<>(List.of(
                "--with-parent", "--id", id, "--peers", peers, "--data", nodeData.toString(), "--trace-part", "1"));
        arguments.addAll(List.of("--voters", String.join(",", ids())));
        if (hasHostDefaults) {
            arguments.addAll(List.of("--no-trace", "--no-repair"));
        }
        if (lease) {
            arguments.add("--lease");
        }
        if (ids().indexOf(id) % 2 == 1) {
            // Every second node forwards requests. The others redirect their clients to the leader.
            arguments.add("--forward");
        }
        if (plant != null) {
            arguments.addAll(List.of("--plant", plant.name()));
        }
        Consumer<String> lines = line -> handleLine(id, line);
        running.put(id, NodeProcess.start(FaultyNode.class.getName(), arguments, lines, "-Xlog:disable", archive));
    }

    private void handleLine(String id, String line) {
        output.println(line);
        lastLines.put(id, line);
        if (line.contains(" for clients, ")) {
            serving.add(id);
        }
        if (line.contains(", and takes part")) {
            restored.add(id);
        }
        Matcher leaderLine = LEADER_LINE.matcher(line);
        if (leaderLine.find()) {
            synchronized (this) {
                long nodeTerm = Long.parseLong(String.valueOf(leaderLine.group(1)));
                leader = nodeTerm > term ? id : leader;
                term = Math.max(nodeTerm, term);
            }
        }
    }

    /** The node that last became leader; empty if there was none, or it was restarted. */
    String leader() {
        return leader;
    }

    /** Waits until a started node serves clients or has ended. Returns whether it serves. */
    boolean awaitServing(String id) throws InterruptedException {
        NodeProcess process = process(id);
        while (process.isAlive() && !serving.contains(id)) {
            Thread.sleep(10);
        }
        return process.isAlive();
    }

    /** Whether a node whose disk was empty has received the cluster's state. */
    boolean isRestored(String id) {
        return restored.contains(id);
    }

    /** Waits until a node has ended or a condition holds. Returns false after {@link Torture#RECOVERY}. */
    boolean awaitEndOr(String id, BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + Torture.RECOVERY.toNanos();
        while (process(id).isAlive() && !condition.getAsBoolean()) {
            if (System.nanoTime() > end) {
                return false;
            }
            Thread.sleep(10);
        }
        return true;
    }

    /**
     * The address at which the node {@code from} reaches a member: that of a proxy, unless the member is the node
     * itself.
     */
    private Member seenFrom(String from, Member to) {
        Proxy proxy = proxies.get(new Link(from, to.id()));
        return proxy == null ? to : new Member(to.id(), to.host(), proxy.port(), to.httpPort());
    }

    /** The process of a started node. */
    NodeProcess process(String id) {
        NodeProcess process = running.get(id);
        if (process == null) {
            throw new IllegalStateException(id + " was not started");
        }
        return process;
    }

    /** The last line that a node printed. */
    String lastLine(String id) {
        return lastLines.getOrDefault(id, "it printed nothing");
    }

    /** Cuts or restores the links into a node, and those out of it. */
    void cutOff(String id, boolean in, boolean out) {
        proxies.forEach((link, proxy) -> {
            if (link.to.equals(id) || link.from.equals(id)) {
                proxy.cut(link.to.equals(id) ? in : out);
            }
        });
    }

    /** Drops all packets from and to these nodes, and no others. */
    void lose(List<String> ids) {
        proxies.forEach((link, proxy) -> proxy.lose(ids.contains(link.from) || ids.contains(link.to)));
    }

    void restoreNetwork() {
        proxies.values().forEach(proxy -> proxy.cut(false));
        proxies.values().forEach(proxy -> proxy.lose(false));
    }

    @Override
    public void close() throws IOException {
        try {
            for (NodeProcess process : running.values()) {
                process.signal("CONT");
                process.kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (Proxy proxy : proxies.values()) {
            proxy.close();
        }
        output.close();
        Files.deleteIfExists(classArchive());
    }
}
