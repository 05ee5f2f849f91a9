package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.translation.Samples.Sample;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.EvalException;
import tlc2.tool.TLCState;
import util.Assert;

/**
 * Counts what specs allow and what properties ask for, on the same states every time. It has a JVM of its own, because TLC
 * keeps some of what one spec says for the next.
 */
final class StateCounts {
    private static final long SEED = 11;

    /** The number of pairs of arbitrary states, and of steps of runs; with each of those is one that is changed. */
    private static final int SAMPLES = 1500;

    private static final int RUN = 100;

    private static final int MOST_MESSAGES = 12;

    private static final Pattern PROPERTY = Pattern.compile("^(\\w+) *==", Pattern.MULTILINE);

    /**
     * How to run a spec.
     *
     * @param text definitions of Begin and Step
     * @param config the constants but for the servers
     * @param steps the length of the runs
     * @param asked properties that are counted, too
     */
    private record Run(String text, String config, int steps, List<String> asked) {
        Run(String text, String config, int steps) {
            this(text, config, steps, List.of());
        }
    }

    private static final String PLAIN = "Value = {v} NoOp = NoOp Nil = Nil ";
    private static final String MEMBERS = PLAIN + "Initial = {{s1}} Configurations = {{{s1, s2}}, {{s2}}} ";
    private static final String ANY =
            MEMBERS + "OnAppend = TRUE ElectionQuorum <- Majorities CommitQuorum <- Majorities Nat <- FewNumbers ";
    private static final String SIZES = "Majorities == <<1, 2>> FewNumbers == 0..3 ";

    /** Those of AnyRaftProperties and Reads that are not Raft's own, and one that says what the refinement does. */
    private static final List<String> PROPERTIES = List.of(
            "CommittedEntriesSurvive",
            "CommittedEntriesBlock",
            "MatchIndexIsTrue",
            "CommitIndexNeverGoesBack",
            "MatchIndexNeverGoesBack",
            "ReadsAreCurrent",
            "LeasesAreCurrent",
            "Refines");

    private static final Map<String, Run> RUNS = Map.of(
            "Raft", new Run("Begin == Init Step == Next", PLAIN, 300),
            "RaftMembership", new Run("Begin == Raft!Init Step == Next", MEMBERS, 300),
            "AnyRaft", new Run(SIZES + "Begin == Init Step == Next", ANY, 80),
            "Reads",
                    new Run(
                            SIZES + "Begin == Init /\\ HistoryInit /\\ ReadsInit"
                                    + " Step == (Next /\\ HistoryNext /\\ KeepsPromises)"
                                    + " \\/ (ReadStep /\\ UNCHANGED <<vars, elected, committed>>)"
                                    + " Anything == Next /\\ UNCHANGED <<elected, committed, readVars>>"
                                    + " Reading == ReadStep /\\ UNCHANGED <<vars, elected, committed>>"
                                    + " Refines == [][Abstract!Next \\/ \\E i \\in Server : ForgetSome(i)]"
                                    + "_<<Sequence, Known>>",
                            ANY,
                            40,
                            PROPERTIES));

    private StateCounts() {}

    /** Prints the counts of the specs in a folder. */
    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        for (String spec : List.of(arguments).subList(1, arguments.length)) {
            Map<String, Object> counts = switch (spec) {
                case "RaftProperties" -> asked(folder);
                case "ReplicatedLog" -> Map.of("Next", steps(folder));
                default -> allowed(folder, spec);
            };
            counts.forEach((name, count) -> System.out.println("> " + spec + ".tla " + name + ": " + count));
        }
    }

    /** By action, how many steps it allows from the states of some runs. */
    private static Map<String, Object> allowed(Path folder, String spec) throws IOException {
        Run run = RUNS.get(spec);
        String text = "---- MODULE Run ----\nEXTENDS " + spec + "\n" + run.text + "\n====\n";
        Tlc tlc = new Tlc(folder, "Run", text, run.config + "INIT Begin NEXT Step", 2);
        Random random = new Random(SEED);
        Map<String, Object> counts = new TreeMap<>();
        Map<String, Object> state = tlc.initial();
        for (int k = 0; k < run.steps; k++) {
            List<Map<String, Object>> next = new ArrayList<>();
            String before = ordered(state);
            for (Map.Entry<String, List<Map<String, Object>>> action :
                    tlc.steps(state).entrySet()) {
                Map<String, Map<String, Object>> distinct = new TreeMap<>();
                action.getValue().forEach(after -> distinct.put(ordered(after), after));
                counts.merge(action.getKey(), distinct.size(), (a, b) -> (Integer) a + (Integer) b);
                distinct.remove(before);
                // Each action is as likely, whatever the number of its steps.
                if (!distinct.isEmpty()) {
                    next.add(List.copyOf(distinct.values()).get(random.nextInt(distinct.size())));
                }
            }
            state = next.isEmpty() || ((Set<?>) state.get("messages")).size() > MOST_MESSAGES
                    ? tlc.initial()
                    : next.get(random.nextInt(next.size()));
        }
        counts.putAll(run.asked.isEmpty() ? Map.of() : asked(folder, run.asked, tlc));
        return counts;
    }

    /** How many pairs of small states are steps of ReplicatedLog: who allows more there makes the refinement say less. */
    private static String steps(Path folder) throws IOException {
        String text = "---- MODULE Run ----\nEXTENDS ReplicatedLog\n====\n";
        Tlc tlc = new Tlc(folder, "Run", text, "INIT Init NEXT Next", 2);
        List<List<String>> logs =
                List.of(List.of(), List.of("a"), List.of("b"), List.of("a", "a"), List.of("a", "b"), List.of("b", "a"));
        List<TLCState> states = new ArrayList<>();
        for (List<String> sequence : logs) {
            for (List<String> one : logs) {
                for (List<String> two : logs) {
                    Fun known = new Fun(Map.of(new Atom("s1"), one, new Atom("s2"), two));
                    states.add(tlc.bound(Map.of("sequence", sequence, "known", known)));
                }
            }
        }
        long steps = states.stream()
                .flatMap(before -> states.stream()
                        .filter(after -> tlc.holds("Next", before, after).equals(true)))
                .count();
        return steps + " of " + states.size() * states.size();
    }

    /** The same as {@link #asked(Path)}, over AnyRaft and what Reads adds. */
    private static Map<String, String> asked(Path folder, List<String> properties, Tlc tlc) throws IOException {
        Map<String, Kind> kinds = new TreeMap<>(new TranslatedSpec(
                        SpecTree.read(folder, folder.resolve("ReadsInduction.tla")),
                        List.of("TypeOK", "MessagesOK", "HistoryOK", "ReadsOK"),
                        Set.of(),
                        Translator::new)
                .variables());
        kinds.keySet().retainAll(tlc.initial().keySet());
        Random random = new Random(SEED);
        List<Sample> samples = new Samples(SEED, tlc, kinds)
                .arbitrary(SAMPLES).stream()
                        .map(one ->
                                new Sample(withMembers(one.before(), random), withMembers(one.after(), random), false))
                        .toList();
        Map<String, String> counts = new TreeMap<>();
        properties.forEach(name -> counts.put(name, verdicts(name, samples, tlc)));
        // The runs are too short for reads, and for logs of some length.
        counts.put(
                "Next",
                samples.stream()
                                .limit(50)
                                .mapToLong(one ->
                                        steps("Anything", one.before(), tlc).size())
                                .sum() + " steps");
        List<Sample> reading = samples.stream()
                .flatMap(sample -> steps("Reading", sample.before(), tlc).stream())
                .toList();
        for (String variable : List.of("reads", "promised", "lease")) {
            counts.put("ReadStep of " + variable, changing(variable, reading) + " of " + reading.size());
        }
        for (String name : List.of("ReadsAreCurrent", "LeasesAreCurrent")) {
            List<Sample> then = reading.stream()
                    .map(step -> new Sample(step.after(), step.after(), false))
                    .toList();
            counts.put(name + " after ReadStep", verdicts(name, then, tlc));
        }
        return counts;
    }

    /** The state with some configurations in place of committed values, most of which are on disks. */
    private static Map<String, Object> withMembers(Map<String, Object> state, Random random) {
        Map<String, Object> changed = new TreeMap<>(state);
        List<Map<String, Object>> committed = new ArrayList<>();
        ((List<?>) state.get("committed")).forEach(one -> committed.add(withMember((Map<?, ?>) one, random)));
        changed.put("committed", committed);
        if (random.nextBoolean()) {
            Map<Object, Object> stored = new TreeMap<>(((Fun) state.get("stored")).map());
            stored.replaceAll((server, disk) -> committed.stream()
                    .map(one -> kept(one.get("entry"), random))
                    .toList());
            changed.put("stored", new Fun(stored));
        }
        return changed;
    }

    /** One entry in three is another. */
    private static Object kept(@Nullable Object entry, Random random) {
        Map<String, Object> other = new TreeMap<>();
        ((Map<?, ?>) entry).forEach((field, value) -> other.put((String) field, value));
        other.computeIfPresent("term", (field, term) -> (Integer) term + random.nextInt(3) / 2);
        return other;
    }

    private static Map<String, Object> withMember(Map<?, ?> committed, Random random) {
        Map<String, Object> record = new TreeMap<>();
        committed.forEach((field, value) -> record.put((String) field, value));
        Map<String, Object> entry = new TreeMap<>();
        ((Map<?, ?>) record.get("entry")).forEach((field, value) -> entry.put((String) field, value));
        if (random.nextBoolean()) {
            entry.put("value", Set.of(Set.of(new Atom("s2"))));
        }
        record.put("entry", entry);
        return record;
    }

    private static long changing(String variable, List<Sample> steps) {
        return steps.stream()
                .filter(step -> !step.before().get(variable).equals(step.after().get(variable)))
                .count();
    }

    /** What an action allows in a state; nothing where it has no value. */
    private static List<Sample> steps(String action, Map<String, Object> state, Tlc tlc) {
        try {
            return tlc.successors(action, state).stream()
                    .map(next -> new Sample(state, next, false))
                    .toList();
        } catch (EvalException | Assert.TLCRuntimeException e) {
            return List.of();
        }
    }

    private static String verdicts(String property, List<Sample> samples, Tlc tlc) {
        Map<Object, Long> verdicts = samples.stream()
                .collect(Collectors.groupingBy(
                        sample -> tlc.holds(property, tlc.bound(sample.before()), tlc.bound(sample.after())),
                        Collectors.counting()));
        return "holds of " + verdicts.getOrDefault(true, 0L) + ", and not of " + verdicts.getOrDefault(false, 0L);
    }

    /** Of how many pairs of arbitrary states each property holds, does not, and has no value. */
    private static Map<String, Object> asked(Path folder) throws IOException {
        Tlc tlc = ComparedFormulas.tlc(folder, 2);
        TranslatedSpec spec = ComparedFormulas.spec(folder, Translator::new);
        Samples random = new Samples(SEED, tlc, spec.variables());
        List<Sample> samples = random.arbitrary(SAMPLES);
        samples.addAll(random.take(RUN));
        Matcher matcher = PROPERTY.matcher(
                Files.readString(folder.resolve("Raft.tla")) + Files.readString(folder.resolve("RaftProperties.tla")));
        Set<String> claims = new HashSet<>(ComparedFormulas.claims());
        Map<String, Object> counts = new TreeMap<>();
        while (matcher.find()) {
            String name = matcher.group(1);
            if (claims.contains(name) && !name.equals("RefinesReplicatedLog")) {
                counts.put(name, verdicts(name, samples, tlc));
            }
        }
        return counts;
    }

    /** A value as text that does not depend on the order of sets. */
    private static String ordered(Object value) {
        if (value instanceof Fun function) {
            return ordered(function.map());
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> ordered(entry.getKey()) + "=" + ordered(entry.getValue()))
                    .sorted()
                    .toList()
                    .toString();
        }
        if (value instanceof Collection<?> several) {
            List<String> parts = several.stream().map(StateCounts::ordered).collect(Collectors.toList());
            if (value instanceof Set<?>) {
                parts.sort(null);
            }
            return parts.toString();
        }
        return String.valueOf(value);
    }
}
