package dev.checkedraft.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** A parsed step of a {@link StorageContract} workload. */
record WorkloadStep(String name, List<Long> arguments) {
    private static final long MAX_START = 1L << 58;
    private static final long MAX_COUNT = 1 << 17;
    private static final long MAX_BYTES = 1 << 25;

    /** The maximum of each argument of each step. */
    private static final Map<String, List<Long>> LIMITS = Map.ofEntries(
            Map.entry("start", List.of(MAX_START, MAX_START)),
            Map.entry("append", List.of(MAX_COUNT, MAX_BYTES)),
            Map.entry("trickle", List.of(MAX_COUNT, MAX_BYTES)),
            Map.entry("truncate", List.of(MAX_COUNT, MAX_BYTES)),
            Map.entry("overwrite", List.of(MAX_COUNT, MAX_BYTES, MAX_COUNT)),
            Map.entry("install", List.of(MAX_COUNT, MAX_COUNT)),
            Map.entry("replace", List.of(MAX_COUNT)),
            Map.entry("compact", List.of(MAX_COUNT)),
            Map.entry("elect", List.of()),
            Map.entry("vote", List.of()),
            Map.entry("voters", List.of()),
            Map.entry("restart", List.of(MAX_COUNT, MAX_COUNT)));

    static List<WorkloadStep> parseAll(String workload) {
        List<WorkloadStep> steps = new ArrayList<>();
        for (String text : workload.split(";", -1)) {
            steps.add(parse(text.strip(), steps.size() + 1));
        }
        return steps;
    }

    private static WorkloadStep parse(String text, int position) {
        String where = "workload step " + position + ", \"" + text + "\": expected ";
        boolean omitsLost = text.matches("overwrite(\\s+\\S+){2}");
        String[] words = (omitsLost ? text + " 1" : text).split("\\s+", -1);
        List<Long> limits = LIMITS.get(words[0]);
        if (words[0].equals("start") != (position == 1)) {
            throw new IllegalArgumentException(where + "\"start INDEX TERM\" as the first step, and only there");
        } else if (limits == null) {
            throw new IllegalArgumentException(where + "one of " + new TreeSet<>(LIMITS.keySet()));
        } else if (words.length != limits.size() + 1) {
            throw new IllegalArgumentException(where + limits.size() + " argument(s)");
        }
        List<Long> arguments = new ArrayList<>();
        for (long limit : limits) {
            String word = words[arguments.size() + 1];
            if (!word.matches("[0-9]{1,18}") || Long.parseLong(word) > limit) {
                throw new IllegalArgumentException(where + "a number from 0 to " + limit + ", found " + word);
            }
            arguments.add(Long.parseLong(word));
        }
        return new WorkloadStep(words[0], arguments);
    }

    /** An argument that is a count or a length. */
    int size(int position) {
        return Math.toIntExact(arguments.get(position));
    }
}
