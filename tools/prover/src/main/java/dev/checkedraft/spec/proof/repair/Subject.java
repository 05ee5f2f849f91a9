package dev.checkedraft.spec.proof.repair;

import dev.checkedraft.spec.proof.Definition;
import dev.checkedraft.spec.proof.ExprReader;
import dev.checkedraft.spec.proof.expression.Expr;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.syntax.SpecTree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a proposed lemma is about: the messages of one type, each server, or each pair of servers. It has the expressions that
 * can fill the holes of a template in {@code lemmas.txt}.
 *
 * @param name the message type, or "Server"
 * @param binder the quantifier, without its colon
 * @param holes the expressions for each hole's letter
 * @param guards the conditions under which a lemma may hold
 */
record Subject(String name, String binder, Map<String, List<String>> holes, List<String> guards) {
    static final String SERVER = "Server";

    /** The subjects of a spec, from the types in {@code WellTypedMessages} and {@code TypeOK}. */
    static List<Subject> of(SpecTree tree) {
        ExprReader reader = new ExprReader(definition ->
                definition.parameters().isEmpty() && !definition.name().equals("Entry"));
        List<Subject> all = new ArrayList<>();
        reader.body(Definition.of(tree, "WellTypedMessages"))
                .parts()
                .filter(part -> part.is(Expr.RECORDS) && part.fields().containsKey("type"))
                .forEach(records -> records.fields()
                        .getOrDefault("type", Expr.TRUE)
                        .arguments()
                        .forEach(type -> all.add(ofMessages(type.operator(), records.fields()))));
        Map<String, Expr> ofOne = new LinkedHashMap<>();
        Map<String, Expr> ofTwo = new LinkedHashMap<>();
        for (Expr typing : reader.body(Definition.of(tree, "TypeOK")).conjuncts()) {
            if (typing.is("\\in") && isOnServers(typing.argument(1))) {
                Expr values = typing.argument(1).argument(1);
                String variable = typing.argument(0).operator();
                if (isOnServers(values)) {
                    ofTwo.put(variable + "[i][j]", values.argument(1));
                } else {
                    ofOne.put(variable + "[i]", values);
                }
            }
        }
        ofOne.remove("currentTerm[i]");
        all.add(ofServer(ofOne));
        all.add(ofPair(ofOne, ofTwo));
        return all;
    }

    private static boolean isOnServers(Expr set) {
        return set.is("$SetOfFcns") && set.argument(0).is(SERVER);
    }

    private static boolean isNumbers(Expr set) {
        return set.is("Nat") || set.is("Int") || set.is("..") || (set.is("\\") && isNumbers(set.argument(0)));
    }

    private static boolean isServers(Expr set) {
        return set.is(SERVER) || (set.is("\\union") && set.argument(0).is(SERVER));
    }

    private static List<String> where(Map<String, Expr> typed, Predicate<Expr> isOfType) {
        return typed.entrySet().stream()
                .filter(one -> isOfType.test(one.getValue()))
                .<String>map(Map.Entry::getKey)
                .toList();
    }

    private static List<String> flags(Map<String, Expr> typed) {
        return where(typed, set -> set.is("BOOLEAN")).stream()
                .flatMap(flag -> Stream.of(flag, "~" + flag))
                .toList();
    }

    private static List<String> numbers(Map<String, Expr> typed) {
        return Lists.join(
                where(typed, Subject::isNumbers),
                where(typed, set -> set.is("Seq")).stream()
                        .map(entries -> "Len(" + entries + ")")
                        .toList());
    }

    private static Subject ofMessages(String type, Map<String, Expr> fields) {
        Map<String, Expr> typed = new LinkedHashMap<>();
        fields.forEach((field, set) -> typed.put("m." + field, set));
        List<String> term = typed.remove("m.term") == null ? List.of() : List.of("m.term");
        List<String> servers = where(typed, set -> set.is(SERVER));
        Map<String, List<String>> holes = Map.of(
                "T", term,
                "S", servers.stream().filter("m.from"::equals).toList(),
                "R", servers.stream().filter("m.to"::equals).toList(),
                "X", servers,
                "K", numbers(typed),
                "E", where(typed, set -> set.is("Seq")));
        return new Subject(type.replace("\"", ""), "\\A m \\in Sent(" + type + ")", holes, flags(typed));
    }

    private static Subject ofServer(Map<String, Expr> typed) {
        List<String> roles = List.of("role[i] = Leader", "role[i] = Candidate", "role[i] # Leader");
        return new Subject(
                SERVER,
                "\\A i \\in Server",
                ofServers(List.of("i"), numbers(typed), where(typed, set -> set.is("Seq"))),
                Lists.join(roles, flags(typed)));
    }

    private static Subject ofPair(Map<String, Expr> ofOne, Map<String, Expr> ofTwo) {
        List<String> guards = new ArrayList<>(List.of("role[i] = Leader"));
        where(ofOne, set -> set.is("SUBSET")).forEach(set -> guards.add("j \\in " + set));
        where(ofOne, Subject::isServers).forEach(other -> guards.add(other + " = j"));
        guards.addAll(flags(ofTwo));
        return new Subject(
                SERVER, "\\A i, j \\in Server", ofServers(List.of("i", "j"), numbers(ofTwo), List.of()), guards);
    }

    private static Map<String, List<String>> ofServers(
            List<String> servers, List<String> numbers, List<String> entries) {
        return Map.of(
                "T",
                List.of("currentTerm[i]"),
                "S",
                List.of("i"),
                "I",
                List.of("i"),
                "X",
                servers,
                "K",
                numbers,
                "E",
                entries);
    }

    /** The expressions for a hole. Y and U take those of X and K. */
    List<String> fillings(String hole) {
        return holes.getOrDefault(hole.replace('Y', 'X').replace('U', 'K'), List.of());
    }
}
