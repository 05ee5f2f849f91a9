package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.variant.search.Constants.Setting;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.SemanticNode;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.Value;

/** Draws the settings of the {@link Constants} with which a search runs: a few for each number of servers. */
final class RandomSettings {
    private static final int EXAMPLE_SERVERS = 3;
    private static final int USUAL_SERVERS = 5;
    private static final int MOST_SERVERS = 9;
    private static final int ATTEMPTS = 1000;
    private static final int SETTINGS_PER_SIZE = 32;
    private static final int MEMBERSHIP_SETTINGS_PER_SIZE = 4;

    /** The settings by their number of servers. */
    final Map<Integer, List<Setting>> bySize = new TreeMap<>();

    private final LoadedSpec spec;
    private final Constants constants;
    private final Random random;

    /** The size of Value, unless an assumption gives it. */
    private final int clientValues;

    private RandomSettings(LoadedSpec spec, Constants constants, Random random, int clientValues) {
        this.spec = spec;
        this.constants = constants;
        this.random = random;
        this.clientValues = clientValues;
    }

    /** @throws IllegalArgumentException if no setting is found */
    static RandomSettings choose(LoadedSpec spec, Constants constants, Random random, int clientValues) {
        RandomSettings settings = new RandomSettings(spec, constants, random, clientValues);
        String rejection = "";
        for (boolean guesses : List.of(false, true)) {
            for (int size = 1; size <= (settings.bySize.isEmpty() ? MOST_SERVERS : USUAL_SERVERS); size++) {
                rejection = settings.add(size, guesses);
            }
            if (settings.bySize.containsKey(0)) {
                throw new IllegalArgumentException(
                        "Raft.tla: expected a constant or definition Server with at least one server");
            } else if (!settings.bySize.isEmpty()) {
                return settings;
            }
        }
        throw new IllegalArgumentException(rejection + ": found no constants with 1 to " + MOST_SERVERS
                + " servers that satisfy this ASSUME: give each new constant a small range, as in ASSUME C \\in 1..3");
    }

    /**
     * One setting, with three servers if the assumptions allow it.
     *
     * @throws IllegalArgumentException if no setting is found
     */
    static Setting example(LoadedSpec spec, Constants constants, Random random, int clientValues) {
        RandomSettings settings = new RandomSettings(spec, constants, random, clientValues);
        for (int k = 0; k < ATTEMPTS; k++) {
            Setting setting = constants
                    .assign(constant -> settings.draw(constant, EXAMPLE_SERVERS, false), constants.assumptions)
                    .setting();
            if (setting != null) {
                return setting;
            }
        }
        return choose(spec, constants, random, clientValues)
                .bySize
                .values()
                .iterator()
                .next()
                .getFirst();
    }

    /** Adds settings with this number of servers, if the assumptions allow any. Returns the last attempt's rejection. */
    private String add(int size, boolean guesses) {
        int wanted = spec.hasMembership() ? MEMBERSHIP_SETTINGS_PER_SIZE : SETTINGS_PER_SIZE;
        int attempts = constants.ranges.isEmpty() && !guesses ? 1 : ATTEMPTS;
        Set<Map<String, TlaValue>> tried = new HashSet<>();
        String rejection = "";
        for (int k = 0; k < attempts && tried.size() < wanted; k++) {
            Constants.Attempt attempt =
                    constants.assign(constant -> draw(constant, size, guesses), constants.assumptions);
            rejection = attempt.rejection();
            Setting setting = attempt.setting();
            if (setting != null && tried.add(setting.shown)) {
                List<Setting> known = bySize.computeIfAbsent(setting.servers.size(), first -> new ArrayList<>());
                if (known.size() < wanted) {
                    constants.precompute(setting);
                    known.add(setting);
                }
            }
        }
        return rejection;
    }

    /** @param guesses whether to try large numbers, and values for constants without a range */
    private @Nullable Value draw(OpDeclNode constant, int size, boolean guesses) {
        if (spec.hasMembership() && constant.getName().equals("Initial")) {
            return Draws.setOf(List.of(atoms("s", Math.max(1, size - random.nextInt(3)))));
        } else if (spec.hasMembership() && constant.getName().equals("Configurations")) {
            return Draws.setOf(
                    Stream.generate(() -> configuration(size)).limit(20).toList());
        }
        SemanticNode range = constants.ranges.get(constant);
        if (range != null) {
            return drawFrom(range, guesses);
        }
        String name = constant.getName().toString();
        if (name.equals("Server") || name.equals("Value")) {
            return name.equals("Server") ? atoms("s", size) : atoms("v", clientValues);
        } else if (!guesses || !isConstrained(name)) {
            return Constants.atom(name);
        }
        return random.nextBoolean()
                ? IntValue.gen(random.nextInt(size + 3))
                : Draws.element(new SubsetValue(atoms("s", size)), random);
    }

    private @Nullable Value drawFrom(SemanticNode range, boolean guesses) {
        Value bound = spec.constant(Nodes.arguments(range)[1]);
        return switch (Nodes.operator(range)) {
            case "=" -> bound;
            case "\\in" ->
                guesses && Nodes.operator(Nodes.arguments(range)[1]).matches("Nat|Int")
                        ? IntValue.gen(random.nextInt(1 << random.nextInt(11)))
                        : Draws.element(bound, random);
            default -> Draws.element(new SubsetValue(bound), random);
        };
    }

    /** One set of voters, or sometimes two in joint consensus. */
    private Value configuration(int size) {
        List<Value> sets = Draws.elements(new SubsetValue(atoms("s", size))).stream()
                .filter(set -> set.size() > 0)
                .toList();
        return Draws.setOf(Stream.generate(() -> Draws.any(sets, random))
                .limit(random.nextInt(3) == 0 ? 2 : 1)
                .toList());
    }

    /** Whether an assumption says more of a constant than that it differs from other values. */
    private boolean isConstrained(String name) {
        return constants.assumptions.stream()
                .anyMatch(one ->
                        !Set.of("/=", "\\notin").contains(Nodes.operator(one)) && Nodes.uses(one, List.of(name)));
    }

    private static Value atoms(String prefix, int count) {
        return Draws.setOf(IntStream.rangeClosed(1, count)
                .mapToObj(k -> Constants.atom(prefix + k))
                .toList());
    }

    /** Says which values each new constant had. */
    List<String> describe() {
        return constants.order.stream()
                .map(constant -> constant.getName().toString())
                .filter(name -> !Set.of("Server", "Value", "NoOp", "Nil").contains(name))
                .map(name -> name + ": " + describe(name))
                .toList();
    }

    private String describe(String constant) {
        List<String> values = bySize.values().stream()
                .flatMap(List::stream)
                .map(setting -> String.valueOf(setting.shown.get(constant)))
                .distinct()
                .sorted()
                .toList();
        String all = String.join(", ", values);
        if (all.equals(constant)) {
            return "a model value, equal to no other. For other values, add ASSUME " + constant + " \\in S";
        }
        return all.length() > 80 ? values.size() + " values" : all;
    }
}
