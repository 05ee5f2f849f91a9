package dev.checkedraft.schedule;

import java.util.List;
import java.util.stream.IntStream;

/** The nodes of a simulated cluster: numbered from 1, and named n1, n2 and so on. */
public final class NodeIds {
    /** The maximum number of nodes in a simulated cluster. */
    public static final int MOST = 9;

    private static final List<String> NAMES = List.of("n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9");

    private NodeIds() {}

    /** The name of a node, given its number. */
    public static String name(int node) {
        return NAMES.get(node - 1);
    }

    /** The names of the nodes 1 to {@code size}. */
    public static List<String> names(int size) {
        check(size);
        return NAMES.subList(0, size);
    }

    /** The number of the node with this name; 0 if there is none. */
    public static int number(String name) {
        return NAMES.indexOf(name) + 1;
    }

    static void check(int node) {
        if (node < 1 || node > MOST) {
            throw new IllegalArgumentException("node numbers must be 1 to " + MOST + ", not " + node);
        }
    }

    /** A node's number after another node has been removed and later ones renumbered. */
    static int without(int node, int missing) {
        return node > missing ? node - 1 : node;
    }

    /** The nodes in a bit set, in which bit {@code 1 << node} represents a node. */
    public static List<Integer> members(int set) {
        return IntStream.rangeClosed(1, MOST)
                .filter(node -> (set & 1 << node) != 0)
                .boxed()
                .toList();
    }
}
