package dev.checkedraft.lockstep.protocol;

import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A value in a packet or record, as {@link Formats} has read it.
 *
 * @param name its name in its group; empty for an item of a list
 * @param type its type on the page of formats
 * @param word a single value, as the protocol writes it; empty for a list or group
 * @param parts the values in a list or group
 * @param from the position of its first byte
 * @param to the position after its last byte
 */
public record Field(String name, String type, String word, List<Field> parts, int from, int to) {
    /** The word of the part with this name; empty if there is no such part. */
    public String wordOf(String part) {
        Field field = find(part);
        return field == null ? "" : field.word;
    }

    /** The part with this name, which must exist. */
    public Field part(String part) {
        Field field = find(part);
        if (field == null) {
            throw new NoSuchElementException(part);
        }
        return field;
    }

    private @Nullable Field find(String part) {
        for (Field field : parts) {
            if (field.name.equals(part)) {
                return field;
            }
        }
        return null;
    }

    /** The number in the part with this name, which must exist. */
    public long number(String part) {
        return Words.number(part(part).word);
    }

    /** Visits all values within this one, each before its parts, with paths such as {@code entries[0].term}. */
    public void visit(String path, BiConsumer<String, Field> visitor) {
        for (int k = 0; k < parts.size(); k++) {
            Field part = parts.get(k);
            String step = part.name.isEmpty() ? "[" + k + "]" : path.isEmpty() ? part.name : "." + part.name;
            visitor.accept(path + step, part);
            part.visit(path + step, visitor);
        }
    }

    /** For example {@code {index=7 term=2 voters=[[a b c]]}}. */
    @Override
    public String toString() {
        if (!word.isEmpty()) {
            return word;
        } else if (parts.isEmpty() || parts.get(0).name.isEmpty()) {
            return parts.stream().map(Field::toString).collect(Collectors.joining(" ", "[", "]"));
        }
        return parts.stream().map(part -> part.name + "=" + part).collect(Collectors.joining(" ", "{", "}"));
    }
}
