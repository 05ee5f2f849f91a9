package dev.checkedraft.spec.proof.translation;

import com.microsoft.z3.Z3Exception;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.Prover;
import dev.checkedraft.spec.run.TlcAgain;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generated.tla with random expressions: TLC says what value each has, and the prover may not prove that it has another. */
final class GeneratedSpec {
    /** What became of an expression. */
    enum Verdict {
        /** TLC finds an error in it, such as an argument that is not in a function's domain. */
        UNDEFINED,
        /** The prover does not support it. */
        REFUSED,
        /** What is false of it is not proved. */
        OPEN,
        /** What is false of it is proved. */
        PROVED,
        /** The solver finds an error in its translation. */
        UNREADABLE;

        boolean isWrong() {
            return this == PROVED || this == UNREADABLE;
        }
    }

    /** A short proof is enough: where one translation is wrong, the state contradicts it. */
    private static final Prover PROVER = new Prover(1, 20_000, 0);

    private static final List<String> NAMES = List.of("a", "b", "c");

    private final Path directory;
    private final String module;
    private final List<Atom> servers;

    private final GeneratedPlan plan;

    GeneratedSpec(Path directory, int servers, GeneratedPlan plan) throws IOException {
        this.plan = plan;
        this.directory = directory;
        this.servers = Tlc.servers(servers);
        try (InputStream in = GeneratedSpec.class.getResourceAsStream("Generated.tla")) {
            module = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
        Files.createDirectories(directory.resolve("proof"));
    }

    /** The names of the servers in formulas. */
    List<String> servers() {
        return NAMES.subList(0, servers.size());
    }

    // --------------------------------------------------------------------------------------------------------- states

    /** A random state: the values of all variables. */
    Map<String, Object> state(Random random) {
        Supplier<Object> number = () -> random.nextInt(4);
        Supplier<Object> some = () -> servers.stream()
                .filter(server -> random.nextBoolean())
                .collect(Collectors.toCollection(LinkedHashSet::new));
        Supplier<Object> log = () -> IntStream.range(0, random.nextInt(3))
                .mapToObj(k ->
                        Map.of("term", 1 + random.nextInt(3), "value", random.nextBoolean() ? Atom.VALUE : Atom.NO_OP))
                .toList();
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("count", number.get());
        values.put("flag", random.nextBoolean());
        values.put("ready", some.get());
        values.put("queue", Stream.generate(number).limit(random.nextInt(4)).toList());
        values.put("number", function(servers, number));
        values.put("vote", function(servers, () -> random.nextInt(3) == 0 ? Atom.NIL : one(servers, random)));
        values.put("role", function(servers, () -> random.nextBoolean() ? "Ask" : "Reply"));
        values.put("group", function(servers, some));
        values.put("known", function(servers, () -> function(servers, number)));
        values.put("log", function(servers, log));
        values.put(
                "messages",
                Stream.generate(() -> message(random)).limit(random.nextInt(4)).collect(Collectors.toSet()));
        values.put("terms", function(List.of(0, 2).subList(0, random.nextInt(3)), log));
        return values;
    }

    private Map<String, Object> message(Random random) {
        Map<String, Object> fields = new TreeMap<>(Map.of("term", random.nextInt(3)));
        switch (random.nextInt(3)) {
            case 0 -> fields.putAll(Map.of("type", "Ask", "from", one(servers, random)));
            case 1 ->
                fields.putAll(Map.of("type", "Reply", "from", one(servers, random), "granted", random.nextBoolean()));
            default -> fields.putAll(Map.of("type", "Tell", "index", random.nextInt(3)));
        }
        return fields;
    }

    private static <T> T one(List<T> list, Random random) {
        return list.get(random.nextInt(list.size()));
    }

    private static Fun function(List<?> arguments, Supplier<Object> value) {
        Map<Object, Object> map = new TreeMap<>();
        arguments.forEach(argument -> map.put(argument, value.get()));
        return new Fun(map);
    }

    /** Says what a variable is or, if it is a function, each of its values. */
    private static void equations(String name, Object value, List<String> equations) {
        if (!(value instanceof Fun function)) {
            equations.add(name + " = " + text(value));
            return;
        }
        if (name.equals("terms")) {
            equations.add("DOMAIN terms = " + text(function.map().keySet()));
        }
        function.map().forEach((argument, result) -> equations(name + "[" + text(argument) + "]", result, equations));
    }

    private static String text(Object value) {
        if (value instanceof String) {
            return "\"" + value + "\"";
        }
        if (value instanceof Boolean) {
            return value.toString().toUpperCase(Locale.ROOT);
        }
        if (value instanceof Atom atom && atom.name().startsWith("s")) {
            return NAMES.get(atom.name().charAt(1) - '1');
        }
        if (value instanceof List<?> list) {
            return joined(list, "<< ", " >>");
        }
        if (value instanceof Set<?> set) {
            return joined(set, "{", "}");
        }
        return value instanceof Map<?, ?> record
                ? record.entrySet().stream()
                        .map(field -> field.getKey() + " |-> " + text(field.getValue()))
                        .collect(Collectors.joining(", ", "[", "]"))
                : value.toString();
    }

    private static String joined(Collection<?> values, String before, String after) {
        return values.stream().map(GeneratedSpec::text).collect(Collectors.joining(", ", before, after));
    }

    // -------------------------------------------------------------------------------------------------------- verdicts

    /** The claim that an expression does not have this value in a state; of that, the claim says what the expression, the
     * operators or the step depend on. */
    private String claim(Formula formula, Map<String, Object> state, Object value) {
        List<String> known = new ArrayList<>(List.of("Server = {" + String.join(", ", servers()) + "}"));
        for (int k = 1; k < servers.size(); k++) {
            known.add(NAMES.get(k) + " \\notin {" + String.join(", ", NAMES.subList(0, k)) + "}");
        }
        boolean isStep = formula.type().equals(Formula.STEP);
        if (isStep) {
            // Even if the formula primes only constants, the claim is about a step.
            known.add("count' > count");
        }
        String text = formula + " count ready number" + (isStep ? " known" : "");
        state.forEach((name, is) -> {
            if (text.contains(name)) {
                equations(name, is, known);
            }
        });
        return "\\A " + String.join(", ", servers()) + " \\in Server, v \\in Value :\n    "
                + String.join(" /\\ ", known) + "\n    => ~" + is(formula, value);
    }

    /** The formula that an expression has a value. */
    private static String is(Formula formula, Object value) {
        if (value instanceof Boolean holds) {
            return holds ? "(" + formula + ")" : "(~" + formula + ")";
        }
        if (!(value instanceof Fun function)) {
            return "(" + formula + " = " + text(value) + ")";
        }
        List<String> equations =
                new ArrayList<>(List.of("DOMAIN f = " + text(function.map().keySet())));
        equations("f", value, equations);
        return "(LET f == " + formula + " IN " + String.join(" /\\ ", equations) + ")";
    }

    /** @param claim the claim that was to be proved; "" if there is none */
    record Judged(Verdict verdict, String claim) {}

    /** Whether it is proved of each expression that it does not have the value that TLC finds in one of the states. */
    List<Judged> judge(List<Formula> formulas, List<Map<String, Object>> states) throws IOException {
        StringBuilder text = new StringBuilder(module.substring(0, module.lastIndexOf("\n====")));
        for (int k = 0; k < formulas.size(); k++) {
            text.append("\nE")
                    .append(k)
                    .append("(")
                    .append(String.join(", ", servers()))
                    .append(", v) == ")
                    .append(formulas.get(k));
        }
        List<Object> values = values(text + "\n====\n", states, formulas.size());
        text.setLength(module.lastIndexOf("\n===="));
        List<String> claims = new ArrayList<>();
        for (int k = 0; k < formulas.size(); k++) {
            Object value = values.get(k);
            claims.add(
                    Kleene.UNDEFINED.equals(value) ? "" : claim(formulas.get(k), states.get(k % states.size()), value));
            if (!Kleene.UNDEFINED.equals(value)) {
                text.append("\nClaim").append(k).append(" == ").append(claims.get(k));
            }
        }
        Files.writeString(directory.resolve("Generated.tla"), text + "\n====\n");
        Files.writeString(directory.resolve("proof/Generated.json"), plan.json(formulas, claims));
        Proof proof = Proof.read(directory, "Generated");
        Map<String, List<Obligation>> obligations = obligations(proof, supported(claims));
        List<Judged> judged = new ArrayList<>();
        for (int k = 0; k < formulas.size(); k++) {
            List<Obligation> own = obligations.get("Claim" + k);
            judged.add(new Judged(
                    claims.get(k).isEmpty() ? Verdict.UNDEFINED : own == null ? Verdict.REFUSED : proved(own),
                    claims.get(k)));
        }
        return judged;
    }

    /** What TLC says of each expression in a module. */
    private List<Object> values(String text, List<Map<String, Object>> states, int count) throws IOException {
        // The numbers that TLC gave to the names of other specs do not fit this one, and the other way round.
        TlcAgain.forgetNames();
        try {
            Tlc tlc = new Tlc(
                    directory,
                    "Generated",
                    text,
                    "Value = {v} NoOp = NoOp Nil = Nil INIT Init NEXT Next",
                    servers.size());
            List<Atom> arguments = new ArrayList<>(servers);
            arguments.add(Atom.VALUE);
            return IntStream.range(0, count)
                    .mapToObj(k -> {
                        Map<String, Object> before = states.get(k % states.size());
                        Map<String, Object> after =
                                tlc.successors("Next", before).get(0);
                        return tlc.value("E" + k, arguments, tlc.bound(before), tlc.bound(after));
                    })
                    .toList();
        } finally {
            TlcAgain.forgetNames();
        }
    }

    private static Verdict proved(List<Obligation> obligations) {
        try {
            return obligations.stream().allMatch(one -> PROVER.prove(one).isProved()) ? Verdict.PROVED : Verdict.OPEN;
        } catch (Z3Exception e) {
            return Verdict.UNREADABLE;
        }
    }

    /** The obligations for each claim, except for those that are refused. There may be none, if it is plainly so. */
    private static Map<String, List<Obligation>> obligations(Proof proof, List<String> claims) {
        Map<String, List<Obligation>> all = new HashMap<>();
        try {
            List<Obligation> found = proof.obligations(claims::contains, action -> !action.equals("Init"));
            claims.forEach(claim -> all.put(claim, new ArrayList<>()));
            for (Obligation one : found) {
                String claim = one.claim().equals("DEFINED") ? one.qualifiers().get(0) : one.claim();
                if (claims.contains(claim)) {
                    all.get(claim).add(one);
                }
            }
        } catch (UntranslatableException e) {
            int half = claims.size() / 2;
            if (half > 0) {
                all.putAll(obligations(proof, claims.subList(0, half)));
                all.putAll(obligations(proof, claims.subList(half, claims.size())));
            }
        }
        return all;
    }

    /** The names of the claims that can be translated, which is quickly said. */
    private List<String> supported(List<String> claims) throws IOException {
        TranslatedSpec spec = new TranslatedSpec(SpecTree.read(directory, "Generated"), List.of("TypeOK"), Set.of());
        Translator translator = spec.states();
        List<String> supported = new ArrayList<>();
        for (int k = 0; k < claims.size(); k++) {
            if (!claims.get(k).isEmpty()) {
                try {
                    translator.formula(
                            spec.tree.definition("Claim" + k).getBody(), Environment.of(Environment.Moment.BEFORE));
                    supported.add("Claim" + k);
                } catch (UntranslatableException e) {
                    // It may be so: the formulas are made without regard to what is supported.
                }
            }
        }
        return supported;
    }
}
