package dev.checkedraft.spec.substitute;

import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.Shape;
import dev.checkedraft.spec.syntax.Subformulas;
import dev.checkedraft.spec.syntax.TheoremProperty;
import dev.checkedraft.spec.syntax.UsedVariables;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Collects the definitions, theorem conjuncts, assumptions and INSTANCE substitutions that some roots depend on. A root is
 * one of these:
 *
 * <ul>
 *   <li>{@code M!Name}, a definition that is visible in module M;
 *   <li>{@code M!THEOREM}, the properties of runs in the theorems of M;
 *   <li>{@code M!FORMULAS}, its other theorems, such as those about constants;
 *   <li>{@code M!ASSUME}, its assumptions;
 *   <li>{@code M!ASSUME-IN-TRACES}, those of which the validator skips no conjunct;
 *   <li>{@code M!PLAN}, the claims in its proof plan, which may be defined in a module that it extends;
 *   <li>{@code M!*}, its own definitions, and every theorem and assumption that it states or inherits.
 * </ul>
 */
final class SpecParts {
    /**
     * @param name the name of a definition, or a description such as "the ASSUME"
     * @param hash identifies the module, the name and the {@link Shape}
     */
    record Part(String module, int line, String name, String hash) {
        /** Stands for all parts of a module that cannot be parsed, or that nothing imports. */
        static Part whole(String module) {
            return new Part(module, 1, "the module", "");
        }
    }

    /**
     * A property of a theorem, with the parts that it depends on.
     *
     * @param conjuncts the shapes of its conjuncts, which tell whether it follows from a property with another name
     */
    record Claim(String name, Set<String> conjuncts, Set<Part> parts) {
        boolean restates(Claim original) {
            return name.equals(original.name) || conjuncts.containsAll(original.conjuncts);
        }
    }

    private final Collection<String> stops;
    private final Set<Integer> seen = new HashSet<>();
    private final Set<Part> parts = new LinkedHashSet<>();

    private SpecParts(Collection<String> stops) {
        this.stops = stops;
    }

    /** @param stops the definitions to leave out, together with whatever is used only through them, unless they are roots */
    static Set<Part> of(SpecText spec, Collection<String> roots, Collection<String> stops) {
        SpecParts found = new SpecParts(
                stops.stream().filter(stop -> !roots.contains(stop)).toList());
        for (String root : roots) {
            String module = Substitute.module(root);
            try {
                String name = root.substring(module.length() + 1);
                for (String each : name.equals("PLAN") ? plannedClaims(spec, module) : List.of(name)) {
                    found.addRoot(spec.module(module), each);
                }
            } catch (UncheckedIOException e) {
                spec.modulesOf(module).forEach(each -> found.parts.add(Part.whole(each)));
            }
        }
        return found.parts;
    }

    /** The names of the claims in a module's proof plan; none if it has no valid plan. */
    private static List<String> plannedClaims(SpecText spec, String module) {
        try {
            return JsonMapper.shared()
                    .readTree(spec.read(module + ".json"))
                    .path("claims")
                    .valueStream()
                    .map(claim -> claim.path("name").asString(""))
                    .toList();
        } catch (JacksonException e) {
            return List.of();
        }
    }

    /** The properties in a module's theorems; none if it cannot be parsed. */
    static Stream<Claim> claims(SpecText spec, String module, Collection<String> stops) {
        try {
            return properties(spec.module(module)).map(property -> {
                SpecParts found = new SpecParts(stops);
                found.addProperty(property);
                Set<String> conjuncts = Subformulas.conjuncts(property.formula())
                        .map(one -> property.kind() + Shape.of(one))
                        .collect(Collectors.toSet());
                return new Claim(property.kind() + property.name(), conjuncts, found.parts);
            });
        } catch (UncheckedIOException e) {
            return Stream.of();
        }
    }

    private static Stream<TheoremProperty> properties(ModuleNode module) {
        return TheoremProperty.of(module).stream().filter(one -> !isAboutHistory(one));
    }

    private void addRoot(ModuleNode module, String name) {
        switch (name) {
            case "THEOREM" -> properties(module).forEach(this::addProperty);
            case "ASSUME", "ASSUME-IN-TRACES" ->
                Stream.of(module.getAssumptions())
                        .filter(one -> name.equals("ASSUME")
                                || Subformulas.conjuncts(one.getAssume())
                                        .map(UsedVariables::of)
                                        .noneMatch(Edits::isSkippedInTraces))
                        .forEach(one -> add("the ASSUME", "", one.getAssume()));
            case "FORMULAS" ->
                TheoremProperty.nonPropertyStatements(module).forEach(one -> add("the THEOREM", "", one));
            case "*" -> addAll(module);
            default -> Stream.ofNullable(module.getOpDef(name)).forEach(this::addDefinition);
        }
    }

    /** Whether this is the theorem that HistorySpec misses no run, which only Lean checks. */
    private static boolean isAboutHistory(TheoremProperty property) {
        return Nodes.operator(property.conjunct()).equals("=>")
                && Nodes.operator(Nodes.arguments(property.conjunct())[1]).equals("HistorySpec");
    }

    private void addAll(ModuleNode module) {
        Nodes.definitions(module).stream()
                .filter(one ->
                        module.getName().equals(one.getSource().getLocation().source()))
                .forEach(this::addDefinition);
        addStatements(module);
        for (Object extended : module.getExtendedModuleSet()) {
            if (extended instanceof ModuleNode other) {
                addStatements(other);
            }
        }
    }

    private void addStatements(ModuleNode module) {
        addRoot(module, "ASSUME");
        addRoot(module, "FORMULAS");
        TheoremProperty.of(module).forEach(this::addProperty);
        TheoremProperty.statements(module).forEach(this::addUses);
    }

    private void addProperty(TheoremProperty property) {
        String name = property.definition();
        add(
                name == null ? "the THEOREM" : name + " in the THEOREM",
                property.kind().name(),
                property.conjunct());
    }

    private void addDefinition(OpDefNode definition) {
        OpDefNode source = definition.getSource();
        if (source.getUid() != definition.getUid()) {
            for (SemanticNode body = definition.getBody(); body instanceof SubstInNode in; body = in.getBody()) {
                Stream.of(in.getSubsts())
                        .filter(one -> !one.isImplicit())
                        .forEach(
                                one -> add("the INSTANCE", one.getOp().getName().toString(), one.getExpr()));
            }
            addDefinition(source);
        } else if (!stops.contains(source.getLocation().source() + "!" + source.getName())) {
            add(source.getName().toString(), "", source);
        }
    }

    /** @param role what else tells this part from another with the same text */
    private void add(String name, String role, SemanticNode node) {
        String module = node.getLocation().source();
        if (seen.add(node.getUid())) {
            String hash = Fingerprint.hash(List.of(module, name, role, Shape.of(node)));
            parts.add(new Part(module, node.getLocation().beginLine(), name, hash));
            addUses(node);
        }
    }

    private void addUses(SemanticNode node) {
        if (node instanceof LetInNode let) {
            // The shape of the enclosing part covers these definitions.
            Stream.of(let.getLets()).forEach(local -> seen.add(local.getUid()));
        }
        OpDefNode definition = Nodes.mentioned(node);
        if (definition != null && definition.getName().equals("LAMBDA")) {
            addUses(definition.getBody());
        } else if (definition != null) {
            addDefinition(definition);
        }
        Nodes.children(node).forEach(this::addUses);
    }
}
