package dev.checkedraft.schedule;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Voters;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Deep copies of messages and durable states. A real network or disk returns equal but different objects. Copying
 * exposes a core that compares by identity, or modifies a message after sending it.
 */
public final class DeepCopies {
    /** The canonical constructor of a record, and the accessors of its components. */
    private record Copier(Constructor<?> constructor, List<Method> accessors) {}

    private static final ClassValue<Copier> COPIERS = new ClassValue<>() {
        @Override
        protected Copier computeValue(Class<?> type) {
            List<Method> accessors = Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getAccessor)
                    .toList();
            try {
                Class<?>[] types = accessors.stream().map(Method::getReturnType).toArray(Class<?>[]::new);
                return new Copier(type.getConstructor(types), accessors);
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(type + " is not a public record", e);
            }
        }
    };

    private DeepCopies() {}

    /**
     * Copies a message, as a network does. The copy is built by reflection from the record's components, so a field
     * that is later added to a message type is copied too.
     */
    @SuppressWarnings("nullness:argument") // a constructor gets null only for a component that was null
    public static Message of(Message message) {
        Copier copier = COPIERS.get(message.getClass());
        try {
            @Nullable Object[] values = new @Nullable Object[copier.accessors.size()];
            for (int k = 0; k < values.length; k++) {
                values[k] = ofField(copier.accessors.get(k).invoke(message));
            }
            Message copy = (Message) copier.constructor.newInstance(values);
            if (!copy.equals(message)) {
                throw new IllegalStateException("the copy of " + message + " is " + copy);
            }
            return copy;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot copy " + message, e);
        }
    }

    private static @Nullable Object ofField(@Nullable Object value) {
        return switch (value) {
            case String text -> of(text);
            case Entry entry -> of(entry);
            case List<?> list -> {
                List<@Nullable Object> copies = new ArrayList<>(list.size());
                list.forEach(element -> copies.add(ofField(element)));
                yield copies;
            }
            case null, default -> value;
        };
    }

    /** Copies a server's durable state, as a disk does. */
    public static DurableState of(DurableState state) {
        String votedFor = state.hardState().votedFor();
        return new DurableState(
                new HardState(state.hardState().currentTerm(), votedFor == null ? null : of(votedFor)),
                state.snapshot(),
                of(state.log()));
    }

    /** Returns a different string object with the same characters. */
    @SuppressWarnings("StringOperationCanBeSimplified") // new String() forces a distinct object
    public static String of(String text) {
        return new String(text);
    }

    private static List<Entry> of(List<Entry> entries) {
        List<Entry> copies = new ArrayList<>(entries.size());
        for (Entry entry : entries) {
            copies.add(of(entry));
        }
        return copies;
    }

    private static Entry of(Entry entry) {
        Voters voters = entry.voters();
        return new Entry(entry.term(), of(entry.value()), voters == null ? null : of(voters));
    }

    private static Voters of(Voters voters) {
        return new Voters(voters.sets().stream()
                .map(set -> set.stream().map(DeepCopies::of).toList())
                .toList());
    }
}
