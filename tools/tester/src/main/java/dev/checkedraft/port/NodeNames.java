package dev.checkedraft.port;

import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.trace.StateField;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Translates between the tester's node names, n1 to n9, and the names that the port is given. */
public final class NodeNames {
    /** The fields that hold node names, apart from state fields. */
    private static final Set<String> NAME_FIELDS = Set.of("id", "from", "to", "servers", "voters");

    private final boolean isIdentity;
    private final Map<String, String> toPort = new LinkedHashMap<>();
    private final Map<String, String> fromPort = new LinkedHashMap<>();

    /** Creates the translation for a cluster, given the port's names for n1, n2 and so on. */
    public NodeNames(List<String> names) {
        this.isIdentity = names.equals(NodeIds.names(names.size()));
        for (int node = 1; node <= names.size(); node++) {
            String name = NodeIds.name(node);
            String portName = names.get(node - 1);
            toPort.put(name, portName);
            // If the port mistakenly answers with the tester's name, translate that to an invalid name that explains
            // the error.
            fromPort.putIfAbsent(name, name + " (which is called " + portName + ")");
            fromPort.put(portName, name);
        }
    }

    public @Nullable Object inputForPort(@Nullable Object input) {
        return isIdentity ? input : translate("", input, toPort);
    }

    /** Like {@link Answer#read(String, long, List)}, for a parsed JSON line that uses the port's node names. */
    public Answer answerFromPort(@Nullable Object line, long number, List<String> servers) throws ProtocolException {
        return Answer.read(JsonFields.of(isIdentity ? line : translate("", line, fromPort), ""), number, servers);
    }

    /** Translates the names in a field's value, but not the values that clients have proposed. */
    private static @Nullable Object translate(String field, @Nullable Object value, Map<String, String> names) {
        StateField stateField = StateField.named(field);
        StateField.Type type = stateField == null ? null : stateField.type();
        if (value instanceof List<?> list) {
            List<@Nullable Object> translated = new ArrayList<>();
            list.forEach(item -> translated.add(translate(field, item, names)));
            return translated;
        } else if (value instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> translated = new LinkedHashMap<>();
            map.forEach((key, item) -> {
                String name = String.valueOf(key);
                if (type == StateField.Type.INDEXES) {
                    translated.put(names.getOrDefault(name, name), item);
                } else {
                    translated.put(name, translate(name, item, names));
                }
            });
            return translated;
        }
        boolean isName = type == StateField.Type.VOTE || type == StateField.Type.SERVERS || NAME_FIELDS.contains(field);
        return isName && value instanceof String name ? names.getOrDefault(name, name) : value;
    }
}
