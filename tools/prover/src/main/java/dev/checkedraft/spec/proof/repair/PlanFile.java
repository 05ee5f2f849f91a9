package dev.checkedraft.spec.proof.repair;

import dev.checkedraft.spec.manifest.JsonFile;
import dev.checkedraft.spec.proof.Workbench.Keys;
import dev.checkedraft.spec.proof.Workbench.Settings;
import dev.checkedraft.spec.proof.smt.Lists;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A plan as JSON, which the repair edits. Whatever it does not change stays as it was written. */
final class PlanFile {
    private static final JsonMapper JSON = new JsonMapper();

    private final ObjectNode plan;

    private PlanFile(ObjectNode plan) {
        this.plan = plan;
    }

    /** @param renaming applies to the names in the plan's strings */
    static PlanFile read(Path file, UnaryOperator<String> renaming) throws IOException {
        PlanFile read = new PlanFile(JsonFile.read(file, ObjectNode.class));
        rename(read.plan, renaming);
        return read;
    }

    private static JsonNode rename(JsonNode node, UnaryOperator<String> renaming) {
        if (node instanceof ObjectNode object) {
            object.properties().stream()
                    .filter(field -> !List.of("because", "sort", "action").contains(field.getKey()))
                    .toList()
                    .forEach(field -> object.set(field.getKey(), rename(field.getValue(), renaming)));
        } else if (node instanceof ArrayNode array) {
            for (int k = 0; k < array.size(); k++) {
                array.set(k, rename(array.get(k), renaming));
            }
        }
        return node.isString() ? JSON.stringNode(renaming.apply(node.asString())) : node;
    }

    PlanFile copy() {
        return new PlanFile(plan.deepCopy());
    }

    void write(Path file) throws IOException {
        Files.writeString(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsString(plan) + "\n");
    }

    void removeRefinements() {
        plan.remove("refinements");
    }

    private ArrayNode claims() {
        return plan.withArrayProperty("claims");
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }

    List<String> claimNames() {
        return claims().valueStream()
                .map(claim -> claim.path("name").asString())
                .toList();
    }

    /** The names of the claims about one state. */
    List<String> stateClaims() {
        return claims().valueStream()
                .filter(claim -> !claim.path("sort").asString("").equals("step"))
                .map(claim -> claim.path("name").asString())
                .toList();
    }

    /** The hints and cases of all claims. */
    List<String> expressions() {
        return Stream.of("hints", "cases")
                .flatMap(key -> claims().findValues(key).stream())
                .flatMap(array -> strings(array).stream())
                .distinct()
                .toList();
    }

    /** A copy of a claim's entry; an empty object if there is no such claim. */
    ObjectNode entry(String name) {
        return claims().valueStream()
                .filter(claim -> claim.path("name").asString().equals(name))
                .map(claim -> ((ObjectNode) claim).deepCopy())
                .findFirst()
                .orElseGet(JSON::createObjectNode);
    }

    /**
     * Adds a lemma, with the settings of its model in which the lemma takes the model's place.
     *
     * @param model the model's entry
     */
    void add(String name, ObjectNode model, boolean isConsequence) {
        String old = model.path("name").asString(name);
        boolean isAlike = model.path("sort").asString("").equals(isConsequence ? "consequence" : "invariant");
        ObjectNode entry = isAlike ? model : JSON.createObjectNode();
        for (JsonNode uses : Lists.join(entry.findValues("uses"), List.of(entry.withArrayProperty("uses")))) {
            if (!isConsequence && !strings(uses).contains(name)) {
                ((ArrayNode) uses).insert(0, name);
            }
        }
        if (isConsequence && !isAlike && !old.equals(name)) {
            entry.withArrayProperty("uses").add(old);
        }
        claims().add(entry.put("name", name).put("sort", isConsequence ? "consequence" : "invariant"));
    }

    /** Removes the other claims, and every reference to one. */
    void retain(Set<String> kept) {
        Set<String> removed = new HashSet<>(claimNames());
        removed.removeAll(kept);
        claims().removeIf(claim -> removed.contains(claim.path("name").asString()));
        forget(removed);
    }

    /** Removes every reference to these claims, so that no proof uses them. */
    void forget(Set<String> claims) {
        forget(claims::contains);
    }

    void forgetAllBut(Set<String> claims) {
        forget(claim -> !claims.contains(claim));
    }

    private void forget(Predicate<String> isForgotten) {
        Stream<JsonNode> lists = Stream.concat(
                Stream.of("defined", "definedAfter", "unreachable", "offered").map(plan::path),
                Stream.concat(plan.path("reserved").valueStream(), plan.findValues("uses").stream()));
        lists.filter(JsonNode::isArray)
                .forEach(list ->
                        ((ArrayNode) list).removeIf(fact -> isForgotten.test(FactRanking.plain(fact.asString()))));
    }

    /** Replaces a claim's settings by one entry of {@code help} for each action. */
    void settle(String name, Map<String, Settings> byAction) {
        for (JsonNode claim : claims()) {
            if (claim instanceof ObjectNode entry
                    && entry.path("name").asString().equals(name)) {
                entry.remove(List.of("uses", "hides"));
                if (byAction.containsKey("")) {
                    entry.put("sort", "consequence");
                }
                ArrayNode help = entry.putArray("help");
                byAction.forEach((action, settings) -> {
                    ObjectNode one = help.addObject().put("action", action).put("because", "found by the repair");
                    append(one, "uses", settings.uses());
                    append(one, "hides", settings.hides());
                    append(one, "hints", settings.hints());
                    append(one, "cases", settings.cases());
                });
            }
        }
    }

    void add(Keys keys) {
        append(plan, "assumptions", keys.assumptions());
        append(plan, "defined", keys.defined());
        append(plan, "unreachable", keys.unreachable());
        append(plan, "impossible", keys.impossible());
    }

    private static void append(ObjectNode object, String key, List<String> values) {
        values.stream()
                .distinct()
                .filter(value -> !strings(object.path(key)).contains(value))
                .forEach(value -> object.withArrayProperty(key).add(value));
    }
}
