package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.variant.VariantReplay.Event;
import dev.checkedraft.spec.variant.VariantReplay.Malformed;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/** What all events of one trace share: its servers and values, the observed variables, and the messages sent so far. */
final class TracedCluster {
    final LoadedSpec spec;
    final JsonValues values;
    final Constants.Setting setting;
    /** The servers, in the header's order. */
    final List<Value> servers;

    final MessageIndex messages;
    /** The names that Next binds to messages. */
    final Set<SemanticNode> receivers;
    /** Whether the messages are kept outside the states, in which {@code messages} is then empty. */
    final boolean isIndexed;

    private final Set<String> observes;
    private TLCState first = TLCState.Empty;
    /** The variables that start as functions on Server. */
    private final Set<UniqueString> perServer = new HashSet<>();
    /** The variables that start as a number, Boolean or string. A null for such a variable means that it is not reported. */
    private final Set<UniqueString> plain = new HashSet<>();

    TracedCluster(
            LoadedSpec spec,
            JsonValues values,
            Constants.Setting setting,
            Set<SemanticNode> receivers,
            boolean isIndexed,
            Set<String> observes) {
        this.spec = spec;
        this.values = values;
        this.setting = setting;
        this.receivers = receivers;
        servers = List.copyOf(values.servers.values());
        this.isIndexed = isIndexed;
        this.observes = observes;
        messages = new MessageIndex(values);
    }

    void noteTypes(TLCState initial) {
        first = initial;
        Value serverSet = Draws.setOf(servers);
        for (UniqueString variable : spec.ownVariables) {
            Value value = Values.of(initial, variable);
            if (value.toFcnRcd() instanceof FcnRcdValue function && Values.same(serverSet, function.getDomain())) {
                perServer.add(variable);
                value = function.values[0];
            }
            if (values.scalar(value) != null && !(value instanceof ModelValue) && !variable.equals("votedFor")) {
                plain.add(variable);
            }
        }
    }

    boolean isClientValue(Value value) {
        return setting.valueOf("Value").filter(set -> Values.isIn(value, set)).isPresent();
    }

    /** Whether a message was sent on the way to a state, if the messages are indexed. */
    boolean wasSent(Value message, Candidate state) {
        Values.Key key = new Values.Key(message);
        return messages.contains(key) || state.sent().contains(key);
    }

    /** A copy of a state that also has the indexed messages, and those sent on the way to {@code from}. Takes linear time. */
    TLCState withAllMessages(TLCState state, Candidate from) {
        List<Value> all = new ArrayList<>(messages.all());
        from.sent().forEach(message -> all.add(message.value()));
        all.addAll(Draws.elements(Values.of(state, MessageUses.MESSAGES)));
        return state.copy().bind(MessageUses.MESSAGES, Draws.setOf(all));
    }

    @Nullable
    Value node(Event event) {
        String name = event.node();
        return name == null ? null : values.servers.get(name);
    }

    /** The part of a variable that an event describes: the value at the event's node, or else the whole variable. */
    Value described(Event event, TLCState state, UniqueString variable) {
        Value node = node(event);
        return node != null && perServer.contains(variable)
                ? Values.at(Values.of(state, variable), node)
                : Values.of(state, variable);
    }

    void compareState(Event event, TLCState before, TLCState after, Comparison comparison) {
        for (UniqueString variable : spec.ownVariables) {
            String name = variable.toString();
            Object json = event.state().get(name);
            boolean isObserved = observes.contains(name) && !event.unknown().contains(name);
            if (json == null && (!isObserved || Values.same(Values.of(before, variable), Values.of(after, variable)))) {
                continue;
            }
            Value old = described(event, before, variable);
            Value now = described(event, after, variable);
            if (json != null && !meansUnreported(json, variable, now)) {
                comparison.change(name, described(event, first, variable), old, now, json, isObserved);
            } else if (isObserved) {
                comparison.unchanged(name, old, now);
            }
            if (isObserved && perServer.contains(variable)) {
                compareOtherServers(event, name, Values.of(before, variable), Values.of(after, variable), comparison);
            }
        }
    }

    private boolean meansUnreported(Object json, UniqueString variable, Value value) {
        return json.equals(JsonValues.NULL) && plain.contains(variable) && !(value instanceof ModelValue);
    }

    /** Checks that an event with a node leaves an observed variable unchanged at the other servers. */
    private void compareOtherServers(Event event, String variable, Value old, Value now, Comparison comparison) {
        values.servers.forEach((name, server) -> {
            if (event.node() != null && !name.equals(event.node())) {
                comparison.unchanged(variable + "[" + name + "]", Values.at(old, server), Values.at(now, server));
            }
        });
    }

    /** Compares the server that takes a step with the event's. */
    void compareNode(Event event, Value server, Comparison comparison) {
        String node = event.node();
        if (node == null) {
            throw new Malformed("expected a \"node\" in " + event.name());
        }
        comparison.value("node", server, node);
    }

    /** Checks that the event's node, if it has one, is among the servers that may have acted, if there are any. */
    void compareNodeWithAny(Event event, List<Value> actors, Comparison comparison) {
        Value node = node(event);
        if (node != null && !actors.isEmpty() && actors.stream().noneMatch(one -> Values.same(one, node))) {
            compareNode(event, actors.get(0), comparison);
        }
    }
}
