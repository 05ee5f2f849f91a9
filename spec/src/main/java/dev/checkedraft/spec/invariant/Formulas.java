package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.SpecTree;
import dev.checkedraft.spec.run.SyntaxErrorReader;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/**
 * A user's formulas about the states of Raft, as a module beside the specs. The module extends only Raft.tla or
 * RaftMembership.tla, so no name of a proof or a model is in the user's way; those have an instance of it.
 */
public final class Formulas {
    static final String MODULE = "UserFormulas";

    /** The name of a formula that is given without one. */
    private static final String UNNAMED = "Formula";

    /** Far beyond any real file, and little enough for the parser. */
    private static final int MOST_CHARACTERS = 100_000;

    /** With these, a formula about Raft.tla is also one about RaftMembership.tla. */
    private static final List<String> OF_RAFT = List.of(
            "Follower",
            "Candidate",
            "Leader",
            "NoMatch",
            "Init",
            "Max(a_, b_)",
            "Min(a_, b_)",
            "TermAt(a_, b_)",
            "LastTerm(a_)");

    private static final Pattern PLACE = Pattern.compile(MODULE + "\\.tla:(\\d+)");

    private final SpecFiles files;
    private final String source;
    private final boolean isOfMembers;
    private final List<String> constants;

    /** By the name of each formula, the variables and constants that it reads. */
    private final Map<String, Set<String>> reads = new LinkedHashMap<>();

    private final List<String> helpers = new ArrayList<>();

    private Formulas(SpecFiles files, String source, boolean isOfMembers, SpecTree tree) {
        this.files = files;
        this.source = source;
        this.isOfMembers = isOfMembers;
        this.constants = tree.constants();
        List<OpDefNode> own = tree.definitions().stream()
                .filter(one -> one.getLocation().source().equals(MODULE)
                        && one.getBody().getLocation().endLine() > 1)
                .sorted(Comparator.comparing(OpDefNode::getLocation))
                .toList();
        Set<Integer> used = new HashSet<>();
        for (OpDefNode formula : formulas(own)) {
            if (formula.getLevel() > LevelConstants.VariableLevel) {
                throw wrong(
                        formula,
                        "is about steps or runs: write what holds in each state, without primes, UNCHANGED, [] and <>",
                        source);
            }
            collectUsed(formula.getBody(), used);
            Set<String> names = new TreeSet<>();
            formula.getBody().getAllParams().stream()
                    .filter(OpDeclNode.class::isInstance)
                    .forEach(name -> names.add(name.getName().toString()));
            reads.put(formula.getName().toString(), names);
        }
        if (reads.isEmpty()) {
            throw new IllegalArgumentException(source + ": no formula: write one, or definitions without parameters,"
                    + " such as Committed == \\A i \\in Server : commitIndex[i] <= Len(log[i])");
        }
        for (OpDefNode definition : own) {
            String name = definition.getName().toString();
            if (!reads.containsKey(name) && !used.contains(definition.getUid())) {
                throw wrong(
                        definition,
                        "is used by no formula: remove it, or bind its parameters, as in \\A i \\in Server : ...",
                        source);
            } else if (!reads.containsKey(name) && definition.getArity() == 0) {
                helpers.add(name);
            }
        }
    }

    /**
     * Parses one formula, or definitions. Of these, the formulas are those without parameters that no other definition
     * uses, except as a conjunct. The others are helpers, and some formula must use each.
     *
     * @param spec the specs, which are not changed
     * @param source the name of the text in messages
     * @param isOfMembers whether the formulas are about RaftMembership.tla
     * @throws IllegalArgumentException if the text is no such thing; the message has the place, and says what to write
     */
    public static Formulas parse(SpecFiles spec, String text, String source, boolean isOfMembers) throws IOException {
        if (text.length() > MOST_CHARACTERS) {
            throw new IllegalArgumentException(source + ": more than " + MOST_CHARACTERS + " characters of formulas");
        }
        FormulaText own = FormulaText.of(text, source);
        // All that is added is in the first line, so that the user's lines and columns are easy to tell.
        String head = "---- MODULE " + MODULE + " ---- EXTENDS " + (isOfMembers ? membership() : "Raft")
                + (own.hasNames() ? "" : " " + UNNAMED + " ==");
        SpecFiles files = spec.copy();
        String body = own.body().stripTrailing();
        Files.writeString(files.root().resolve(MODULE + ".tla"), head + "\n" + body + "\n====\n");
        try {
            return new Formulas(files, source, isOfMembers, SpecTree.read(files.root(), MODULE));
        } catch (IOException e) {
            String error = SyntaxErrorReader.first(
                            String.valueOf(e.getMessage()).replaceFirst("^.*?\\.tla: ", ""))
                    .filter(first -> !first.startsWith("Could not"))
                    .orElse(source + ": this cannot be parsed: close all comments and strings");
            throw new IllegalArgumentException(located(advised(error, source, isOfMembers), source), e);
        }
    }

    private static String membership() {
        return OF_RAFT.stream()
                .map(name -> name + " == Raft!" + name)
                .collect(Collectors.joining(" ", "RaftMembership ", ""));
    }

    private static List<OpDefNode> formulas(List<OpDefNode> own) {
        Set<Integer> helpers = new HashSet<>();
        for (OpDefNode definition : own) {
            for (SemanticNode conjunct : Nodes.conjuncts(definition.getBody())) {
                if (definition.getArity() > 0) {
                    collectUsed(conjunct, helpers);
                } else {
                    Nodes.children(conjunct).forEach(part -> collectUsed(part, helpers));
                }
            }
        }
        return own.stream()
                .filter(one -> one.getArity() == 0 && !helpers.contains(one.getUid()))
                .toList();
    }

    /**
     * Adds the definitions that a node uses, also through others. It goes by the parser's numbers for them, since a LET or
     * a quantifier may have the name of a later definition.
     */
    private static void collectUsed(SemanticNode node, Set<Integer> used) {
        OpDefNode definition = definition(node);
        if (definition != null && definition.getLocation().source().equals(MODULE) && used.add(definition.getUid())) {
            collectUsed(definition.getBody(), used);
        }
        Nodes.children(node).forEach(part -> collectUsed(part, used));
    }

    /** The definition that a node applies, or passes as an argument; null if none, or a built-in one. */
    private static @Nullable OpDefNode definition(SemanticNode node) {
        return node instanceof OpArgNode argument
                        && argument.getOp() instanceof OpDefNode passed
                        && passed.getKind() != ASTConstants.BuiltInKind
                ? passed
                : Nodes.ownDefinition(node);
    }

    /** The parser's error, with what to write instead. */
    private static String advised(String error, String source, boolean isOfMembers) {
        String plain = error.replaceAll(",? ?(at |in )?line \\d+, col \\d+ to line \\d+, col \\d+ of module \\w+", "")
                .replaceFirst("[\\s.]*$", "");
        if (error.contains("Unknown operator") || error.contains("Could not find declaration")) {
            return plain + ": bind it, as in \\A i \\in Server : ..., or define it. A formula can use the variables"
                    + " (currentTerm, votedFor, log, role, commitIndex, votesGranted, votesRefused, matchIndex,"
                    + " messages) and operators of " + (isOfMembers ? "RaftMembership.tla" : "Raft.tla");
        } else if (error.contains("already defined")
                || error.contains("Multiply-defined")
                || error.contains("duplicates")) {
            return plain + ": choose another name";
        } else if (error.contains("\"====\"") || error.contains("<EOF>")) {
            return plain.replaceFirst(":\\d+:\\d+: .*", "").replace(MODULE + ".tla", source)
                    + ": the text ends too early: complete the formula, and close all brackets";
        } else if (error.contains("Encountered") || error.contains("Lexical error")) {
            return plain.replaceFirst("Was expecting .*?Encountered", "Encountered")
                            .replaceFirst(" and token .*", "")
                    + ": write TLA+, such as \\A i \\in Server : commitIndex[i] <= Len(log[i]); in a shell, within"
                    + " single quotes";
        }
        return plain;
    }

    private static IllegalArgumentException wrong(OpDefNode definition, String what, String source) {
        String place = located(Nodes.place(definition.getBody()), source);
        return new IllegalArgumentException(place + ": " + definition.getName() + " " + what);
    }

    /** A message in which places in the module are places in the user's text. */
    public String located(String message) {
        return located(message, source);
    }

    private static String located(String message, String source) {
        return PLACE.matcher(message)
                .replaceAll(place -> Matcher.quoteReplacement(source + ":"
                        + Math.max(
                                1, Integer.parseInt(place.group().substring(MODULE.length() + ".tla:".length())) - 1)));
    }

    /** The names of the formulas, in the order of the text. */
    public List<String> names() {
        return List.copyOf(reads.keySet());
    }

    /** The definitions without parameters that are not checked by themselves, because formulas use them as a part. */
    public List<String> helpers() {
        return List.copyOf(helpers);
    }

    /** The variables and constants on which a formula depends. */
    public Set<String> reads(String name) {
        return reads.getOrDefault(name, Set.of());
    }

    public boolean isOfMembers() {
        return isOfMembers;
    }

    /** A copy of the specs, with the module of the formulas. */
    public SpecFiles files() {
        return files;
    }

    /** Loads the formulas into TLC. */
    public Evaluator evaluator() throws IOException {
        return Evaluator.of(files.root(), MODULE, "Init", "Next", constants);
    }
}
