package dev.checkedraft.replay.tlc;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.eval.Functions;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.TraceStrings;
import util.UniqueString;

/** Log entries as TLC values: records {@code [term, value]}, and sequences of them. */
public final class Entries {
    private static final UniqueString TERM = UniqueString.uniqueStringOf("term");
    private static final UniqueString VALUE = UniqueString.uniqueStringOf("value");
    private static final UniqueString[] NAMES = Functions.sorted(TERM, VALUE);
    private static final int TERM_AT = NAMES[0] == TERM ? 0 : 1;

    /**
     * A cache of recently created entries, indexed by hash, because traces repeat each entry many times. It is not
     * synchronized: a lost update only costs a new object.
     */
    private static final @Nullable CachedEntry[] CACHE = new @Nullable CachedEntry[1 << 12];

    /** The maximum length in characters of a value to be cached. */
    private static final int MAX_CACHED_LENGTH = 100;

    /** The maximum number of entries to hash, and to copy into a message. A longer message shares them with the log. */
    private static final int MAX_COPIED = 1000;

    private static final Value NO_OP = new StringValue(Entry.NO_OP);

    /**
     * The strings of the original spec: its roles, message types and field names. A value with such a text is that
     * string, so that an edited action may compare the two.
     */
    static final Set<String> SPEC_STRINGS = Stream.concat(
                    Stream.of("Follower", "Candidate", "Leader", "value"),
                    Stream.of(TraceMessage.values())
                            .flatMap(kind -> Stream.concat(Stream.of(kind.label()), kind.fields().stream())))
            .collect(Collectors.toUnmodifiableSet());

    private record CachedEntry(Entry entry, Value value) {}

    private Entries() {}

    /** The text that stands for an entry's value if the trace does not contain it. */
    public static final String OMITTED = "?";

    /** The TLC value that stands for an entry's value if the trace does not contain it. */
    public static Value omitted() {
        return new StringValue(TraceStrings.of(OMITTED));
    }

    static Value of(Entry entry) {
        int slot = (31 * entry.value().hashCode() + (int) entry.term()) & (CACHE.length - 1);
        CachedEntry cached = CACHE[slot];
        if (cached == null || !isSame(cached.entry, entry)) {
            cached = new CachedEntry(entry, make(entry));
            if (entry.value().length() <= MAX_CACHED_LENGTH) {
                CACHE[slot] = cached;
            }
        }
        return cached.value;
    }

    /** The same as {@code equals}, which is much slower until the JVM has compiled it. */
    private static boolean isSame(Entry a, Entry b) {
        return a.term() == b.term() && a.value().equals(b.value()) && Objects.equals(a.voters(), b.voters());
    }

    /** An entry of this term whose value the trace does not contain. */
    public static Value omitted(int term) {
        return make(term, omitted());
    }

    private static Value make(Entry entry) {
        if (entry.term() > TraceEvent.MAX_NUMBER) {
            throw new IllegalArgumentException(
                    "expected a term of at most " + TraceEvent.MAX_NUMBER + ", not " + entry.term());
        }
        Voters voters = entry.voters();
        return make((int) entry.term(), voters == null ? text(entry.value()) : configuration(voters));
    }

    private static Value make(int term, Value value) {
        Value[] values = new Value[2];
        values[TERM_AT] = IntValue.gen(term);
        values[1 - TERM_AT] = value;
        return new RecordValue(NAMES, values, true);
    }

    /**
     * Converts an entry's value to a TLC string. The result differs from a string literal with the same text in the
     * spec, unless the value is a no-op or one of the {@link #SPEC_STRINGS}.
     */
    public static Value text(String value) {
        if (value.equals(Entry.NO_OP)) {
            return NO_OP;
        }
        return SPEC_STRINGS.contains(value) ? new StringValue(value) : new StringValue(TraceStrings.of(value));
    }

    /**
     * The TLC value for a configuration, a set of sets of voters. It is a model value that stands for that set, because
     * TLC cannot compare a set with the values of other entries, which are strings.
     */
    public static Value configuration(Voters voters) {
        ModelValue value = (ModelValue) ModelValue.make("voters " + voters);
        value.setData(voterSets(voters));
        return value;
    }

    /** Like {@link #configuration}, for voters given as a TLC set of sets of names. */
    static Value configurationOf(Value voterSets) {
        return configuration(voters(voterSets));
    }

    /** Whether a value has exactly the fields of an entry. */
    static boolean isEntry(Value value) {
        if (!(value instanceof RecordValue record)
                || !Set.copyOf(Arrays.asList(record.names)).equals(Set.of(NAMES))) {
            return false;
        }
        Value content = field(record, VALUE);
        return field(record, TERM) instanceof IntValue
                && (content instanceof StringValue || content instanceof ModelValue);
    }

    /** A configuration as a set of sets of names. */
    static Value voterSets(Voters voters) {
        Value[] sets = voters.sets().stream()
                .map(set -> new SetEnumValue(set.stream().map(StringValue::new).toArray(Value[]::new), false))
                .toArray(Value[]::new);
        Value configuration = new SetEnumValue(sets, false);
        configuration.deepNormalize();
        return configuration;
    }

    /** The voters of a configuration, given as a model value or as a set of sets. */
    private static Voters voters(Value configuration) {
        List<List<String>> sets = new ArrayList<>();
        for (Value set : LogValue.elements(configuration).all()) {
            sets.add(LogValue.elements(set).all().stream().map(Variables::text).toList());
        }
        return new Voters(sets);
    }

    public static Value of(List<?> entries) {
        if (entries.isEmpty()) {
            return TupleValue.EmptyTuple;
        }
        Value[] elements = new Value[entries.size()];
        for (int k = 0; k < elements.length; k++) {
            if (!(entries.get(k) instanceof Entry entry)) {
                throw new IllegalArgumentException("expected an entry, not " + entries.get(k));
            }
            elements[k] = of(entry);
        }
        return new TupleValue(elements);
    }

    public static List<Entry> list(Value entries) {
        List<Entry> list = new ArrayList<>();
        for (Value entry : ((TupleValue) entries.toTuple()).elems) {
            list.add(entry(entry));
        }
        return list;
    }

    /** The entry at an index of a sequence, starting at 1. */
    public static Entry get(Value entries, int index) {
        return entry(LogValue.element(entries, index));
    }

    private static Entry entry(Value entry) {
        Value value = field(entry, VALUE);
        return value instanceof ModelValue
                ? Entry.of(term(entry), voters(value))
                : new Entry(term(entry), ((StringValue) value).val.toString());
    }

    static int term(Value entry) {
        return ((IntValue) field(entry, TERM)).val;
    }

    private static String value(Value entry) {
        Value value = field(entry, VALUE);
        return value instanceof ModelValue ? value.toString() : ((StringValue) value).val.toString();
    }

    private static Value field(Value entry, UniqueString name) {
        RecordValue record = (RecordValue) entry;
        return record.names[0] == name ? record.values[0] : record.values[1];
    }

    /** Whether a sequence has this length and, if known, this last term. */
    public static boolean have(Value entries, LogSize size) {
        int length = LogValue.length(entries);
        return length == size.length()
                && (length == 0 || size.lastTerm() == LogSize.UNKNOWN || lastTerm(entries) == size.lastTerm());
    }

    /** The term of the last entry; 0 if there is none. */
    public static int lastTerm(Value entries) {
        int length = LogValue.length(entries);
        return length == 0 ? 0 : term(LogValue.element(entries, length));
    }

    /**
     * Converts entries to the form in which a message stores them. Up to {@link #MAX_COPIED} are copied to a tuple,
     * which is faster to read. A longer sequence stays shared with the log.
     */
    static Value packed(Value entries) {
        return entries instanceof LogValue && LogValue.length(entries) > MAX_COPIED ? entries : entries.toTuple();
    }

    /** Whether two sequences are equal. Equal entries are usually the same object, thanks to {@link #CACHE}. */
    @SuppressWarnings("ReferenceEquality") // fast path before the thorough comparison
    static boolean same(Value a, Value b) {
        if (!(a instanceof TupleValue s && b instanceof TupleValue t)) {
            return a.equals(b);
        }
        if (s.elems.length != t.elems.length) {
            return false;
        }
        for (int k = 0; k < s.elems.length; k++) {
            if (s.elems[k] != t.elems[k] && !s.elems[k].equals(t.elems[k])) {
                return false;
            }
        }
        return true;
    }

    /** Hashes the length and only the last entries, since a snapshot may have hundreds of millions. */
    static long hash(Value entries) {
        int length = LogValue.length(entries);
        long h = ~(long) length; // not equal to a term, since mixing equal numbers gives 0
        for (int index = Math.max(0, length - MAX_COPIED); index < length; index++) {
            Value entry = LogValue.element(entries, index + 1);
            h = PackedMessage.mix(h, term(entry));
            h = PackedMessage.mix(h, value(entry).hashCode());
        }
        return h;
    }

    /** The first index in {@code [low, high)} whose entry has a term above {@code term}; {@code high} if there is none. */
    public static int firstAbove(Value log, int low, int high, int term) {
        int first = low;
        int end = high;
        while (first < end) {
            int middle = (first + end) >>> 1;
            if (get(log, middle).term() > term) {
                end = middle;
            } else {
                first = middle + 1;
            }
        }
        return first;
    }
}
