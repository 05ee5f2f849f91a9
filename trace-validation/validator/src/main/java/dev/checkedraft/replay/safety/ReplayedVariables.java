package dev.checkedraft.replay.safety;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.invariant.Literal;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.trace.StateField;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tlc2.tool.TLCState;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.Value;

/**
 * Copies the states of a replay to the evaluator of the {@link EditedProperties}, which has its own copy of TLC. Each
 * variable's value is passed in a constant, whose name starts with {@link EditedProperties#NEXT}.
 */
final class ReplayedVariables {

    private final ReplayedConstants names;
    private final State constants;
    private final TlcValues cluster;
    private TLCState copied;

    @SuppressWarnings("nullness:method.invocation") // all fields are set first
    ReplayedVariables(ReplayedConstants names, TlcValues cluster, TLCState initial) {
        this.names = names;
        this.cluster = cluster;
        constants = names.state;
        copied = initial;
        constants.set(EditedProperties.NEXT + "messages", ReplayedConstants.EMPTY);
        for (String variable : StateField.NAMES) {
            constants.set(EditedProperties.NEXT + variable, byServer(variable, Variables.value(initial, variable)));
        }
        names.update();
    }

    /** Copies what has changed since the last state, and adds the messages. Returns whether that adds a value or a configuration. */
    @SuppressWarnings("ReferenceEquality") // an unchanged value is usually the same object
    boolean update(TLCState state, List<PackedMessage> sent) {
        for (String variable : StateField.NAMES) {
            for (Value server : cluster.names()) {
                Value old = Variables.valueAt(copied, variable, server);
                Value now = Variables.valueAt(state, variable, server);
                if (now != old && variable.equals("log")) {
                    int kept = LogValue.commonPrefix(old, now);
                    List<TlaValue> appended = entries(LogValue.subSeq(now, kept + 1, LogValue.length(now)));
                    constants.splice(EditedProperties.NEXT + variable, server(server), kept, appended);
                } else if (now != old) {
                    constants.set(EditedProperties.NEXT + variable, server(server), convert(variable, now));
                }
            }
        }
        for (PackedMessage message : sent) {
            constants.add(EditedProperties.NEXT + "messages", message(cluster.message(message)));
        }
        copied = state;
        return names.update();
    }

    private TlaValue message(RecordValue message) {
        Map<String, TlaValue> fields = new LinkedHashMap<>();
        for (int k = 0; k < message.names.length; k++) {
            String field = message.names[k].toString();
            fields.put(field, convert(field, message.values[k]));
        }
        return new TlaValue.Struct(fields);
    }

    private TlaValue byServer(String field, Value function) {
        Map<TlaValue, TlaValue> values = new LinkedHashMap<>();
        cluster.names().forEach(server -> values.put(server(server), convert(field, Variables.at(function, server))));
        return new TlaValue.Function(values);
    }

    /** Converts the value of a server's variable or of a message's field. The name determines the type. */
    private TlaValue convert(String field, Value value) {
        if (value instanceof IntValue number) {
            return new TlaValue.Int(number.val);
        } else if (value instanceof BoolValue flag) {
            return new TlaValue.Bool(flag.val);
        }
        return switch (field) {
            case "role", "type" -> new TlaValue.Str(Variables.text(value));
            case "log", "entries" -> new TlaValue.Tuple(entries(value));
            case "matchIndex" -> byServer(field, value);
            case "votesGranted", "votesRefused" ->
                names.servers(LogValue.elements(value).all().stream()
                        .map(Variables::text)
                        .toList());
            default -> Variables.text(value).isEmpty() ? Literal.NIL : server(value);
        };
    }

    private List<TlaValue> entries(Value log) {
        List<TlaValue> entries = new ArrayList<>();
        for (Entry entry : Entries.list(log)) {
            entries.add(
                    new TlaValue.Struct(Map.of("term", new TlaValue.Int((int) entry.term()), "value", value(entry))));
        }
        return entries;
    }

    private TlaValue value(Entry entry) {
        Voters voters = entry.voters();
        if (voters != null) {
            return names.addConfiguration(voters);
        }
        return switch (entry.value()) {
            case Entry.NO_OP -> Literal.NO_OP;
            case Entries.OMITTED -> names.addOmittedValue();
            default -> names.addValue(entry.value());
        };
    }

    private TlaValue server(Value name) {
        return names.server(Variables.text(name));
    }
}
