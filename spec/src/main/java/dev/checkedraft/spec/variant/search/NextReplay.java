package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcChoices;
import dev.checkedraft.spec.evaluation.TlcValueSet;
import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.Subformulas;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.variant.VariantReplay;
import dev.checkedraft.spec.variant.VariantText;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Validates traces against the spec's own Next, by the constrained search of Cirstea, Kuppe, Loillier and Merz
 * (arXiv:2404.16075), but without a hand-written trace spec. This class holds what all traces of one spec share,
 * and starts a {@link Frontier} for each trace.
 */
final class NextReplay implements VariantReplay {
    private final LoadedSpec spec;
    private final Theorems theorems;
    private final Stepper stepper;
    private final Constants constants;
    private final Map<String, List<Route>> routes;
    private final Set<String> incremental;
    private final List<TraceProperties.Part> parts;
    private final boolean isIndexed;
    private final Set<SemanticNode> receivers = new HashSet<>();
    /** The name under which a report counts each call of an action. */
    private final Map<SemanticNode, String> actions = new LinkedHashMap<>();

    private final TlcChoices choices;
    private final Set<String> strings;
    private final Set<String> fields = new TreeSet<>();

    private final Map<String, Long> taken = new LinkedHashMap<>();
    private @Nullable Frontier frontier;

    NextReplay(LoadedSpec spec, VariantText text) {
        this.spec = spec;
        theorems = Theorems.of(spec, text);
        stepper = new Stepper(spec, text, new Random(0), theorems.unchecked);
        constants = Constants.of(spec, new Random(0));
        spec.tool.delegateChoices();
        choices = new TlcChoices(spec.behaviors());
        strings = Subformulas.strings(Stream.of(
                        List.of(spec.behaviors()),
                        stepper.history.init(),
                        stepper.history.next(),
                        constants.assumptions,
                        theorems.properties.stream().map(one -> one.formula).toList())
                .flatMap(List::stream));
        routes = Route.of(stepper.raft.next());
        incremental = new HashSet<>(text.incrementalProperties());
        incremental.retainAll(
                theorems.properties.stream().map(property -> property.name).toList());
        parts = TraceProperties.split(spec, theorems.properties, incremental);
        isIndexed = MessageUses.other(stepper, theorems.properties).isEmpty()
                && Stream.concat(stepper.history.next().stream(), stepper.raft.constraints().stream())
                        .noneMatch(formula -> LoadedSpec.namesIn(formula).contains("messages"));
        for (SemanticNode node : Subformulas.of(spec.behaviors())) {
            receivers.addAll(MessageUses.drawnBy(node));
            if (Set.of("$RcdConstructor", "$SetOfRcds").contains(Nodes.operator(node))) {
                fields.addAll(Nodes.fields(node).keySet());
            } else if (Nodes.operator(node).equals(":>") && Nodes.arguments(node)[0] instanceof StringNode key) {
                fields.add(key.getRep().toString());
            }
        }
        for (Route route : routes.values().stream().flatMap(List::stream).toList()) {
            actions.put(route.call(), Route.eventOf(route.call()));
        }
        actions.values().removeAll(Set.of("Next", "Receive"));
    }

    @Override
    public Map<String, Set<String>> events() {
        Map<String, Set<String>> events = new TreeMap<>();
        routes.forEach((name, all) -> events.put(
                name, new TreeSet<>(all.stream().flatMap(Route::arguments).toList())));
        return events;
    }

    @Override
    public List<String> variables() {
        return spec.ownVariables.stream()
                .filter(name -> !name.equals(MessageUses.MESSAGES))
                .map(UniqueString::toString)
                .toList();
    }

    @Override
    public Set<String> fields() {
        return fields;
    }

    @Override
    public List<String> constants() {
        return spec.module.constants().stream()
                .filter(name -> !Set.of("Server", "Nil", "NoOp").contains(name))
                .sorted()
                .toList();
    }

    @Override
    public Set<String> incrementalProperties() {
        return incremental;
    }

    @Override
    public @Nullable Rejection start(Header header, Predicate<ServerStep> isSafe) {
        JsonValues values = new JsonValues(header.servers(), strings, constants.symbols());
        OpDeclNode openValues = Stream.of(spec.tool.getRootModule().getConstantDecls())
                .filter(constant -> constant.getName().equals("Value")
                        && !header.constants().containsKey("Value")
                        && !constants.isDetermined(constant))
                .findFirst()
                .orElse(null);
        Constants.Setting setting = constants.fix(
                (name, range) -> name.equals("Value") && openValues != null
                        ? openSet(range, values.clientValues)
                        : constant(name, range, header, values),
                openValues != null);
        if (spec.find("Server").isPresent()) {
            values.readServers(Draws.setOf(List.of(Draws.setOf(setting.servers))), false);
        }
        if (setting.servers.size() != values.servers.size()
                || !setting.servers.stream().allMatch(values::isServer)) {
            throw new NotEvaluated("Server is not the set of the header's servers: declare it as a CONSTANT");
        }
        setting.valueOf("Nil").ifPresent(nil -> values.alias(JsonValues.NULL, nil));
        setting.valueOf("NoOp").ifPresent(noOp -> values.alias("", noOp));
        if (openValues != null) {
            values.clientValues.open(new TlcValueSet(spec.tool, openValues, constants.assumptions));
        }
        TracedCluster cluster = new TracedCluster(spec, values, setting, receivers, isIndexed, header.observes());
        TraceProperties properties = new TraceProperties(parts, cluster, isSafe, openValues);
        properties.unchecked.putAll(theorems.unchecked);
        actions.values().forEach(action -> taken.put(action, 0L));
        frontier = new Frontier(cluster, stepper, choices, properties, header.frontier());
        return frontier.start();
    }

    private static Value openSet(@Nullable Value range, ClientValues clientValues) {
        if (range instanceof SubsetValue subsets) {
            clientValues.isInRange = value -> Move.isIn(value, subsets.set);
        }
        return clientValues.asSet();
    }

    /** Converts the header's value for a constant to an element of its range; null if the header has no value for it. */
    private static @Nullable Value constant(String name, @Nullable Value range, Header header, JsonValues values) {
        Object json = header.constants().get(name);
        if (name.equals("Server")) {
            return values.readServers(range, json != null);
        } else if (json == null) {
            return null;
        }
        Value set = range;
        if (range == null && name.equals("Value")) {
            set = new SubsetValue(values.clientValues.asSet());
        } else if (range == null && json instanceof String text && !values.isKnown(text)) {
            set = values.clientValues.asSet();
        }
        Value element = set == null ? null : values.elementOf(set, json);
        Value value = element != null ? element : values.toValue(json);
        values.addLiterals(value);
        return value;
    }

    @Override
    public @Nullable Rejection feed(Event event) {
        Rejection rejection = started().feed(event, routes.getOrDefault(event.name(), List.of()));
        if (rejection == null) {
            for (SemanticNode call : started().calls) {
                taken.computeIfPresent(actions.getOrDefault(call, ""), (action, count) -> count + 1);
            }
        }
        return rejection;
    }

    @Override
    public Map<String, Long> taken() {
        return taken;
    }

    @Override
    public Map<String, String> unchecked() {
        return started().properties.unchecked;
    }

    private Frontier started() {
        if (frontier == null) {
            throw new IllegalStateException("no trace has been started");
        }
        return frontier;
    }
}
