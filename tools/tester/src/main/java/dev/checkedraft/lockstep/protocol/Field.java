package dev.checkedraft.lockstep.protocol;

import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A node in the parse tree of a packet or record, as produced by {@link Formats}.
 *
 * @param name the field name; empty for a list item
 * @param type the type name in FORMATS.md
 * @param token a scalar's value in protocol syntax; empty for a list or group (a struct)
 * @param parts the children of a list or group
 * @param from the start offset in bytes
 * @param to the end offset, exclusive
 */
public record Field(String name, String type, String token, List<Field> parts, int from, int to) {
    /** The value of the child with this name, in protocol syntax; empty if there is no such child. */
    public String tokenOf(String part) {
        Field field = find(part);
        return field == null ? "" : field.token;
    }

    /** The child with this name, which must exist. */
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

    /** The numeric value of the child with this name, which must exist. */
    public long number(String part) {
        return Tokens.number(part(part).token);
    }

    /** Whether this field is a group, that is, a struct with named children, rather than a scalar or a list. */
    public boolean isGroup() {
        return !parts.isEmpty() && !parts.get(0).name.isEmpty();
    }

    /** Visits all descendants in preorder, with paths such as {@code entries[0].term}. */
    public void visit(String path, BiConsumer<String, Field> visitor) {
        String namePrefix = path.isEmpty() ? "" : path + ".";
        for (int k = 0; k < parts.size(); k++) {
            Field part = parts.get(k);
            String partPath = part.name.isEmpty() ? path + "[" + k + "]" : namePrefix + part.name;
            visitor.accept(partPath, part);
            part.visit(partPath, visitor);
        }
    }

    /** For example {@code {index=7 term=2 voters=[[a b c]]}}. */
    @Override
    public String toString() {
        if (!token.isEmpty()) {
            return token;
        } else if (!isGroup()) {
            return parts.stream().map(Field::toString).collect(Collectors.joining(" ", "[", "]"));
        }
        return parts.stream().map(part -> part.name + "=" + part).collect(Collectors.joining(" ", "{", "}"));
    }
}
