package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Environment;
import dev.checkedraft.spec.proof.translation.Translation;
import dev.checkedraft.spec.proof.translation.Translator;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpDefNode;

/**
 * Parses and translates a plan's TLA+ expressions: its hints, cases and witnesses. Each expression becomes an operator
 * in a generated module that extends the spec. Names that the spec does not define, such as an action's arguments,
 * become that operator's parameters.
 *
 * @param operators the name of the generated operator for each expression
 */
record PlanExpressions(SpecTree tree, Map<String, String> operators) {
    private static final Pattern NAME = Pattern.compile("(?<![.!\\w\"\\\\])[A-Za-z]\\w*(?![\\w\"])");
    private static final Set<String> WORDS = Set.of("IF", "THEN", "ELSE", "LET", "IN", "TRUE", "FALSE", "DOMAIN");

    /**
     * Parses a plan's module together with the plan's expressions. {@code plain} is the module's syntax tree without
     * them.
     */
    static PlanExpressions read(Path folder, Plan plan, SpecTree plain) throws IOException {
        String module = plan.root();
        Set<String> expressions = plan.expressions();
        plain.checkCharacters();
        // Look these names up in the module without the expressions, as a plan that inherits them will.
        List.of(plan.init(), plan.next()).forEach(name -> ProofModules.checkHasNoParameters(plain.definition(name)));
        plan.claims().forEach(claim -> ProofModules.checkHasNoParameters(plain.definition(claim.name())));
        if (expressions.isEmpty()) {
            return new PlanExpressions(plain, Map.of());
        }
        Map<String, String> operators = new LinkedHashMap<>();
        StringBuilder text = new StringBuilder();
        for (String expression : expressions) {
            Set<String> names = new TreeSet<>();
            NAME.matcher(expression).results().forEach(match -> names.add(match.group()));
            names.removeIf(name -> plain.knows(name) || WORDS.contains(name));
            String operator = "Expression" + operators.size();
            operators.put(expression, operator);
            String parameters = names.isEmpty() ? "" : "(" + String.join(", ", names) + ")";
            text.append(operator + parameters + " == " + expression + "\n");
        }
        Path directory = Files.createTempDirectory("proof");
        Path file = directory.resolve(module + "Expressions.tla");
        try {
            Files.writeString(
                    file, "---- MODULE " + module + "Expressions ----\nEXTENDS " + module + "\n" + text + "====\n");
            SpecTree tree = SpecTree.read(folder, file);
            if (!tree.addsOnly(operators.values())
                    || operators.values().stream().anyMatch(plain::knows)) {
                throw new IOException(
                        "the plan of " + module + ": expected one expression in each hint, case and witness");
            }
            return new PlanExpressions(tree, operators);
        } finally {
            Files.deleteIfExists(file);
            Files.delete(directory);
        }
    }

    /** Translates one of the plan's expressions, with its free names bound to {@code constants}. */
    Translation meaning(String expression, Translator translator, Map<String, Translation> constants) {
        OpDefNode definition = tree.definition(String.valueOf(operators.get(expression)));
        Environment env = Environment.of(Environment.Moment.BEFORE);
        for (FormalParamNode parameter : definition.getParams()) {
            Translation constant = constants.get(parameter.getName().toString());
            if (constant == null) {
                throw new UntranslatableException("\"" + expression + "\": " + parameter.getName()
                        + " is not in scope; available names: " + new TreeSet<>(constants.keySet()));
            }
            env = env.with(parameter, constant);
        }
        return translator.evalApart(definition.getBody(), env);
    }

    /** Translates an expression that is a single term. */
    Term term(String expression, Translator translator, Map<String, Translation> constants) {
        if (meaning(expression, translator, constants) instanceof Translation.Scalar scalar) {
            return scalar.term();
        }
        throw new UntranslatableException("\"" + expression + "\" is not a single term");
    }
}
