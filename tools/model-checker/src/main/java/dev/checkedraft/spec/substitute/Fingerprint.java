package dev.checkedraft.spec.substitute;

import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.TheoremProperty;
import dev.checkedraft.spec.syntax.UsedVariables;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;
import tla2sany.semantic.ThmOrAssumpDefNode;
import tla2sany.st.SyntaxTreeConstants;
import tla2sany.st.TreeNode;

/**
 * Hashes definitions of the spec and everything that they depend on, to detect edits. The hashes are computed from the
 * parser's syntax tree, so comments and layout do not count, unless the indentation changes how a list of conjuncts is
 * read.
 */
public final class Fingerprint {
    /** Maps alternative spellings of operators to the spelling in the shipped spec. */
    private static final Map<String, String> SYNONYMS = Map.ofEntries(
            Map.entry("/=", "#"),
            Map.entry("=<", "<="),
            Map.entry("\\leq", "<="),
            Map.entry("\\geq", ">="),
            Map.entry("\\land", "/\\"),
            Map.entry("\\lor", "\\/"),
            Map.entry("\\lnot", "~"),
            Map.entry("\\neg", "~"),
            Map.entry("\\equiv", "<=>"),
            Map.entry("\\union", "\\cup"),
            Map.entry("\\intersect", "\\cap"),
            Map.entry("\\circ", "\\o"),
            Map.entry("\\times", "\\X"),
            Map.entry("\\forall", "\\A"),
            Map.entry("\\exists", "\\E"));

    private final SpecText spec;
    private final Substitute substitute;
    private final Set<Integer> seen = new HashSet<>();

    /** The hash of each part, by a name such as {@code Raft!Next}. */
    private final Map<String, String> parts = new TreeMap<>();

    private Fingerprint(SpecText spec, Substitute substitute) {
        this.spec = spec;
        this.substitute = substitute;
    }

    /** The hashes of all parts of the spec that a substitute depends on. */
    static Map<String, String> parts(SpecText spec, Substitute substitute) {
        Fingerprint fingerprint = new Fingerprint(spec, substitute);
        substitute.replaces().forEach(fingerprint::addRoot);
        return fingerprint.parts;
    }

    /** The hashes of the parts of the spec that one property of a theorem depends on. */
    static Map<String, String> parts(SpecText spec, Substitute substitute, TheoremProperty property) {
        Fingerprint fingerprint = new Fingerprint(spec, substitute);
        fingerprint.addProperty(property);
        return fingerprint.parts;
    }

    /** The hashes of the parts of the spec that one replaced definition, {@code root}, depends on. */
    static Map<String, String> parts(SpecText spec, Substitute substitute, String root) {
        Fingerprint fingerprint = new Fingerprint(spec, substitute);
        fingerprint.addRoot(root);
        return fingerprint.parts;
    }

    /** The fingerprint of these parts. */
    static String of(Map<String, String> parts) {
        return hash(List.of(parts.toString()));
    }

    /** A 64-bit hash. It detects edits, not forgery, and is much quicker to load than a cryptographic one. */
    public static String hash(List<String> texts) {
        CRC32 high = new CRC32();
        CRC32C low = new CRC32C();
        byte[] bytes = String.join("\0", texts).getBytes(StandardCharsets.UTF_8);
        high.update(bytes);
        low.update(bytes);
        return HexFormat.of().toHexDigits((high.getValue() << Integer.SIZE) | low.getValue());
    }

    private void addRoot(String root) {
        if (Substitute.isFile(root)) {
            // Comments in a module do not count, but strings do.
            String text = root.endsWith(".tla")
                    ? spec.read(root).replaceAll("\\(\\*(?s:.*?)\\*\\)|\\\\\\*.*", "")
                    : spec.read(root);
            parts.put(
                    root,
                    hash(
                            root.endsWith(".cfg")
                                    ? ModelConfig.parse(root, text).words()
                                    : List.of(text.strip().split("\\s+"))));
            return;
        }
        ModuleNode module = spec.module(Substitute.module(root));
        String name = root.substring(root.indexOf('!') + 1);
        switch (name) {
            case "*" ->
                spec.modulesOf(Substitute.module(root))
                        .forEach(each -> parts.put(each + ".tla", hash(spec.module(each))));
            case "VARIABLES" -> parts.put(root, hashOfNames(module.getVariableDecls()));
            case "CONSTANTS" -> parts.put(root, hashOfNames(module.getConstantDecls()));
            case "ASSUME" ->
                Stream.of(module.getAssumptions()).forEach(one -> {
                    parts.put(root + "/" + hash(one.getAssume()), "");
                    addUses(one.getAssume());
                });
            case "THEOREM" -> TheoremProperty.of(module).forEach(this::addProperty);
            default -> {
                OpDefNode definition = module.getOpDef(name.replace("/Send", ""));
                if (definition != null && name.endsWith("/Send")) {
                    parts.put(root, hash(sends(definition.getBody())));
                } else if (definition != null) {
                    addDefinition(definition);
                }
            }
        }
    }

    /** The hashes of an action's conjuncts that use {@code messages}. */
    private static List<String> sends(SemanticNode action) {
        return action instanceof LetInNode let
                ? sends(let.getBody())
                : Nodes.conjuncts(action).stream()
                        .filter(part -> UsedVariables.of(part).contains("messages"))
                        .map(Fingerprint::hash)
                        .toList();
    }

    private static String hashOfNames(OpDeclNode... declarations) {
        return hash(Stream.of(declarations)
                .map(one -> one.getName() + "/" + one.getArity())
                .sorted()
                .toList());
    }

    private void addProperty(TheoremProperty property) {
        parts.put(property.module() + "!THEOREM/" + property.kind() + "/" + hash(property.conjunct()), "");
        addUses(property.conjunct());
    }

    private void addDefinition(OpDefNode definition) {
        if (!seen.add(definition.getUid())) {
            return;
        }
        OpDefNode source = definition.getSource();
        if (source.getUid() != definition.getUid()) {
            addInstances(definition);
            addDefinition(source);
            return;
        }
        String name = name(definition);
        if (isEvaluated(definition)) {
            // The substitute evaluates this definition, so edits are allowed. But reading messages is not: neither a
            // reduced network nor the validator keeps all messages in that variable.
            boolean readsMessages = UsedVariables.readsMessages(definition);
            parts.put(name, definition.getArity() + (readsMessages ? Substitutes.READS_MESSAGES : ""));
        } else {
            parts.put(name, hash(definition));
            addUses(definition.getBody());
        }
    }

    /** Adds the INSTANCE statements through which a definition is used. */
    private void addInstances(OpDefNode definition) {
        String name = name(definition).replaceFirst("![^!]*$", "");
        for (SemanticNode body = definition.getBody(); body instanceof SubstInNode in; body = in.getBody()) {
            parts.put(name + "/" + hash(in), "");
            Stream.of(in.getSubsts()).forEach(substitution -> addUses(substitution.getExpr()));
        }
    }

    private boolean isEvaluated(OpDefNode definition) {
        boolean isAction = definition.getArity() > 0 && definition.getLevel() == LevelConstants.ActionLevel;
        return !substitute.replaces().contains(name(definition))
                && (substitute.evaluates().contains(name(definition))
                        || substitute
                                .evaluates()
                                .contains(definition.getLocation().source() + "!*")
                        || (isAction && substitute.evaluates().contains("actions")));
    }

    private static String name(SymbolNode symbol) {
        return symbol.getLocation().source() + "!" + symbol.getName();
    }

    private void addUses(SemanticNode node) {
        if (node instanceof LetInNode let) {
            // Skip LET definitions, which the enclosing definition's hash already covers.
            Stream.of(let.getLets())
                    .filter(local -> local.getSource().getUid() == local.getUid())
                    .forEach(local -> seen.add(local.getUid()));
        }
        OpDefNode definition = Nodes.mentioned(node);
        if (definition != null && definition.getName().equals("LAMBDA")) {
            addUses(definition.getBody());
        } else if (definition != null) {
            addDefinition(definition);
        } else if (node instanceof OpApplNode use && use.getOperator() instanceof ThmOrAssumpDefNode statement) {
            parts.put(name(statement), hash(statement.getBody()));
            addUses(statement.getBody());
        }
        Nodes.children(node).forEach(this::addUses);
    }

    /** The hash of a node's own text. */
    public static String hash(SemanticNode node) {
        List<String> tokens = new ArrayList<>();
        addTokens(node.getTreeNode(), tokens);
        return hash(tokens);
    }

    private static void addTokens(TreeNode node, List<String> tokens) {
        TreeNode[] children = node.heirs();
        if (children.length > 0) {
            tokens.add("(" + node.getKind());
            Stream.of(children).forEach(child -> addTokens(child, tokens));
            tokens.add(")");
        } else if (node.isKind(SyntaxTreeConstants.N_String) || !isRule(node.getImage())) {
            tokens.add(node.getKind() + " " + SYNONYMS.getOrDefault(node.getImage(), node.getImage()));
        }
    }

    /** Whether a token is a horizontal rule, whose length and position are layout. */
    private static boolean isRule(String token) {
        return token.startsWith("----") || token.startsWith("====");
    }
}
