package dev.checkedraft.spec.substitute;

import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.Shape;
import dev.checkedraft.spec.syntax.Subformulas;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Writes {@link Edits#FILE}. It only adds hashes, since the spec folders of earlier releases must not count as edited. */
final class Released {
    private final Map<String, Map<String, Set<String>>> modules = new TreeMap<>();

    Released() {
        Sections.read(Edits.FILE)
                .forEach((module, fields) ->
                        fields.keySet().forEach(field -> add(module, field, Sections.words(fields, field).stream())));
    }

    void add(SpecText spec, String module) {
        add(module, "texts", Stream.of(spec.hash(List.of(module + ".tla"))));
        add(
                module,
                "parts",
                SpecParts.of(spec, List.of(module + "!*"), List.of()).stream()
                        .filter(part -> part.module().equals(module))
                        .map(SpecParts.Part::hash));
        if (module.equals("Raft") || module.equals("RaftMembership")) {
            add(
                    module,
                    "arms",
                    Nodes.definitions(spec.module(module)).stream()
                            .flatMap(definition -> Subformulas.of(definition.getBody()).stream())
                            .filter(node -> node.getLocation().source().equals(module))
                            .flatMap(node -> Shape.ofArms(node).values().stream())
                            .map(shape -> Fingerprint.hash(List.of(shape))));
        }
    }

    private void add(String module, String field, Stream<String> hashes) {
        hashes.forEach(modules.computeIfAbsent(module, first -> new TreeMap<>())
                .computeIfAbsent(field, first -> new TreeSet<>())::add);
    }

    String text() {
        StringBuilder text = new StringBuilder("# Extended by SubstitutesTest. See Edits.\n");
        modules.forEach((module, fields) -> {
            text.append("\n[" + module + "]\n");
            fields.forEach((field, hashes) -> text.append(field + ": " + String.join(" ", hashes) + "\n"));
        });
        return text.toString();
    }
}
