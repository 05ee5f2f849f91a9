package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.proof.translation.Translation.Scalar;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.AssumeNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/**
 * The meanings of a module's constants. A constant is either built in, or has the type that a <em>typing conjunct</em> gives
 * it: a conjunct {@code C \in S}, {@code C \subseteq S} or {@code C = e} of an ASSUME. Any other constant cannot be translated.
 *
 * <p>The typing conjunct must be in the module that declares the constant. So a module cannot change the type that a
 * constant has in the proof of a module that it extends.
 */
public final class SpecConstants {
    /** The prefix of the SMT symbol of a typed constant. No name in a spec gives a symbol with this prefix. */
    public static final String PREFIX = "new.constant.";

    /** The constants of Raft.tla, which are built in whatever a spec assumes about them. */
    private static final Set<String> ALWAYS_BUILT_IN = Set.of("Server", "Nil", "Value", "NoOp");

    /** The relations of typing conjuncts. */
    private static final Set<String> RELATIONS = Set.of("\\in", "\\subseteq", "=");

    /** The operators whose values may have no known type. A set with such an element would get the type of its other elements. */
    private static final List<String> FUNCTION_VALUES = List.of("$Tuple", "$FcnConstructor", "$Except");

    /**
     * The translations of the built-in constants. The sort Value covers everything that a log entry can contain,
     * including the no-op and configurations.
     */
    private static final Map<String, Translation> BUILT_IN = Map.of(
            "Server", new Translation.Set(Kinds.SERVER, true, SpecConstants::isServer),
            "Nil", new Scalar(TypedValues.NIL, Kinds.VOTE),
            "Value", values("isValue"),
            "NoOp", new Scalar(Term.apply("noOp", "Value"), Kinds.VALUE),
            "ElectionQuorum", quorumFunction("ElectionQuorum"),
            "CommitQuorum", quorumFunction("CommitQuorum"),
            "Majority", Translation.integer(Term.apply("Majority", Term.INT)),
            "Initial", new Scalar(Term.apply("Initial", "Value"), Kinds.VALUE),
            "Configurations", values("isConfiguration"),
            "OnAppend", Translation.bool(Term.apply("OnAppend", Term.BOOL)));

    /**
     * For each built-in constant, the facts that the translation takes for granted. A spec must state each of them as an ASSUME,
     * in these words.
     */
    public static final Map<String, List<String>> ASSUMED = Map.of(
            "Server", List.of("IsFiniteSet(Server)", "Server # {}"),
            "Nil", List.of("Nil \\notin Server"),
            "Initial", List.of("Initial \\subseteq SUBSET Server"),
            "Configurations", List.of("Configurations \\subseteq SUBSET SUBSET Server"),
            "ElectionQuorum", List.of("1..Cardinality(Server) \\subseteq DOMAIN ElectionQuorum"),
            "CommitQuorum", List.of("1..Cardinality(Server) \\subseteq DOMAIN CommitQuorum"));

    private final Map<String, Translation> builtIn = new HashMap<>();

    /** The types that were read. Each typing conjunct mentions only constants that come earlier. */
    private final Map<String, Kind> types = new LinkedHashMap<>();

    private final List<Assumption> typings = new ArrayList<>();
    private final Map<String, SemanticNode> typingAssumes = new TreeMap<>();

    private SpecConstants() {}

    public static SpecConstants of(SpecTree tree) {
        return of(tree, moduleOf(tree));
    }

    /** The constants of one of the tree's modules, such as an instantiated one. */
    public static SpecConstants of(SpecTree tree, ModuleNode module) {
        SpecConstants constants = new SpecConstants();
        Set<String> stated = Stream.of(module.getAssumptions())
                .flatMap(one -> Nodes.conjuncts(one.getAssume()).stream())
                .filter(Nodes::isStandard)
                .map(tree::parsedText)
                .collect(Collectors.toSet());
        Set<String> builtIn = new HashSet<>(ALWAYS_BUILT_IN);
        Map<String, List<SemanticNode>> untyped = new TreeMap<>();
        for (OpDeclNode constant : module.getConstantDecls()) {
            String name = constant.getName().toString();
            List<String> required = ASSUMED.getOrDefault(name, List.of());
            List<SemanticNode> candidates = Stream.of(module.getAssumptions())
                    .flatMap(one -> typingConjuncts(one, constant))
                    .toList();
            boolean hasOwnType = !candidates.isEmpty()
                    && candidates.stream().map(tree::parsedText).noneMatch(required::contains);
            if (builtIn.contains(name) || (BUILT_IN.containsKey(name) && !hasOwnType && stated.containsAll(required))) {
                builtIn.add(name);
            } else {
                untyped.put(name, candidates);
                Stream.of(module.getAssumptions())
                        .filter(one -> typingConjuncts(one, constant).findAny().isPresent())
                        .findFirst()
                        .ifPresent(one -> constants.typingAssumes.put(name, one.getAssume()));
            }
        }
        constants.builtIn.putAll(BUILT_IN);
        constants.builtIn.keySet().retainAll(builtIn);
        // A type may mention another constant, so repeat until no more types can be read.
        boolean hasGrown = true;
        while (hasGrown) {
            hasGrown = untyped.entrySet().removeIf(one -> constants.readType(tree, one.getKey(), one.getValue()));
        }
        return constants;
    }

    /** The module whose syntax tree this is. It comes after all modules that it extends. */
    static ModuleNode moduleOf(SpecTree tree) {
        return tree.modules().reversed().stream()
                .filter(module -> tree.includes(module.getName().toString()))
                .findFirst()
                .orElseThrow();
    }

    private static Stream<SemanticNode> typingConjuncts(AssumeNode assumption, OpDeclNode constant) {
        boolean isBeside =
                assumption.getLocation().source().equals(constant.getLocation().source());
        return Assumption.conjuncts(assumption.getAssume())
                .filter(part -> isBeside
                        && RELATIONS.contains(Nodes.operator(part))
                        && Nodes.isName(Nodes.arguments(part)[0], constant));
    }

    /** Gives a constant the type from the first candidate that can be translated. Returns false if there is none. */
    private boolean readType(SpecTree tree, String name, List<SemanticNode> candidates) {
        for (SemanticNode conjunct : candidates) {
            try {
                Kind kind = typeIn(conjunct);
                if (kind != null && isSupported(kind) && isSpelledOut(kind, Nodes.arguments(conjunct)[1])) {
                    types.put(name, kind);
                    Assumption typing = Assumption.of(tree, conjunct);
                    // Called only to reject a conjunct that cannot become a hypothesis.
                    typing.formula(translator());
                    typing.isDefined(translator());
                    typings.add(typing);
                    return true;
                }
            } catch (UntranslatableException e) {
                // The constant needs no type unless it is used, and then the translator reports it.
                types.remove(name);
            }
        }
        return false;
    }

    private @Nullable Kind typeIn(SemanticNode conjunct) {
        if (Nodes.uses(Nodes.arguments(conjunct)[1], FUNCTION_VALUES)) {
            return null;
        }
        Translator translator = translator();
        Translation right = translator.eval(Nodes.arguments(conjunct)[1], Environment.of(Moment.BEFORE));
        if (Nodes.operator(conjunct).equals("=")) {
            return translator.values.kind(right);
        }
        Kind element = translator.values.set(right).element();
        return element == null || Nodes.operator(conjunct).equals("\\in") ? element : new Kind.SetOf(element);
    }

    private static boolean isSupported(Kind kind) {
        return switch (kind) {
            case Kind.SetOf set -> isBasic(set.element()) || set.element().equals(Kinds.SERVERS);
            case Kind.Fun function -> isBasic(function.argument()) && isSupported(function.result());
            default -> isBasic(kind);
        };
    }

    /** Whether a function's set is written as {@code [A -> B]}. The functions in any other set may have different domains. */
    private static boolean isSpelledOut(Kind kind, SemanticNode set) {
        if (!(kind instanceof Kind.Fun function)) {
            return true;
        }
        OpDefNode definition = Nodes.ownDefinition(set);
        return (definition != null && definition.getArity() == 0)
                ? isSpelledOut(kind, definition.getBody())
                : Nodes.operator(set).equals("$SetOfFcns") && isSpelledOut(function.result(), Nodes.arguments(set)[1]);
    }

    private static boolean isBasic(Kind kind) {
        return kind instanceof Kind.Basic && !kind.equals(Kinds.UNKNOWN);
    }

    /** Whether a constant has its built-in meaning. A reserved name with a typing conjunct of its own does not. */
    public boolean isBuiltIn(String name) {
        return builtIn.containsKey(name);
    }

    /** The types of the constants that have typing conjuncts. */
    public Map<String, Kind> types() {
        return Collections.unmodifiableMap(types);
    }

    /** The typing conjuncts, which every obligation assumes. Each mentions only its own constant and earlier ones. */
    public List<Assumption> typings() {
        return Collections.unmodifiableList(typings);
    }

    /** For each constant that has a conjunct in the form of a typing conjunct, the formula of that conjunct's ASSUME. */
    public Map<String, SemanticNode> typingAssumes() {
        return Collections.unmodifiableMap(typingAssumes);
    }

    /** A translator for formulas about the constants alone. */
    public Translator translator(Kinds kinds) {
        return translator(Translator::new, kinds, Set.of());
    }

    private Translator translator() {
        return translator(new Kinds(Map.of()));
    }

    Translator translator(Translator.Factory translators, Kinds kinds, Set<String> named) {
        Translator translator = translators.make(kinds, builtIn, named);
        translator.symbols.declare("Majority", List.of(), Term.INT);
        translator.symbols.declare("ElectionQuorum", List.of(Term.INT), Term.INT);
        translator.symbols.declare("CommitQuorum", List.of(Term.INT), Term.INT);
        translator.symbols.declare("Initial", List.of(), Kinds.VALUE.sort());
        translator.symbols.declare("isConfiguration", List.of(Kinds.VALUE.sort()), Term.BOOL);
        translator.symbols.declare("OnAppend", List.of(), Term.BOOL);
        types.forEach((name, kind) ->
                translator.typedConstants.put(name, translator.values.reified(kind, PREFIX + name, List.of())));
        return translator;
    }

    /**
     * Translates a constant that maps a number of voters to a quorum size. The function is extended to all integers,
     * which is harmless because no voter set has one of the added sizes. The extension would show in DOMAIN, so only an
     * ASSUME may use the function's domain.
     */
    private static Translation quorumFunction(String name) {
        return new Translation.Mapping(
                new Translation.Set(Kinds.INT, false, size -> {
                    size(size);
                    return Term.TRUE;
                }),
                size -> Translation.integer(Term.apply(name, Term.INT, size(size))));
    }

    private static Term size(Translation value) {
        if (value instanceof Scalar scalar && scalar.kind().equals(Kinds.INT)) {
            return scalar.term();
        }
        throw new UntranslatableException("a quorum size whose argument is not a number");
    }

    private static Term isServer(Translation value) {
        if (value instanceof Scalar scalar && scalar.kind().equals(Kinds.VOTE)) {
            return Term.not(Term.equal(scalar.term(), TypedValues.NIL));
        }
        if (value instanceof Scalar scalar && scalar.kind().equals(Kinds.SERVER)) {
            return Term.TRUE;
        }
        throw new UntranslatableException("a comparison of a server with a value of another type");
    }

    private static Translation values(String predicate) {
        return new Translation.Set(Kinds.VALUE, false, value -> {
            if (value instanceof Scalar scalar && scalar.kind().equals(Kinds.VALUE)) {
                return Term.apply(predicate, Term.BOOL, scalar.term());
            }
            throw new UntranslatableException("a comparison of a client's value with a value of another type");
        });
    }
}
