package dev.checkedraft.spec.variant.search;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/**
 * A message of any type, with the fields that the search can recognize without knowing that type.
 *
 * @param kind a hash of the message's strings and Booleans, such as its type
 * @param term the field {@code term}; -1 if there is none
 * @param index the message's highest number that is not a term; -1 if it has none
 */
record Envelope(
        Value message,
        int kind,
        @Nullable Value from,
        @Nullable Value to,
        int term,
        int index) {
    static Envelope of(RecordValue message) {
        int kind = 0;
        int term = -1;
        int index = -1;
        for (int k = 0; k < message.names.length; k++) {
            String name = message.names[k].toString();
            if (message.values[k] instanceof StringValue text) {
                kind += text.val.toString().hashCode();
            } else if (message.values[k] instanceof BoolValue flag && flag.val) {
                kind += name.hashCode();
            } else if (message.values[k] instanceof IntValue number) {
                if (name.equals("term")) {
                    term = number.val;
                } else if (!name.endsWith("Term")) {
                    index = Math.max(index, number.val);
                }
            }
        }
        return new Envelope(message, kind, Values.field(message, "from"), Values.field(message, "to"), term, index);
    }

    /** Whether the sender or the receiver is one of these servers. */
    boolean involvesAny(List<Value> servers) {
        return (from != null && Values.hasSame(servers, from)) || (to != null && Values.hasSame(servers, to));
    }
}
