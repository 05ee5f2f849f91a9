package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.TabAlignment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.st.Location;

/**
 * A user's parsed and type-checked formulas about the states and steps of Raft, in a generated module beside a copy of the
 * specs. Every way to check a formula starts here, so all of them reject the same texts.
 */
public final class Formulas {
    /** The module that has the formulas. */
    public static final String MODULE = "UserFormulas";

    /** The action that gives the history variables their next values. It is defined if a formula reads one. */
    public static final String HISTORY_NEXT = "Recorded_";

    /** The size limit of a text: far above any real file, and small enough for the parser. */
    private static final int MOST_CHARACTERS = 100_000;

    private final SpecFiles files;
    private final FormulaText text;
    private final String spec;
    private final List<String> constants;
    private final List<String> history;
    private final Map<String, Formula> formulas = new LinkedHashMap<>();
    private final Map<String, List<String>> definitions = new LinkedHashMap<>();
    private final Map<String, ProverObstacle> obstacles = new HashMap<>();
    private final List<String> helpers = new ArrayList<>();
    private final List<Literal> literals;

    private Formulas(SpecFiles files, FormulaText text, String spec, SpecTree tree) {
        this.files = files;
        this.text = text;
        this.spec = spec;
        this.constants = tree.constants();
        List<String> variables = tree.variables(spec);
        this.history = tree.variables().stream()
                .filter(name -> !variables.contains(name))
                .toList();
        List<OpDefNode> own = tree.definitions().stream()
                .filter(one -> one.getLocation().source().equals(MODULE)
                        && one.getBody().getLocation().source().equals(MODULE)
                        && one.getBody().getLocation().endLine() > 1)
                .sorted(Comparator.comparing(OpDefNode::getLocation))
                .toList();
        List<OpDefNode> checked = Stream.concat(formulas(own).stream(), StatedFormulas.of(tree, MODULE).stream())
                .distinct()
                .toList();
        if (checked.isEmpty()) {
            throw new IllegalArgumentException(text.source()
                    + ": no formula found: write a formula, or definitions without parameters, such as Committed =="
                    + " \\A i \\in Server : commitIndex[i] <= Len(log[i])");
        }
        Set<Integer> used = new HashSet<>();
        for (OpDefNode formula : checked) {
            collectUsed(formula.getBody(), used);
            formulas.put(formula.getName().toString(), Formula.of(formula, variables));
            obstacles.put(formula.getName().toString(), ProverObstacle.in(formula.getBody()));
            // An inline formula's name is on the generated first line.
            boolean isInline = formula.getLocation().beginLine() == 1;
            Location at = (isInline ? formula.getBody() : formula).getLocation();
            definitions.put(formula.getName().toString(), at.source().equals(MODULE) ? text.lines(at) : tree.lines(at));
        }
        for (OpDefNode definition : own) {
            boolean isHelper = !formulas.containsKey(definition.getName().toString());
            if (isHelper && !used.contains(definition.getUid())) {
                throw Formula.wrong(
                        definition,
                        "is not used by any formula: remove it, or bind its parameters, as in \\A i \\in"
                                + " Server : ...");
            } else if (definition.getArity() > 0 && definition.getLevel() == LevelConstants.TemporalLevel) {
                throw Formula.wrong(
                        definition, "is a temporal formula with parameters: move the [][...]_vars to where it is used");
            } else if (isHelper && definition.getArity() == 0) {
                helpers.add(definition.getName().toString());
            }
        }
        List<String> actions = history.isEmpty() ? List.of("Init", "Next") : List.of("Init", "Next", HISTORY_NEXT);
        this.literals = new TypeCheck(tree, text, actions).check(checked);
    }

    /**
     * Parses a bare formula, or a list of definitions. A definition counts as a formula if it has no parameters, and no
     * other definition uses it except as a conjunct. The other definitions are helpers, and each must be used by some
     * formula.
     *
     * @param spec the specs, which are not changed
     * @param source the name of the text in messages
     * @param isOfMembers whether the formulas are about RaftMembership.tla even if the text does not extend it
     * @throws IllegalArgumentException if the text is invalid; the message has the location, and says what to write
     */
    public static Formulas parse(SpecFiles spec, String text, String source, boolean isOfMembers) throws IOException {
        checkSize(text, source);
        FormulaText own = new FormulaText(text, source);
        SpecFiles files = spec.copy();
        FormulaModule module = new FormulaModule(own, files.root(), isOfMembers);
        try {
            SpecTree tree = module.read();
            return new Formulas(files, own, module.spec(), tree);
        } catch (SpecTree.Unreadable e) {
            throw new IllegalArgumentException(ParserAdvice.of(e.output(), own, module), e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(own.located(String.valueOf(e.getMessage())), e);
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException(
                    source + ": expression is nested too deeply: split it into named definitions", e);
        }
    }

    /** Returns the warnings about a text's layout. Rejects a text that is too long first, as {@link #parse} does. */
    public static List<String> warnings(String text, String source) {
        checkSize(text, source);
        return TabAlignment.warnings(text, source);
    }

    private static void checkSize(String text, String source) {
        if (text.length() > MOST_CHARACTERS) {
            throw new IllegalArgumentException(
                    source + ": formulas exceed the limit of " + MOST_CHARACTERS + " characters");
        }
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
     * Adds the user's definitions that a node uses, directly or not. They are identified by SANY's node IDs, since a LET or
     * a quantifier may bind the name of a later definition.
     */
    private static void collectUsed(SemanticNode node, Set<Integer> used) {
        OpDefNode definition = Nodes.mentioned(node);
        if (definition != null && definition.getLocation().source().equals(MODULE) && used.add(definition.getUid())) {
            collectUsed(definition.getBody(), used);
        }
        Nodes.children(node).forEach(part -> collectUsed(part, used));
    }

    /** Rewrites locations in a message from the generated module to the user's text. */
    public String located(String message) {
        return text.located(message);
    }

    /** The names of the formulas, in the order of the text. */
    public List<String> names() {
        return List.copyOf(formulas.keySet());
    }

    /** The source lines of a formula. */
    public List<String> definition(String name) {
        return definitions.getOrDefault(name, List.of());
    }

    /** The likely cause, if the prover cannot translate this formula. */
    public ProverObstacle obstacle(String name) {
        return obstacles.getOrDefault(name, ProverObstacle.OTHER);
    }

    public Formula formula(String name) {
        Formula formula = formulas.get(name);
        if (formula == null) {
            throw new IllegalArgumentException("there is no formula " + name);
        }
        return formula;
    }

    /** The definitions without parameters that are only parts of formulas, and so are not checked on their own. */
    public List<String> helpers() {
        return List.copyOf(helpers);
    }

    /** The history variables; none unless the text uses a name of the proof. */
    public List<String> history() {
        return history;
    }

    /** The strings that stand for servers and values. */
    public List<Literal> literals() {
        return literals;
    }

    public boolean isOfMembers() {
        return spec.equals(FormulaModule.MEMBERS);
    }

    public boolean isOfCluster() {
        return spec.equals(FormulaModule.CLUSTER);
    }

    /** The constants of the spec. */
    public List<String> constants() {
        return constants;
    }

    /** The module that the formulas are about. */
    public String spec() {
        return spec;
    }

    /** A copy of the specs, with the module of the formulas. */
    public SpecFiles files() {
        return files;
    }

    /** Loads the formulas into TLC. */
    public Evaluator evaluator() throws IOException {
        if (isOfCluster()) {
            throw new IllegalArgumentException(text.extension() + ": traces and simulated runs lack the variables of"
                    + " Cluster.tla: use those of Raft.tla, or check the formula with `raft invariant`");
        }
        Evaluator evaluator = Evaluator.of(files.root(), MODULE, "Init", "Next", constants);
        literals.forEach(literal -> evaluator.replaceString(literal.place(), literal.meaning()));
        if (text.hasNonAsciiStrings()) {
            Path written = Files.createDirectories(files.root().resolve("written"));
            List<String> module = SourceText.lines(files.root().resolve(MODULE + ".tla"));
            Files.write(written.resolve(MODULE + ".tla"), text.withWrittenStrings(module));
            evaluator.quoteFrom(written);
        }
        return evaluator;
    }
}
