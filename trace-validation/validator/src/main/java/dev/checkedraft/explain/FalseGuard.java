package dev.checkedraft.explain;

import dev.checkedraft.text.JsonWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * A condition of an action of the spec that does not hold, so that the action cannot be taken.
 *
 * @param text the condition as written in the spec, on one line
 * @param line the line in which it begins, at {@code column}
 * @param values the values of the variables and parameters in the condition, by their text in the spec
 * @param variables the spec's variables and constants that the condition names
 * @param excludesLeader whether the condition includes that the server is not the leader
 */
public record FalseGuard(
        String text,
        SpecLine line,
        int column,
        Map<String, String> values,
        Set<String> variables,
        boolean excludesLeader)
        implements JsonWriter.Convertible {
    /** The condition's location, such as {@code Raft.tla:132:10}. */
    public String location() {
        return line.module() + ".tla:" + line.number() + ":" + column;
    }

    @Override
    public Object asJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("text", text);
        json.put("location", location());
        json.put("values", values);
        return json;
    }
}
