package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcConversion;
import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.Subformulas;
import dev.checkedraft.spec.variant.PropertiesModule;
import dev.checkedraft.spec.variant.ShippedNames;
import dev.checkedraft.spec.variant.WalkedSpec;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tla2sany.semantic.ExprNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.ChoosingTool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * An edited spec and its properties, loaded into TLC. The formulas of RaftMembership.tla are evaluated directly,
 * without the substitutions of their INSTANCE. That works because TLC finds variables by name, and {@link #define} sets
 * the constants of both modules.
 */
final class LoadedSpec {
    final ChoosingTool tool;
    final PropertiesModule module;
    final SourceText sources;

    /** The module with the actions. */
    final ModuleNode protocol;

    final List<UniqueString> variables;

    /** The variables of Raft.tla, without the history. */
    final List<UniqueString> ownVariables;

    /** The history variable with the committed entries. */
    final UniqueString committed;

    /** The conflicts that any solver has met so far. */
    final Set<Conflicts.Conflict> conflicts = new HashSet<>();

    LoadedSpec(ChoosingTool tool, PropertiesModule module) {
        this.tool = tool;
        this.module = module;
        committed = UniqueString.uniqueStringOf(module.nameOf("committed"));
        sources = module.sources();
        variables = names(tool.getRootModule().getVariableDecls());
        protocol =
                tool.getSpecProcessor().getModuleTbl().getModuleNode(UniqueString.uniqueStringOf(module.walked.module));
        ownVariables = names(protocol.getVariableDecls());
    }

    private static List<UniqueString> names(OpDeclNode[] declarations) {
        return Stream.of(declarations)
                .filter(variable -> !isOfProof(variable))
                .sorted(Comparator.comparingInt(OpDeclNode::getUid))
                .map(OpDeclNode::getName)
                .toList();
    }

    static boolean isOfProof(SemanticNode node) {
        return node.getLocation().source().equals(ShippedNames.PROOF);
    }

    /** Whether the proof's module is loaded. Its variable is not among {@link #variables}: see {@link ProofHistory}. */
    boolean hasProof() {
        return find("ProofInit").filter(LoadedSpec::isOfProof).isPresent();
    }

    List<UniqueString> historyVariables() {
        return variables.stream().filter(name -> !ownVariables.contains(name)).toList();
    }

    boolean hasMembership() {
        return module.walked == WalkedSpec.MEMBERSHIP;
    }

    boolean hasMessageSet(TLCState initial) {
        return ownVariables.contains(MessageUses.MESSAGES)
                && initial.lookup(MessageUses.MESSAGES) instanceof SetEnumValue;
    }

    void requireMessageSet(TLCState initial) {
        if (!hasMessageSet(initial)) {
            throw new NotEvaluated("Raft.tla: expected a variable `messages` that holds a set of records");
        }
    }

    /** The protocol's Spec. */
    ExprNode behaviors() {
        return Optional.ofNullable(protocol.getOpDef("Spec"))
                .map(OpDefNode::getBody)
                .orElseThrow(() -> new IllegalArgumentException(
                        protocol.getName() + ".tla: expected Spec == Init /\\ [][Next]_vars"));
    }

    /** Sets the value of a constant or definition, and of any constant with the same name in {@link #protocol}. */
    void define(SymbolNode symbol, Value value) {
        symbol.setToolObject(tool.getId(), value);
        if (protocol.getContext().getSymbol(symbol.getName()) instanceof OpDeclNode namesake) {
            namesake.setToolObject(tool.getId(), value);
        }
    }

    /** The name of the definition that a node uses, without the prefix that RaftMembership.tla needs. */
    static String nameOf(SemanticNode use) {
        return Nodes.operator(use).replaceAll("\\bRaft!", "");
    }

    /** The body of a definition, by its name in RaftProperties.tla. */
    Optional<ExprNode> find(String name) {
        return Optional.ofNullable(tool.getRootModule().getOpDef(module.nameOf(name)))
                .map(OpDefNode::getBody);
    }

    ExprNode require(String name) {
        String reason = module.disabled().get(module.nameOf(name));
        if (reason != null) {
            throw new IllegalArgumentException(reason);
        }
        return find(name)
                .orElseThrow(() -> new IllegalArgumentException(
                        "neither Raft.tla nor RaftProperties.tla defines " + name + ", which the walks need"));
    }

    /** The parser's error in a definition that a formula uses. */
    Optional<String> whyDisabled(SemanticNode formula) {
        Set<String> used = namesIn(formula);
        return module.disabled().entrySet().stream()
                .filter(one -> used.contains(one.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    Value value(SemanticNode node, Context context, TLCState before, TLCState after) {
        return tool.eval(node, context, before, after, EvalControl.Clear, CostModel.DO_NOT_RECORD);
    }

    Value constant(SemanticNode node) {
        return value(node, Context.Empty, TLCState.Empty, TLCState.Empty);
    }

    /** Whether a name is that of a constant definition with this value. */
    boolean isDefinedAs(String name, Value value) {
        ExprNode body = find(name).orElse(null);
        try {
            return body != null && Property.isConstant(body) && Values.same(constant(body), value);
        } catch (RuntimeException e) {
            // The definition has parameters, or TLC cannot evaluate it.
            return false;
        }
    }

    static boolean isTrue(Value value) {
        if (value instanceof BoolValue truth) {
            return truth.val;
        }
        throw new IllegalStateException("expected TRUE or FALSE, found " + value);
    }

    /** The positions in {@link #variables} of those that a formula mentions outside the subscript of {@code [A]_v}. */
    BitSet reads(SemanticNode formula) {
        Set<String> used = namesIn(formula);
        BitSet read = new BitSet();
        for (int k = 0; k < variables.size(); k++) {
            read.set(k, used.contains(variables.get(k).toString()));
        }
        return read;
    }

    /** All names that a formula mentions, also through definitions. */
    static Set<String> namesIn(SemanticNode formula) {
        Set<String> names = new HashSet<>();
        for (SemanticNode node : Subformulas.of(formula)) {
            names.add(nameOf(node));
            OpDefNode definition = Nodes.mentioned(node);
            if (definition != null) {
                names.add(definition.getName().toString());
            }
        }
        return names;
    }

    /** An evaluation error on one line. */
    static String reason(Throwable error) {
        String text = error instanceof StackOverflowError
                ? "the recursion does not terminate"
                : TlcConversion.plain(String.valueOf(error.getMessage()))
                        .replaceAll("@!@!@.*?@!@!@", "")
                        .replaceAll("\\s+", " ")
                        .strip();
        return text.length() > 300 ? text.substring(0, 300) + "..." : text;
    }
}
