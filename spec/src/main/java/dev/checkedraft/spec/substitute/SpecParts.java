package dev.checkedraft.spec.substitute;

import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.Shape;
import dev.checkedraft.spec.proof.syntax.TheoremProperty;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;

/**
 * Collects the definitions, theorem conjuncts, assumptions and INSTANCE substitutions that some roots depend on. A root is
 * one of these:
 *
 * <ul>
 *   <li>{@code M!Name}, a definition that is visible in module M;
 *   <li>{@code M!THEOREM}, the assumptions of M, and the properties of runs in its theorems;
 *   <li>{@code M!FORMULAS}, its other theorems, such as those about constants;
 *   <li>{@code M!*}, its own definitions, and every theorem and assumption that it states or inherits.
 * </ul>
 */
final class SpecParts {
    /**
     * @param name the name of a definition, or a description such as "the ASSUME"
     * @param hash identifies the module, the name and the {@link Shape}
     */
    record Part(String module, int line, String name, String hash) {
        /** Stands for all parts of a module that cannot be parsed. */
        static Part unreadable(String module) {
            return new Part(module, 1, "the module", "");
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
                found.addRoot(spec.module(module), root.substring(module.length() + 1));
            } catch (UncheckedIOException e) {
                spec.modulesOf(module).forEach(each -> found.parts.add(Part.unreadable(each)));
            }
        }
        return found.parts;
    }

    private void addRoot(ModuleNode module, String name) {
        switch (name) {
            case "THEOREM" -> {
                Stream.of(module.getAssumptions()).forEach(one -> add("the ASSUME", "", one.getAssume()));
                TheoremProperty.of(module).stream()
                        .filter(one -> !isAboutHistory(one))
                        .forEach(this::addProperty);
            }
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
        addRoot(module, "THEOREM");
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
