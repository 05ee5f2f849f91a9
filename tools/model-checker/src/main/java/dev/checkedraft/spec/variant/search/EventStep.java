package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcFormulas;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import tlc2.util.Context;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.UserValue;
import tlc2.value.impl.Value;

/**
 * Finds all steps of Next from one state that agree with an event. It follows only the branches of Next that lead to the
 * event's action, and tries only the witnesses that match the event's server, arguments and message.
 */
final class EventStep extends Enumerator {
    private final TracedCluster cluster;
    private final JsonValues values;
    private final ReportedStep reported;
    private final Candidate from;
    /** Collects the reasons for a rejection. It is null in the first search, which is repeated if it finds no step. */
    private final @Nullable Mismatch mismatch;

    /** The bound names that range over numbers such as indexes, which are no servers even if the servers are numbered. */
    private final Set<SemanticNode> numbers = new HashSet<>();

    // These fields describe the alternative that is being tried, and are restored on backtracking.
    private boolean hasCalled;
    private boolean hasNode;
    private @Nullable List<Value> added;
    private final Map<String, String> definitions = new LinkedHashMap<>();

    EventStep(TracedCluster cluster, ReportedStep reported, Candidate from, @Nullable Mismatch mismatch) {
        super(cluster.spec, from.state(), TLCState.Empty.createEmpty());
        this.cluster = cluster;
        this.reported = reported;
        this.from = from;
        this.mismatch = mismatch;
        values = cluster.values;
    }

    @Override
    boolean solve(SemanticNode node, Context context, BooleanSupplier rest) {
        if (!hasCalled && reported.route.deadEnds().contains(node)) {
            return false;
        }
        if (mismatch == null) {
            return super.solve(node, context, rest);
        }
        Set<String> outer = Set.copyOf(definitions.keySet());
        noteDefinitions(node, context);
        boolean isSolved = super.solve(node, context, rest);
        definitions.keySet().retainAll(outer);
        return isSolved;
    }

    /** Notes the values of a LET's definitions, or of an IF's condition within the action, for a rejection's text. */
    private void noteDefinitions(SemanticNode node, Context context) {
        if (node instanceof LetInNode let) {
            Stream.of(let.getLets())
                    .filter(one -> one.getArity() == 0)
                    .forEach(one -> noteDefinition(one.getName().toString(), one.getBody(), context));
        } else if (hasCalled && Nodes.operator(node).equals("$IfThenElse")) {
            SemanticNode condition = Nodes.arguments(node)[0];
            String text = spec.sources.line(Nodes.range(condition));
            noteDefinition(text.contains(" ") ? "(" + text + ")" : text, condition, context);
        }
    }

    private void noteDefinition(String name, SemanticNode body, Context context) {
        try {
            Value value = value(body, context);
            if (Values.sequence(value) == null) {
                definitions.putIfAbsent(name, values.toShortText(value));
            }
        } catch (RuntimeException | StackOverflowError e) {
            // The step may not need this definition.
        }
    }

    /**
     * Also searches within a condition such as {@code \E k \in S : P} if the event reports k. TLC would evaluate the
     * condition as a whole, and accept any witness.
     */
    @Override
    boolean isSearched(OpApplNode formula, Context context) {
        return super.isSearched(formula, context) || bindsReported(formula);
    }

    private boolean bindsReported(SemanticNode node) {
        List<FormalParamNode> names = Route.boundBy(node);
        if (names.isEmpty() && !Nodes.isConjunction(node)) {
            return false;
        }
        return names.stream().anyMatch(name -> given(name) != null || (reported.received != null && isReceiver(name)))
                || Disjunct.parts(node).stream().anyMatch(this::bindsReported);
    }

    @Override
    boolean guard(SemanticNode node, Context context) {
        boolean holds = super.guard(node, context) || holdsWithAllMessages(node, context);
        if (!holds && mismatch != null) {
            mismatch.falseConjunct(
                    alternative(),
                    node,
                    () -> new TlcFormulas(spec.tool, spec.sources, from.state(), target)
                            .detailedFailure(node, context));
        }
        return holds;
    }

    @Override
    boolean takeArm(SemanticNode arm, Context context, BooleanSupplier rest) {
        if (mismatch != null && !hasCalled && reported.route.deadEnds().contains(arm)) {
            mismatch.otherBranch(alternative(), arm);
        }
        return super.takeArm(arm, context, rest);
    }

    // ------------------------------------------------------------------------------------------------------ witnesses

    @Override
    List<Value> witnesses(SemanticNode site, Value set) {
        if ((set instanceof IntervalValue || set instanceof UserValue) && !isServerSet(set)) {
            numbers.add(site);
        }
        Object json = given(site);
        if (isReceiver(site)
                && (cluster.isIndexed || super.witnesses(site, set).stream().allMatch(EventStep::isMessage))) {
            return agreeingWith(json, matchingMessages(set));
        } else if (cluster.isIndexed && cluster.receivers.contains(site)) {
            return agreeingWith(json, sentLike(Map.of(), set));
        }
        return json != null ? reportedElement(site, set, json) : ofNode(site, set);
    }

    /** The witnesses that have the reported value; all witnesses if the event reports none. */
    private List<Value> agreeingWith(@Nullable Object json, List<Value> witnesses) {
        return json == null
                ? witnesses
                : witnesses.stream()
                        .filter(one -> Comparison.isValue(values, one, json))
                        .toList();
    }

    private boolean isServerSet(Value set) {
        return set instanceof IntervalValue range
                && range.size() == values.servers.size()
                && Draws.elements(range).stream().allMatch(values::isServer);
    }

    private boolean isServer(SemanticNode site, Value value) {
        boolean isDisjunction =
                site instanceof OpApplNode && !Nodes.operator(site).equals("\\in");
        return values.isServer(value) && !numbers.contains(site) && !isDisjunction;
    }

    /** The JSON that the event reports for a bound name, or null. It applies only to the first binding of that name. */
    private @Nullable Object given(SemanticNode site) {
        String key = reported.keyOf(site);
        Object json = key == null ? null : reported.args.get(key);
        return key == null || json == null || isChosen(key) ? null : json;
    }

    /** The alternative that is being tried. */
    Mismatch.Alternative alternative() {
        return new Mismatch.Alternative(from.state(), chosenServers(), hasCalled);
    }

    /** The servers that the current alternative has chosen. */
    private List<Value> chosenServers() {
        return choices.stream()
                .filter(choice -> isServer(choice.site(), choice.value()))
                .map(Choice::value)
                .toList();
    }

    private boolean isChosen(String key) {
        for (Choice choice : choices) {
            if (key.equals(reported.keyOf(choice.site()))) {
                return true;
            }
        }
        return false;
    }

    private List<Value> reportedElement(SemanticNode site, Value set, Object json) {
        Value element = set instanceof SetEnumValue ? null : values.elementOf(set, json);
        if (element != null && Comparison.isValue(values, element, json)) {
            return List.of(element);
        }
        List<Value> found =
                JsonValues.isScalar(json) && !canList(set) ? List.of() : agreeingWith(json, super.witnesses(site, set));
        if (found.isEmpty()) {
            noteOutside(site, json, set);
        }
        return found;
    }

    /**
     * The elements of a set to try for a bound name. If that name is the action's first argument, servers other than
     * the event's node are left out.
     */
    private List<Value> ofNode(SemanticNode site, Value set) {
        Value node = isFirstArgument(site) ? cluster.node(reported.event) : null;
        List<Value> found = new ArrayList<>(super.witnesses(site, set));
        found.removeIf(one -> node != null && !Values.same(one, node) && isServer(site, one));
        if (found.isEmpty()) {
            noteOutside(site, node, set);
        }
        return found;
    }

    private boolean isFirstArgument(SemanticNode site) {
        return reported.route.passed().getOrDefault(site, -1) == 0;
    }

    private void noteOutside(SemanticNode site, @Nullable Object value, Value set) {
        SemanticNode bound = evaluated;
        if (mismatch != null && bound != null) {
            mismatch.outside(alternative(), site, value, bound, set);
        }
    }

    @Override
    String remedy(SemanticNode site) {
        String key = reported.keyOf(site);
        return key == null || reported.args.containsKey(key)
                ? super.remedy(site)
                : "report \"" + key + "\" in the event's \"args\"";
    }

    // ------------------------------------------------------------------------------------------------------- messages

    private static boolean isMessage(Value value) {
        return value.toRcd() instanceof RecordValue;
    }

    private boolean isReceiver(SemanticNode site) {
        return cluster.receivers.contains(site) && received() == null;
    }

    /** The message that the step handles, which is the first that it draws from {@code messages}; null if none. */
    private @Nullable Value received() {
        for (Choice choice : choices) {
            if (cluster.receivers.contains(choice.site()) && isMessage(choice.value())) {
                return choice.value();
            }
        }
        return null;
    }

    private List<Value> matchingMessages(Value set) {
        Map<String, Object> msg = Objects.requireNonNullElse(reported.received, Map.of());
        List<Value> found = sentLike(msg, set);
        found.removeIf(one ->
                !Comparison.ofMessage(values, "msg", one, msg).differences.isEmpty());
        if (found.isEmpty() && mismatch != null) {
            mismatch.noMessage(alternative(), msg, sentLike(Map.of(), set), cluster.isIndexed ? null : evaluated);
        }
        return found;
    }

    private List<Value> sentLike(Map<String, Object> msg, Value set) {
        List<Value> found = new ArrayList<>(cluster.isIndexed ? cluster.messages.like(msg) : Draws.elements(set));
        from.sent().forEach(message -> found.add(message.value()));
        return found;
    }

    @Override
    boolean relate(OpApplNode node, Context context, BooleanSupplier rest) {
        if (cluster.isIndexed
                || !Nodes.operator(node).equals("=")
                || !SentMessages.isMessages(spec.tool.getPrimedVar(node.getArgs()[0], context, false))
                || target.containsKey(MessageUses.MESSAGES)) {
            return super.relate(node, context, rest);
        }
        boolean isReported = hasCalled && (reported.event.sent() != null || reported.outgoing != null);
        added = new SentMessages(this, Values.of(from.state(), MessageUses.MESSAGES), isReported)
                .of(node.getArgs()[1], context);
        boolean isSolved = super.relate(node, context, rest);
        added = null;
        return isSolved;
    }

    /**
     * Evaluates UNCHANGED. If an action sends and then requires {@code UNCHANGED messages}, each message must have been
     * sent before. With indexed messages, only the index can tell that.
     */
    @Override
    boolean isUnchanged(SemanticNode node, Context context) {
        boolean hasSent = cluster.isIndexed && MessageUses.isSet(node) && target.containsKey(MessageUses.MESSAGES);
        return hasSent
                ? sent().stream().allMatch(message -> cluster.wasSent(message, from))
                : super.isUnchanged(node, context);
    }

    /** Evaluates a condition that comes after Send, such as a second Send, with the messages that are in the index. */
    private boolean holdsWithAllMessages(SemanticNode node, Context context) {
        if (!cluster.isIndexed || !target.containsKey(MessageUses.MESSAGES) || !MessageUses.mentions(node)) {
            return false;
        }
        TLCState before = cluster.withAllMessages(from.state(), from);
        return LoadedSpec.isTrue(spec.value(node, context, before, cluster.withAllMessages(target, from)));
    }

    /** The messages that the current solution sends. */
    private List<Value> sent() {
        if (added != null) {
            return Values.elements(Draws.setOf(added));
        }
        Value old = Values.of(from.state(), MessageUses.MESSAGES);
        Value now = Values.of(target, MessageUses.MESSAGES);
        return Values.same(old, now)
                ? List.of()
                : Values.elements(now).stream().filter(one -> !old.member(one)).toList();
    }

    // ----------------------------------------------------------------------------------------------------- comparisons

    @Override
    boolean call(OpApplNode node, Context context, BooleanSupplier rest) {
        if (hasCalled || !node.equals(reported.route.call())) {
            return super.call(node, context, rest);
        }
        Value server = serverArgument(node, context);
        hasNode = server != null;
        if (!agrees(compareArguments(node, context, server))) {
            return false;
        }
        hasCalled = true;
        boolean isSolved = super.call(node, context, rest);
        hasCalled = false;
        return isSolved;
    }

    /** The first argument of the action's call, if that is a server; otherwise null. */
    private @Nullable Value serverArgument(OpApplNode call, Context context) {
        if (call.getArgs().length == 0 || Disjunct.isAction(call.getArgs()[0])) {
            return null;
        }
        Value first = value(call.getArgs()[0], context);
        return values.isServer(first) && numbers.stream().noneMatch(this::isFirstArgument) ? first : null;
    }

    private Comparison compareArguments(OpApplNode call, Context context, @Nullable Value server) {
        Comparison comparison = new Comparison(values);
        if (server != null) {
            cluster.compareNode(reported.event, server, comparison);
        }
        for (int k = 0; k < reported.parameters.size(); k++) {
            Object json = reported.args.get(reported.parameters.get(k));
            if (json != null) {
                comparison.value("args." + reported.parameters.get(k), value(call.getArgs()[k], context), json);
            }
        }
        return comparison;
    }

    /** Whether the current solution is a step of the event's action, and agrees with everything that the event reports. */
    boolean matchesEvent() {
        if (!hasCalled) {
            return false;
        }
        Comparison comparison = new Comparison(values);
        compareNodeAndMessage(comparison);
        reported.args.forEach((key, json) -> {
            if (!reported.parameters.contains(key) && !isChosen(key) && !json.equals(JsonValues.NULL)) {
                comparison.absent("args." + key, json);
            }
        });
        cluster.compareState(reported.event, from.state(), target, comparison);
        if (reported.outgoing != null) {
            comparison.sent("msg", sent(), reported.outgoing);
        }
        Object sent = reported.event.sent();
        if (sent != null) {
            comparison.sent("sent", sent(), sent);
        }
        return agrees(comparison);
    }

    /** Checks that a reported message is handled, and compares the node if the action has no server parameter. */
    private void compareNodeAndMessage(Comparison comparison) {
        Value message = received();
        Value receiver = message == null || hasNode ? null : Values.field(message.toRcd(), "to");
        if (receiver != null && values.isServer(receiver)) {
            cluster.compareNode(reported.event, receiver, comparison);
        } else if (message == null && reported.received != null) {
            comparison.absent("msg", reported.received);
        } else if (!hasNode) {
            cluster.compareNodeWithAny(reported.event, actors(), comparison);
        }
    }

    /** The possible nodes of an action without a server parameter: the senders of its messages, or else its chosen servers. */
    private List<Value> actors() {
        List<Value> senders = new ArrayList<>();
        for (Value message : sent()) {
            Value sender = isMessage(message) ? Values.field(message.toRcd(), "from") : null;
            if (sender != null && values.isServer(sender)) {
                senders.add(sender);
            }
        }
        return senders.isEmpty() ? chosenServers() : senders;
    }

    private boolean agrees(Comparison comparison) {
        if (mismatch != null && !comparison.differences.isEmpty()) {
            mismatch.differs(alternative(), comparison.differences, received(), definitions);
        }
        return comparison.differences.isEmpty();
    }
}
