package dev.checkedraft.spec.proof.lean;

import static dev.checkedraft.spec.proof.lean.SymbolLookup.builtIn;
import static dev.checkedraft.spec.syntax.Nodes.arguments;
import static dev.checkedraft.spec.syntax.Nodes.unknown;

import dev.checkedraft.spec.proof.lean.SymbolLookup.Definition;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.AtNode;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.NumeralNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tla2sany.semantic.SymbolNode;

/**
 * Translates TLA+ expressions to Lean. Each operator becomes its counterpart in {@code Trusted/Tla.lean}, and
 * unsupported operators are rejected. Nothing is simplified and no type is inferred: Lean infers the types, and rejects
 * an ill-typed expression. Every compound expression is parenthesized, so precedence does not matter.
 *
 * @param define called for each definition that an expression uses, so that the definition is printed first
 * @param converted collects the log values that are cast to configurations, each of which must be proved to be one;
 *     null where no such claim can be made, and then nothing is cast
 * @param rigid collects the names that a quantifier binds, whose values are the same in the next state
 */
record ExpressionPrinter(
        Types types, Consumer<Definition> define, @Nullable List<String> converted, Set<SymbolNode> rigid) {
    private static final Set<String> CONSTANTS =
            Set.of("Server", "Value", "NoOp", "Nil", "Initial", "Configurations", "ElectionQuorum", "CommitQuorum");

    /** The Lean format string for each TLA+ operator that binds no name, with a placeholder for each argument. */
    private static final Map<String, String> TEMPLATES = table("""
            TRUE         True
            FALSE        False
            BOOLEAN      (Set.of [Bool.true, Bool.false])
            \\lnot        (¬ %s)
            \\land        (%s ∧ %s)
            \\lor         (%s ∨ %s)
            =>           (%s → %s)
            \\equiv       (%s ↔ %s)
            =            (%s = %s)
            /=           (%s ≠ %s)
            <            (%s < %s)
            >            (%s > %s)
            \\leq         (%s ≤ %s)
            \\geq         (%s ≥ %s)
            \\in          (Contains %2$s %1$s)
            \\notin       (¬ Contains %2$s %1$s)
            \\subseteq    (IsSubset %s %s)
            IsFiniteSet  (IsFiniteSet %s)
            $IfThenElse  (if %s then %s else %s)
            +            (%s + %s)
            -            (%s - %s)
            *            (%s * %s)
            ..           (Set.range %s %s)
            Nat          Set.naturals
            \\union       (%s ∪ %s)
            \\intersect   (%s ∩ %s)
            \\            (%s \\ %s)
            SUBSET       (SUBSET %s)
            Cardinality  (Cardinality %s)
            DOMAIN       (DOMAIN %s)
            Len          (Len %s)
            Append       (Append %s %s)
            SubSeq       (SubSeq %s %s %s)
            \\o           (Concat %s %s)
            """);

    ExpressionPrinter(Types types, Consumer<Definition> define) {
        this(types, define, null, new HashSet<>());
    }

    private static Map<String, String> table(String text) {
        Map<String, String> table = new HashMap<>();
        text.lines().map(line -> line.split(" +", 2)).forEach(parts -> table.put(parts[0], parts[1]));
        return table;
    }

    String print(SemanticNode node, Scope scope) {
        return switch (node) {
            case NumeralNode number when number.useVal() -> "(" + number.val() + " : Int)";
            case StringNode string when string.getRep().toString().matches("\\w*") -> "\"" + string.getRep() + "\"";
            case AtNode _ -> scope.at();
            case LetInNode let when let.getLevel() < LevelConstants.TemporalLevel -> let(let, scope);
            case OpApplNode use -> builtIn(use).isEmpty() ? named(use, scope) : operator(use, scope);
            default ->
                throw unknown(
                        node, "this kind of expression (" + node.getClass().getSimpleName() + ")");
        };
    }

    /** The Lean binders for the parameters of the definition {@code owner}, with their types from {@code types.txt}. */
    String parameters(String owner, List<FormalParamNode> parameters) {
        String binders = join(
                parameters,
                "",
                one -> " (%s : %s)"
                        .formatted(
                                Scope.name(one),
                                types.parameter(owner, one.getName().toString())));
        return (binders.contains(" Any)") ? " {Any : Type}" : "") + binders;
    }

    private String let(LetInNode let, Scope outer) {
        StringBuilder text = new StringBuilder("(");
        Scope scope = outer;
        for (OpDefNode one : let.getLets()) {
            if (one.getKind() != ASTConstants.UserDefinedOpKind || one.getInRecursive()) {
                throw unknown(one, "RECURSIVE or INSTANCE in a LET");
            }
            List<FormalParamNode> parameters = List.of(one.getParams());
            String head = Scope.name(one) + parameters(one.getName().toString(), parameters);
            text.append("let %s := %s;\n".formatted(head, print(one.getBody(), scope.binding(parameters))));
            scope = scope.binding(List.of(one));
        }
        return text + print(let.getBody(), scope) + ")";
    }

    /** Prints a use of a bound name, a constant, a variable or a module-level definition. */
    private String named(OpApplNode use, Scope scope) {
        String constant = SymbolLookup.declared(use, ASTConstants.ConstantDeclKind, scope.instance());
        String variable = SymbolLookup.declared(use, ASTConstants.VariableDeclKind, scope.instance());
        List<String> words = new ArrayList<>();
        Definition definition = SymbolLookup.definition(use, scope.instance());
        if (CONSTANTS.contains(constant)) {
            return constant;
        } else if (types.of("variable").containsKey(variable)) {
            return scope.states(1, use).get(0) + ".«" + variable + "»";
        } else if (scope.bound().contains(use.getOperator())) {
            words.add(Scope.name(use.getOperator()));
        } else if (definition != null && !SymbolLookup.isLetDefinition(use)) {
            define.accept(definition);
            int level = definition.body().getLevel();
            words.add(definition.name());
            words.addAll(
                    level == LevelConstants.TemporalLevel ? List.of(scope.behavior(use)) : scope.states(level, use));
        } else {
            throw unknown(
                    use, Nodes.operator(use) + ", which is neither a constant of Raft nor a variable in types.txt,");
        }
        for (SemanticNode argument : use.getArgs()) {
            // Pass TRUE and FALSE as Bool, which is what variables hold. A parameter of type Any would otherwise take
            // them as Prop.
            words.add(print(argument, scope).replaceFirst("^(True|False)$", "(Decidable.decide $1)"));
        }
        String text = words.size() == 1 ? words.get(0) : "(" + String.join(" ", words) + ")";
        if (converted != null && "Configuration".equals(types.of("use").get(words.get(0)))) {
            converted.add(text);
            return "(AsConfiguration %s)".formatted(text);
        }
        return text;
    }

    private String operator(OpApplNode use, Scope scope) {
        String operator = builtIn(use);
        SemanticNode[] args = use.getArgs();
        Function<SemanticNode, String> lean = part -> print(part, scope);
        if (operator.equals("\\in") && builtIn(args[1]).equals("$SetOfFcns")) {
            // Annotate the set with the function's type, from which Lean infers the type of the range.
            return "(%1$s ∈ (%2$s : Set (type_of%% %1$s)))".formatted(lean.apply(args[0]), lean.apply(args[1]));
        } else if (List.of("\\in", "\\notin").contains(operator) && isConstant(args[1], "Configurations", scope)) {
            return "(%sInConfigurations %s)".formatted(operator.equals("\\in") ? "" : "¬ ", lean.apply(args[0]));
        } else if (operator.equals("\\union")
                && isConstant(args[0], "Configurations", scope)
                && lean.apply(args[1]).equals("(Set.of [NoOp])")) {
            // Configurations \cup {NoOp} is a set of log values. Any other union stays a set of configurations.
            return "(Set.image Configurations ValueId.of ∪ %s)".formatted(lean.apply(args[1]));
        }
        String template = TEMPLATES.get(operator);
        if (template != null) {
            return template.formatted(Stream.of(args).map(lean).toArray());
        }
        return switch (operator) {
            case "$ConjList" -> "(" + join(List.of(args), " ∧\n", lean) + ")";
            case "$DisjList" -> "(" + join(List.of(args), " ∨\n", lean) + ")";
            case "$SetEnumerate" -> "(Set.of [" + join(List.of(args), ", ", lean) + "])";
            case "$BoundedForall" -> quantified("∀", use, scope);
            case "$BoundedExists" -> quantified("∃", use, scope);
            case "$BoundedChoose" -> "(CHOOSE %s %s)".formatted(lean.apply(domain(use)), lambda(use, "_", scope));
            case "$SubsetOf" -> "(Set.filter %s %s)".formatted(lean.apply(domain(use)), lambda(use, "_", scope));
            case "$SetOfAll" -> "(Set.image %s %s)".formatted(lean.apply(domain(use)), lambda(use, "_", scope));
            case "$FcnConstructor" -> function(use, scope);
            case "$SetOfFcns" -> {
                require(isConstant(args[0], "Server", scope), use, "a set of functions whose domain is not Server");
                yield "(Set.functions (α := ServerId) %s)".formatted(lean.apply(args[1]));
            }
            case "$FcnApply" ->
                switch (numeral(args[1])) {
                    case 1 -> "(Prod.fst %s)".formatted(lean.apply(args[0]));
                    case 2 -> "(Prod.snd %s)".formatted(lean.apply(args[0]));
                    default -> "(%s %s)".formatted(lean.apply(args[0]), lean.apply(args[1]));
                };
            case "$Except" -> {
                require(args.length == 2, use, "EXCEPT with several changes");
                SemanticNode[] change = arguments(args[1]);
                yield except(lean.apply(args[0]), List.of(arguments(change[0])), change[1], scope);
            }
            case "\\div" -> {
                require(numeral(args[1]) > 0, use, "\\div by anything but a positive number");
                yield "(Int.fdiv %s %s)".formatted(lean.apply(args[0]), lean.apply(args[1]));
            }
            case "$Tuple" -> {
                require(args.length == 0 || args.length == 2, use, "a tuple that is neither empty nor a pair");
                yield args.length == 0 ? "Seq.empty" : "(" + join(List.of(args), ", ", lean) + ")";
            }
            case "$RcdSelect" -> {
                String field = ((StringNode) args[1]).getRep().toString();
                require(types.field(field) != null, use, "the field " + field + ", which is not in types.txt,");
                yield "(AsRecord %s).«%s»".formatted(lean.apply(args[0]), field);
            }
            case "$RcdConstructor" -> record(use, field -> lean.apply(field.getValue()));
            case "$SetOfRcds" -> {
                String binders = join(
                        List.copyOf(Nodes.fields(use).entrySet()),
                        "",
                        field -> "∃ «%s'» ∈ (%s : Set _), ".formatted(field.getKey(), lean.apply(field.getValue())));
                yield "(Set.all fun ρ => %sρ = %s)"
                        .formatted(binders, record(use, field -> "«" + field.getKey() + "'»"));
            }
            case "$Case" -> cases(List.of(args), scope);
            case "'" -> primed(args[0], scope);
            case "UNCHANGED" -> unchanged(args[0], scope);
            case "$SquareAct" -> "(%s ∨\n%s)".formatted(lean.apply(args[0]), unchanged(args[1], scope));
            case "[]" -> {
                String behavior = scope.behavior(use);
                List<String> step = List.of("(%s τ)".formatted(behavior), "(%s (τ + 1))".formatted(behavior));
                yield "(∀ τ : Nat, %s)".formatted(print(args[0], scope.in(step)));
            }
            default -> throw unknown(use, Nodes.notation(operator));
        };
    }

    private String quantified(String quantifier, OpApplNode use, Scope outer) {
        StringBuilder binders = new StringBuilder();
        Scope scope = outer;
        for (int k = 0; k < use.getBdedQuantBounds().length; k++) {
            require(!use.isBdedQuantATuple()[k], use, "a bound tuple");
            String set = print(use.getBdedQuantBounds()[k], outer);
            for (FormalParamNode name : use.getBdedQuantSymbolLists()[k]) {
                binders.append("%s %s ∈ (%s : Set _), ".formatted(quantifier, Scope.name(name), set));
                scope = scope.binding(List.of(name));
                rigid.add(name);
            }
        }
        return "(" + binders + print(use.getArgs()[0], scope) + ")";
    }

    /** The bounding set of a construct such as CHOOSE. Rejects the construct unless it binds exactly one name. */
    private static SemanticNode domain(OpApplNode use) {
        FormalParamNode[][] names = use.getBdedQuantSymbolLists();
        require(
                names.length == 1 && names[0].length == 1 && !use.isBdedQuantATuple()[0],
                use,
                "several bound names here");
        return use.getBdedQuantBounds()[0];
    }

    private String lambda(OpApplNode use, String type, Scope scope) {
        FormalParamNode name = use.getBdedQuantSymbolLists()[0][0];
        return "(fun (%s : %s) => %s)"
                .formatted(Scope.name(name), type, print(use.getArgs()[0], scope.binding(List.of(name))));
    }

    /**
     * Prints a function constructor. Lean's functions are total, so the domain must be {@code Server}, or else
     * {@code 1..n} or {@code DOMAIN s}, which give a sequence.
     */
    private String function(OpApplNode use, Scope scope) {
        SemanticNode domain = domain(use);
        if (builtIn(domain).equals("..") && numeral(arguments(domain)[0]) == 1) {
            return "(Seq.of %s %s)".formatted(print(arguments(domain)[1], scope), lambda(use, "Int", scope));
        } else if (builtIn(domain).equals("DOMAIN")) {
            return "(Seq.of (Len %s) %s)".formatted(print(arguments(domain)[0], scope), lambda(use, "Int", scope));
        }
        require(isConstant(domain, "Server", scope), use, "a function whose domain is neither Server nor 1..n");
        return lambda(use, "ServerId", scope);
    }

    private String except(String old, List<SemanticNode> path, SemanticNode value, Scope scope) {
        if (path.isEmpty()) {
            return print(value, scope.replacing(old));
        }
        String index = print(path.get(0), scope);
        String inner = except("(%s %s)".formatted(old, index), path.subList(1, path.size()), value, scope);
        return "(EXCEPT %s %s %s)".formatted(old, index, inner);
    }

    private String record(OpApplNode use, Function<Map.Entry<String, SemanticNode>, String> value) {
        Map<String, SemanticNode> fields = Nodes.fields(use);
        String record = types.record(new HashSet<String>(fields.keySet()), true);
        if (record == null || fields.size() != use.getArgs().length) {
            throw unknown(use, "a record with the fields " + fields.keySet() + ", which is not in types.txt,");
        }
        String text = join(List.copyOf(fields.entrySet()), ", ", field -> {
            String name = types.declared(record, field.getKey());
            return (name.endsWith("?") ? "«%s» := Option.some %s" : "«%s» := %s").formatted(name, value.apply(field));
        });
        return "({ %s } : %s)".formatted(text.replace('\n', ' '), record);
    }

    private String cases(List<SemanticNode> arms, Scope scope) {
        List<String> guarded = new ArrayList<>();
        String other = "Option.none";
        for (SemanticNode arm : arms) {
            String value = print(arguments(arm)[1], scope);
            if (Nodes.isOther(arguments(arm)[0])) {
                other = "(Arm True %s)".formatted(value);
            } else {
                guarded.add("Arm %s %s".formatted(print(arguments(arm)[0], scope), value));
            }
        }
        return "(CASE [%s]\n%s)".formatted(String.join(",\n", guarded), other);
    }

    /**
     * Prints an expression in the next state. Only a variable, or an operator applied to quantified names, may be
     * primed. Lean binds parameters and LET definitions to values in one state, so priming them would be wrong.
     */
    private String primed(SemanticNode node, Scope scope) {
        boolean hasRigidArguments = SymbolLookup.definition(node, scope.instance()) != null
                && !SymbolLookup.isLetDefinition((OpApplNode) node)
                && Stream.of(arguments(node))
                        .allMatch(one -> one instanceof OpApplNode name && rigid.contains(name.getOperator()));
        require(
                Nodes.variable(node) != null || hasRigidArguments,
                node,
                "a prime or UNCHANGED on anything but variables, or operators applied to bound variables,");
        return print(node, scope.in(scope.states(2, node).subList(1, 2)));
    }

    private String unchanged(SemanticNode node, Scope scope) {
        Definition definition = SymbolLookup.definition(node, scope.instance());
        if (builtIn(node).equals("$Tuple") && arguments(node).length > 0) {
            return "(" + join(List.of(arguments(node)), " ∧ ", part -> unchanged(part, scope)) + ")";
        } else if (definition != null && Nodes.variable(node) == null && arguments(node).length == 0) {
            return unchanged(definition.body(), new Scope(scope.states(), definition.instance(), Set.of(), ""));
        }
        return "(%s = %s)".formatted(primed(node, scope), print(node, scope));
    }

    private static boolean isConstant(SemanticNode node, String name, Scope scope) {
        return SymbolLookup.declared(node, ASTConstants.ConstantDeclKind, scope.instance())
                .equals(name);
    }

    /** The value of a numeral; -1 for any other expression. */
    private static int numeral(SemanticNode node) {
        return node instanceof NumeralNode number && number.useVal() ? number.val() : -1;
    }

    private static void require(boolean isSupported, SemanticNode node, String otherwise) {
        if (!isSupported) {
            throw unknown(node, otherwise);
        }
    }

    private static <T> String join(List<T> parts, String separator, Function<T, String> text) {
        return parts.stream().map(text).collect(Collectors.joining(separator));
    }
}
