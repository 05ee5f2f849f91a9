package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcChoices;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.Subformulas;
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
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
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
        stepper = new Stepper(spec, text, new Random(0));
        constants = Constants.of(spec);
        spec.tool.delegateChoices();
        choices = new TlcChoices(spec.behaviors());
        strings = Subformulas.strings(Stream.of(
                        List.of(spec.behaviors()),
                        stepper.history.formulas.init(),
                        stepper.history.formulas.next(),
                        constants.assumptions,
                        theorems.properties.stream().map(one -> one.formula).toList())
                .flatMap(List::stream));
        routes = Route.of(stepper.raft.next());
        incremental = new HashSet<>(text.incrementalProperties());
        incremental.retainAll(
                theorems.properties.stream().map(property -> property.name).toList());
        parts = TraceProperties.split(spec, theorems.properties, incremental);
        isIndexed = canIndexMessages(stepper, theorems.properties);
        for (SemanticNode node : Subformulas.of(spec.behaviors())) {
            receivers.addAll(MessageUses.drawnBy(node));
            fields.addAll(fieldsOf(node));
        }
        for (Route route : routes.values().stream().flatMap(List::stream).toList()) {
            actions.put(route.call(), Route.eventOf(route.call()));
        }
        actions.values().removeAll(Set.of("Next", "Receive"));
    }

    /** Whether no formula needs all of {@code messages}, so that a {@link MessageIndex} can hold them. */
    private static boolean canIndexMessages(Stepper stepper, List<Property> properties) {
        return MessageUses.other(stepper, properties).isEmpty()
                && Stream.concat(stepper.history.formulas.next().stream(), stepper.raft.constraints().stream())
                        .noneMatch(formula -> LoadedSpec.namesIn(formula).contains("messages"));
    }

    /** The fields that a node gives a record. */
    private static Set<String> fieldsOf(SemanticNode node) {
        return switch (Nodes.operator(node)) {
            case "$RcdConstructor", "$SetOfRcds" ->
                new TreeSet<>(Nodes.fields(node).keySet());
            case ":>" ->
                Nodes.arguments(node)[0] instanceof StringNode key
                        ? Set.of(key.getRep().toString())
                        : Set.of();
            default -> Set.of();
        };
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
        HeaderConstants given = HeaderConstants.read(header, spec, constants, values);
        TracedCluster cluster =
                new TracedCluster(spec, values, given.setting(), receivers, isIndexed, header.observes());
        TraceProperties properties = new TraceProperties(parts, cluster, isSafe, given.openValues());
        properties.unchecked.putAll(theorems.unchecked);
        properties.unchecked.putAll(stepper.unchecked());
        actions.values().forEach(action -> taken.put(action, 0L));
        frontier = new Frontier(cluster, stepper, choices, properties, header.frontier());
        return frontier.start();
    }

    @Override
    public @Nullable Rejection feed(Event event) {
        Frontier.Outcome outcome = started().feed(event, routes.getOrDefault(event.name(), List.of()));
        if (outcome.rejection() == null) {
            for (SemanticNode call : outcome.calls()) {
                taken.computeIfPresent(actions.getOrDefault(call, ""), (action, count) -> count + 1);
            }
        }
        return outcome.rejection();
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
