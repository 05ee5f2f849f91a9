package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.variant.VariantReplay;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** Compares values of the spec with what an event reports. The spec's value says whether an array is a set or a sequence. */
final class Comparison {
    /** Text to show in place of a value, such as "has none". */
    private record Note(String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    private static final Note ABSENT = new Note("has none");

    /**
     * A field that differs. Each side is a TLC value, a JSON value, or a {@link Note}.
     *
     * @param isImplied whether the trace implies its value by not reporting a change
     */
    record Difference(String field, Object spec, Object trace, boolean isImplied) {}

    final List<Difference> differences = new ArrayList<>();
    private final JsonValues values;

    Comparison(JsonValues values) {
        this.values = values;
    }

    static boolean isValue(JsonValues values, Value value, Object json) {
        Comparison comparison = new Comparison(values);
        comparison.value("", value, json);
        return comparison.differences.isEmpty();
    }

    static Comparison ofMessage(JsonValues values, String field, Value message, Object json) {
        Comparison comparison = new Comparison(values);
        comparison.message(field, message, json);
        return comparison;
    }

    private void differs(String field, Object spec, Object trace) {
        differences.add(new Difference(field, spec, trace, false));
    }

    /** Notes that the step lacks something that the event reports. */
    void absent(String field, Object json) {
        differs(field, ABSENT, json);
    }

    /** Compares a value that is reported in full. */
    void value(String field, Value value, Object json) {
        if (json instanceof Map) {
            members(field, value, json, (key, member) -> {
                if (!JsonValues.NULL.equals(values.scalar(member))) {
                    differs(field + "." + key, member, ABSENT);
                }
            });
        } else if (json instanceof List && value instanceof Enumerable) {
            if (!isSet(Values.elements(value), JsonValues.items(json))) {
                differs(field, value, json);
            }
        } else if (json instanceof List && Values.asTuple(value) instanceof TupleValue sequence) {
            suffix(field, sequence.elems, 0, JsonValues.items(json));
        } else if (!values.matches(value, json)) {
            differs(field, value, json);
        }
    }

    private boolean isSet(List<Value> elements, List<Object> items) {
        BiPredicate<Value, Object> fits = (element, item) -> isValue(values, element, item);
        return elements.size() == items.size() && pair(elements, items, fits).size() == items.size();
    }

    private void suffix(String field, Value[] sequence, int kept, List<Object> items) {
        if (sequence.length != kept + items.size()) {
            differs(field + ".length", sequence.length, kept + items.size());
        }
        int before = differences.size();
        for (int k = kept; k < Math.min(sequence.length, kept + items.size()) && differences.size() == before; k++) {
            value(field + "[" + (k + 1) + "]", sequence[k], items.get(k - kept));
        }
    }

    private void members(String field, Value value, Object json, BiConsumer<String, Value> omitted) {
        Map<String, Object> reported = JsonValues.fields(json);
        if (reported.containsKey("length") && Values.sequence(value) != null) {
            throw new NotEvaluated("a variant's trace cannot use the short form of a log: list the entries");
        }
        Map<String, Value> members = values.members(value);
        if (members == null) {
            differs(field, value, json);
            return;
        }
        reported.forEach((key, item) -> {
            Value member = members.remove(key);
            if (member != null) {
                value(field + "." + key, member, item);
            } else if (!item.equals(JsonValues.NULL)) {
                absent(field + "." + key, item);
            }
        });
        members.forEach(omitted);
    }

    /** Compares the reported fields of a message. */
    private void message(String field, Value message, Object json) {
        members(field, message, json, (key, member) -> {});
    }

    /**
     * Compares a variable. A sequence may be reported from an index on. A function or record may be reported by the keys that
     * changed, but only while it has its initial keys: otherwise a missing key means that it was removed.
     */
    void change(String field, Value initial, Value old, Value now, Object json, boolean isObserved) {
        if (!(json instanceof Map<?, ?> reported)) {
            value(field, now, json);
        } else if (isSplice(field, reported) && Values.asTuple(now) instanceof TupleValue sequence) {
            Value[] before = Values.sequence(old);
            splice(field, before != null ? before : new Value[0], sequence.elems, reported);
        } else if (!membersOf(initial).keySet().equals(membersOf(now).keySet())) {
            value(field, now, json);
        } else {
            Map<String, Value> before = membersOf(old);
            members(field, now, json, (key, member) -> {
                if (isObserved) {
                    unchanged(field + "." + key, before.get(key), member);
                }
            });
        }
    }

    private Map<String, Value> membersOf(Value value) {
        return Objects.requireNonNullElse(values.members(value), Map.of());
    }

    private static boolean isSplice(String field, Map<?, ?> reported) {
        return reported.containsKey("from") || (field.equals("log") && !reported.containsKey("length"));
    }

    /** Compares a sequence that is reported from an index on. */
    private void splice(String field, Value[] old, Value[] now, Map<?, ?> reported) {
        if (reported.size() != 2
                || !(reported.get("from") instanceof Integer from)
                || from < 1
                || !(reported.get("entries") instanceof List<?> entries)) {
            throw new VariantReplay.Malformed(
                    "expected \"from\", an index of 1 or more, and an array of \"entries\" in " + field);
        }
        int kept = from - 1;
        int same = Values.commonPrefix(old, now);
        if (kept > old.length) {
            differs(field + ".from", new Note("at most " + (old.length + 1)), kept + 1);
        } else if (same < Math.min(kept, now.length)) {
            unchanged(field + "[" + (same + 1) + "]", old[same], now[same]);
        } else {
            suffix(field, now, kept, JsonValues.items(entries));
        }
    }

    /** Checks that a value is unchanged, because the trace observes it and the event does not report it. */
    void unchanged(String field, @Nullable Value old, Value now) {
        if (old == null || !Values.same(old, now)) {
            differences.add(new Difference(field, now, old == null ? ABSENT : old, true));
        }
    }

    /** Compares the messages of a step: an object describes each of them, and an array lists them all. */
    void sent(String field, List<Value> messages, Object json) {
        if (json instanceof Map) {
            if (messages.isEmpty()) {
                absent(field, json);
            }
            messages.forEach(message -> message(field, message, json));
            return;
        }
        List<Object> items = JsonValues.items(json);
        Map<Integer, Integer> pairs = pair(messages, items, (message, item) -> distance(message, item) == 0);
        List<Value> unpaired = new ArrayList<>();
        IntStream.range(0, messages.size())
                .filter(k -> !pairs.containsKey(k))
                .forEach(k -> unpaired.add(messages.get(k)));
        for (int k = 0; k < items.size(); k++) {
            Object item = items.get(k);
            if (pairs.containsValue(k)) {
                continue;
            }
            unpaired.sort(Comparator.comparingInt(message -> distance(message, item)));
            if (unpaired.isEmpty()) {
                differs(field, new Note("has no such message"), item);
            } else {
                message(field, unpaired.remove(0), item);
            }
        }
        unpaired.forEach(message -> differs(field, message, new Note("has no such message")));
    }

    private int distance(Value message, Object json) {
        return ofMessage(values, "", message, json).differences.size();
    }

    /** Finds a maximum bipartite matching. The result maps the position of each matched element to that of its item. */
    private static Map<Integer, Integer> pair(
            List<Value> elements, List<Object> items, BiPredicate<Value, Object> fits) {
        Map<Integer, Integer> pairs = new HashMap<>();
        for (int item = 0; item < items.size(); item++) {
            augment(item, new boolean[elements.size()], pairs, (k, n) -> fits.test(elements.get(k), items.get(n)));
        }
        return pairs;
    }

    private static boolean augment(
            int item, boolean[] tried, Map<Integer, Integer> pairs, BiPredicate<Integer, Integer> fits) {
        for (int offset = 0; offset < tried.length; offset++) {
            // Both sides are often in the same order.
            int k = (item + offset) % tried.length;
            if (!tried[k] && fits.test(k, item)) {
                tried[k] = true;
                Integer rival = pairs.get(k);
                if (rival == null || augment(rival, tried, pairs, fits)) {
                    pairs.put(k, item);
                    return true;
                }
            }
        }
        return false;
    }
}
