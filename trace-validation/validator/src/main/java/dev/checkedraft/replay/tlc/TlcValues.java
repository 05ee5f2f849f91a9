package dev.checkedraft.replay.tlc;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.eval.Functions;
import dev.checkedraft.trace.KnownFields;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Converts between the events of one cluster and TLC's values. Servers are identified by their index in the trace's
 * header. Immutable.
 */
public final class TlcValues {
    private static final UniqueString[] EVENT_NAMES = Stream.of(
                    "event", "node", "observes", "msg", "sent", "hasSent", "isWhole", "state", "value")
            .map(UniqueString::uniqueStringOf)
            .toArray(UniqueString[]::new);

    private static final UniqueString TYPE = UniqueString.uniqueStringOf("type");
    private static final UniqueString FROM = UniqueString.uniqueStringOf("from");
    private static final UniqueString[] LOG_NAMES = Functions.sorted(FROM, UniqueString.uniqueStringOf("entries"));
    private static final Value EMPTY_STRING = new StringValue("");

    /** The number of fields of an AppendEntries, including its type. */
    private static final int WHOLE = PackedMessage.Kind.APPEND_ENTRIES.names.length;

    private static final Map<String, UniqueString> FIELDS = new HashMap<>();
    private static final Map<String, Value> WORDS = new HashMap<>();

    static {
        for (PackedMessage.Kind kind : PackedMessage.Kind.ALL) {
            for (UniqueString name : kind.names) {
                FIELDS.put(name.toString(), name);
            }
            WORDS.put(kind.message.label(), kind.type);
        }
        for (String field : TraceEvent.STATE_FIELDS) {
            FIELDS.put(field, UniqueString.uniqueStringOf(field));
        }
        for (String role : StateField.ROLES) {
            WORDS.put(role, new StringValue(role));
        }
    }

    private final List<String> servers;
    private final Map<String, Integer> indexByName = new HashMap<>();
    private final Value[] names;

    public TlcValues(List<String> servers) {
        this.servers = List.copyOf(servers);
        names = new Value[servers.size()];
        for (int k = 0; k < names.length; k++) {
            indexByName.put(servers.get(k), k);
            names[k] = new StringValue(servers.get(k));
        }
    }

    public List<String> servers() {
        return servers;
    }

    /** The servers' names as values, in the same order. */
    public List<Value> names() {
        return List.of(names);
    }

    @SuppressWarnings("ReferenceEquality") // the reader creates each name once, which avoids most look-ups
    public int indexOf(String server) {
        for (int k = 0; k < names.length; k++) {
            if (servers.get(k) == server) {
                return k;
            }
        }
        Integer index = indexByName.get(server);
        if (index == null) {
            throw new IllegalArgumentException("the trace's header has no server " + server);
        }
        return index;
    }

    public Value name(String server) {
        return names[indexOf(server)];
    }

    public Value name(int index) {
        return names[index];
    }

    // -------------------------------------------------------------------------------------------------------- events

    /**
     * The value of the variable {@code event} of RaftTrace.tla.
     *
     * @param withMsg whether to include {@code msg}; unnecessary if {@code messages} contains only matching ones
     */
    public Value event(TraceEvent event, Value observes, boolean withMsg) {
        Map<String, Object> msg = event.msg();
        String value = event.value();
        boolean isWhole = event.action().is(Action.SEND_APPEND_ENTRIES)
                && msg != null
                && msg.size() == WHOLE
                && msg.get("entries") instanceof List;
        Value[] values = {
            new StringValue(event.action().label()),
            name(event.node()),
            observes,
            record(withMsg ? msg : null),
            record(event.sent()),
            bool(event.sent() != null),
            bool(isWhole),
            record(event.state()),
            value == null ? EMPTY_STRING : Entries.text(value)
        };
        return new RecordValue(EVENT_NAMES.clone(), values, false); // TLC sorts the names in place when it compares
    }

    public Value observes(Set<String> fields) {
        return new SetEnumValue(fields.stream().map(StringValue::new).toArray(Value[]::new), false);
    }

    /**
     * The values of state fields, indexed as in {@link TraceEvent#STATE_FIELDS}; for a log, the entries that changed.
     */
    @SuppressWarnings("EnumOrdinal") // STATE_FIELDS has the order of StateField
    @Nullable
    Value[] state(Map<String, Object> fields) {
        @Nullable Value[] values = new @Nullable Value[TraceEvent.STATE_FIELDS.size()];
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            if (field.getValue() instanceof LogSize
                    || field.getKey().equals(TraceEvent.STORED)
                    || field.getKey().equals(TraceEvent.VOTERS)) {
                continue;
            }
            StateField known = StateField.named(field.getKey());
            if (known == null) {
                throw new IllegalArgumentException("unknown state field: " + field.getKey());
            }
            require(field.getKey(), known.type().valueClass(), field.getValue());
            values[known.ordinal()] = field.getValue() instanceof LogChange change
                    ? Entries.of(change.entries())
                    : value(field.getKey(), field.getValue());
        }
        return values;
    }

    private static void require(String field, Class<?> type, Object value) {
        if (!type.isInstance(value)) {
            throw new IllegalArgumentException(field + " must be a " + type.getSimpleName() + ", not "
                    + value.getClass().getSimpleName() + " " + value);
        }
    }

    private Value record(@Nullable Map<String, Object> fields) {
        if (fields == null || fields.isEmpty()) {
            return RecordValue.EmptyRcd;
        }
        // RaftTrace.tla does not compare logs of which only the size is known, nor configurations.
        List<UniqueString> names = new ArrayList<>();
        List<Value> values = new ArrayList<>();
        fields.forEach((field, value) -> {
            if (!(value instanceof LogSize || value instanceof Voters)) {
                UniqueString name = FIELDS.get(field);
                names.add(name == null ? UniqueString.uniqueStringOf(field) : name);
                values.add(value(field, value));
            }
        });
        return new RecordValue(names.toArray(UniqueString[]::new), values.toArray(Value[]::new), false);
    }

    /** Converts a field's value to a TLC value. The field's name tells whether a list is a sequence of entries or a set. */
    public Value value(String field, Object object) {
        if (object instanceof Long number) {
            return number(number);
        }
        if (object instanceof String string) {
            return text(string);
        }

        if (object instanceof Boolean flag) {
            return bool(flag);
        }
        if (object instanceof Optional<?> optional) {
            return optional.isPresent() ? named(optional.get()) : EMPTY_STRING;
        }
        if (object instanceof LogChange change) {
            return logChange(change);
        }
        if (object instanceof Map<?, ?> indexes) {
            return indexes(indexes);
        }

        if (object instanceof List<?> list) {
            return field.equals("entries") ? Entries.of(list) : serverSet(list);
        }
        throw new IllegalArgumentException("unexpected type of value for " + field + ": " + object.getClass());
    }

    private Value text(String string) {
        Integer index = indexByName.get(string);
        Value known = index == null ? WORDS.get(string) : names[index];
        return known == null ? new StringValue(string) : known;
    }

    private static Value logChange(LogChange change) {
        Value from = number(change.from());
        Value entries = Entries.of(change.entries());
        return new RecordValue(
                LOG_NAMES, LOG_NAMES[0] == FROM ? new Value[] {from, entries} : new Value[] {entries, from}, true);
    }

    private Value indexes(Map<?, ?> indexes) {
        UniqueString[] peers = new UniqueString[indexes.size()];
        Value[] values = new Value[peers.length];
        int k = 0;
        for (Map.Entry<?, ?> index : indexes.entrySet()) {
            peers[k] = ((StringValue) named(index.getKey())).val;
            values[k++] = number(index.getValue());
        }
        return new RecordValue(peers, values, false);
    }

    static Value bool(boolean flag) {
        return flag ? BoolValue.ValTrue : BoolValue.ValFalse;
    }

    Value serverSet(List<?> list) {
        Value[] members = new Value[list.size()];
        for (int k = 0; k < members.length; k++) {
            members[k] = named(list.get(k));
        }
        return new SetEnumValue(members, false);
    }

    private Value named(@Nullable Object server) {
        if (server instanceof String name) {
            return name(name);
        }
        throw new IllegalArgumentException("expected a server name, not " + server);
    }

    private static IntValue number(@Nullable Object object) {
        return IntValue.gen(inRange(object));
    }

    private static int inRange(@Nullable Object object) {
        if (!(object instanceof Long number) || number < 0 || number > TraceEvent.MAX_NUMBER) {
            throw new IllegalArgumentException(
                    "expected a number from 0 to " + TraceEvent.MAX_NUMBER + ", not " + object);
        }
        return number.intValue();
    }

    // ------------------------------------------------------------------------------------------------------ messages

    /** A pattern with the known fields of a message. */
    public PackedMessage pattern(PackedMessage.Kind kind, @Nullable Map<String, Object> known) {
        IntFunction<@Nullable Object> fields = inOrder(kind, known == null ? Map.of() : known);
        int[] numbers = new int[PackedMessage.ENTRIES];
        Value entries = null;
        LogSize size = null;
        for (int k = 0; k < kind.slots.length; k++) {
            Object value = fields.apply(k);
            int slot = kind.slots[k];
            if (slot == PackedMessage.ENTRIES) {
                entries = value instanceof List<?> list ? Entries.of(list) : null;
                size = value instanceof LogSize logSize ? logSize : null;
            } else {
                numbers[slot] = packed(value);
            }
        }

        return new PackedMessage(kind, numbers, entries, size);
    }

    private int packed(@Nullable Object field) {
        if (field instanceof Long number) {
            return inRange(number);
        } else if (field instanceof Boolean flag) {
            return flag ? 1 : 0;
        }
        return field instanceof String server ? indexOf(server) : PackedMessage.UNKNOWN;
    }

    /** A message's fields by their position in {@code kind.fields}, after a check of their names and types. */
    private static IntFunction<@Nullable Object> inOrder(PackedMessage.Kind kind, Map<String, Object> known) {
        if (known instanceof KnownFields read && read.areOf(kind.message)) {
            return k -> read.at(k + 1); // The parser has checked them. The first is the type.
        }
        known.forEach((field, value) -> checkField(kind, field, value));
        return k -> known.get(kind.fields.get(k));
    }

    private static void checkField(PackedMessage.Kind kind, String field, Object value) {
        String type = kind.message.label();
        int position = kind.fields.indexOf(field);
        if (field.equals("type")) {
            if (!type.equals(value)) {
                throw new IllegalArgumentException("expected a " + type + ", not a " + value);
            }
        } else if (position < 0) {
            throw new IllegalArgumentException(type + " has no " + field);
        } else if (!(value instanceof LogSize && kind.slots[position] == PackedMessage.ENTRIES)) {
            require(field, PackedMessage.typeAt(kind.slots[position]), value);
        }
    }

    public PackedMessage packet(RecordValue message) {
        PackedMessage.Kind kind = PackedMessage.Kind.of(Functions.field(message, TYPE));
        int[] numbers = new int[PackedMessage.ENTRIES];
        Value entries = null;
        UniqueString[] fields = kind.names;
        int[] slots = kind.nameSlots;
        for (int k = 0; k < fields.length; k++) {
            int slot = slots[k];
            if (slot == PackedMessage.TYPE) {
                continue;
            }
            Value value = message.names[k] == fields[k] ? message.values[k] : Functions.field(message, fields[k]);
            if (slot == PackedMessage.ENTRIES) {
                entries = Entries.packed(value);
            } else if (value instanceof IntValue number) {
                numbers[slot] = number.val;
            } else if (value instanceof BoolValue flag) {
                numbers[slot] = flag.val ? 1 : 0;
            } else {
                numbers[slot] = indexOf(value);
            }
        }
        return new PackedMessage(kind, numbers, entries);
    }

    public List<PackedMessage> packets(TLCState state) {
        SetEnumValue messages = Variables.messages(state);
        List<PackedMessage> packets = new ArrayList<>(messages.elems.size());
        for (int k = 0; k < messages.elems.size(); k++) {
            packets.add(packet((RecordValue) messages.elems.elementAt(k)));
        }
        return packets;
    }

    /** The messages in the state after a step, except the one that the step has handled. */
    public List<PackedMessage> replies(TLCState after, @Nullable PackedMessage handled) {
        return packets(after).stream().filter(each -> !each.equals(handled)).toList();
    }

    public int indexOf(Value name) {
        for (int k = 0; k < names.length; k++) {
            if (names[k].equals(name)) {
                return k;
            }
        }
        throw new IllegalArgumentException("the trace's header has no server " + name);
    }

    boolean is(RecordValue message, PackedMessage packet) {
        UniqueString[] fields = packet.kind.names;
        int[] slots = packet.kind.nameSlots;
        if (message.names.length != fields.length) {
            return false;
        }
        for (int k = 0; k < fields.length; k++) {
            if (message.names[k] != fields[k] || !holds(message.values[k], packet, slots[k])) {
                return false;
            }
        }
        return true;
    }

    private boolean holds(Value value, PackedMessage packet, int slot) {
        return switch (slot) {
            case PackedMessage.TYPE -> value.equals(packet.kind.type);
            case PackedMessage.ENTRIES -> packet.entries != null && Entries.same(Entries.packed(value), packet.entries);
            case PackedMessage.FROM, PackedMessage.TO -> value.equals(names[packet.get(slot)]);
            case PackedMessage.FLAG -> ((BoolValue) value).val == (packet.get(slot) == 1);
            default -> ((IntValue) value).val == packet.get(slot);
        };
    }

    Value[] sendArguments(Value sender, PackedMessage send) {
        return new Value[] {
            sender,
            names[send.get(PackedMessage.TO)],
            IntValue.gen(send.get(PackedMessage.PREV_LOG_INDEX)),
            IntValue.gen(send.entryCount()),
            IntValue.gen(send.get(PackedMessage.LEADER_COMMIT))
        };
    }

    /** Packs a message record of the spec. Returns {@code expected} if it is the same message, to save memory. */
    public PackedMessage packet(RecordValue message, @Nullable PackedMessage expected) {
        return expected != null && is(message, expected) ? expected : packet(message);
    }

    /** Converts a fully known message to a record of the spec. */
    public RecordValue message(PackedMessage packet) {
        int[] slots = packet.kind.nameSlots;
        Value[] values = new Value[slots.length];
        for (int k = 0; k < slots.length; k++) {
            int slot = slots[k];
            values[k] = switch (slot) {
                case PackedMessage.TYPE -> packet.kind.type;
                case PackedMessage.FROM, PackedMessage.TO -> names[packet.get(slot)];
                case PackedMessage.FLAG -> bool(packet.get(slot) == 1);
                case PackedMessage.ENTRIES -> packet.entries == null ? TupleValue.EmptyTuple : packet.entries;
                default -> IntValue.gen(packet.get(slot));
            };
        }
        return new RecordValue(packet.kind.names, values, true);
    }

    /** The known fields of a message. */
    public Map<String, Object> fields(PackedMessage packet) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("type", packet.kind.message.label());
        for (int k = 0; k < packet.kind.slots.length; k++) {
            int slot = packet.kind.slots[k];
            if (packet.knows(slot)) {
                Object value = switch (slot) {
                    case PackedMessage.ENTRIES -> packet.entries == null ? List.of() : Entries.list(packet.entries);
                    case PackedMessage.FROM, PackedMessage.TO -> servers.get(packet.get(slot));
                    case PackedMessage.FLAG -> packet.get(slot) == 1;
                    default -> (long) packet.get(slot);
                };
                fields.put(packet.kind.fields.get(k), value);
            }
        }
        return fields;
    }
}
