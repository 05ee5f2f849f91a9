package dev.checkedraft.invariant;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Random formulas that may be ill-typed, lack a value, or name servers and values. Most are true wherever they have a value, so
 * that only the lack of one keeps them from being proved.
 */
final class RandomFormula {
    private static final Pattern HOLE = Pattern.compile("<(\\w+)>");

    /** For each kind of expression its forms, of which the first two have no holes. A ? is a new name. */
    private static final Map<String, List<String>> FORMS = Map.of(
            "truth",
            List.of(
                    "role[i] = Leader",
                    "currentTerm[j] > 1",
                    "<number> <= <number>",
                    "<server> = <server>",
                    "votedFor[<server>] # <server>",
                    "<value> = <value>",
                    "role[<server>] = <string>",
                    "(<truth>) /\\ (<truth>)",
                    "<server> \\in <servers>",
                    "\\E ? \\in messages : ?.success",
                    "\\E ? \\in messages : ?.type = <string> /\\ ?.leaderCommit >= 0",
                    "<value> \\subseteq SUBSET Server"),
            "number",
            List.of(
                    "1",
                    "commitIndex[i]",
                    "Len(<log>)",
                    "<log>[<number>].term",
                    "TermAt(<log>, <number>)",
                    "(<number> \\div <number>)",
                    "(<number> - <number>)",
                    "Cardinality(<servers>)",
                    "(CASE <truth> -> <number>)",
                    "(IF <truth> THEN <number> ELSE <number>)",
                    "[? \\in <servers> |-> <number>][<server>]",
                    "(CHOOSE ? \\in 1..<number> : ? > 1)"),
            "server",
            List.of("i", "j", "i", "\"n1\"", "\"n2\"", "votedFor[i]", "(CHOOSE ? \\in <servers> : <truth>)"),
            "servers",
            List.of("Server", "votesGranted[i]", "{? \\in Server : <truth>}", "{<server>}", "(CASE <truth> -> {})"),
            "log",
            List.of("log[i]", "log[j]", "log[<server>]", "SubSeq(<log>, 1, <number>)"),
            "value",
            List.of("NoOp", "\"v1\"", "<log>[<number>].value", "<log>[Len(log[i])].value"),
            "string",
            List.of("Leader", "\"Candidate\"", "\"AppendEntries\"", "\"leader\""));

    private static final List<String> KINDS = FORMS.keySet().stream().sorted().toList();

    /** A $ is the same expression each time. */
    private static final List<String> CLAIMS = List.of(
            "<truth>",
            "(<truth>) => (<truth>)",
            "\\A k \\in DOMAIN log[i] : log[i][k].value # <value> \\/ i # <server>",
            "$ = $",
            "$ \\in {$}",
            "(<truth>) \\/ TRUE",
            "(<truth>) => $ = $",
            "\\E x \\in {$} : TRUE",
            "\\A x \\in {y \\in <servers> : FALSE} : <truth>",
            "{$ : x \\in Server} \\subseteq {$}",
            "IF <truth> THEN TRUE ELSE TRUE");

    private final Random random;
    private int names;

    RandomFormula(Random random) {
        this.random = random;
    }

    String next() {
        String same = filled("<" + any(List.of("number", "number", "server", "value", "log")) + ">", 3);
        return "\\A i, j \\in Server : " + filled(any(CLAIMS), 3).replace("$", same);
    }

    private String filled(String form, int depth) {
        return HOLE.matcher(form.replace("?", "b" + names++)).replaceAll(hole -> {
            List<String> forms = FORMS.get(random.nextInt(40) == 0 ? any(KINDS) : hole.group(1));
            return Matcher.quoteReplacement(filled(any(depth == 0 ? forms.subList(0, 2) : forms), depth - 1));
        });
    }

    private String any(List<String> list) {
        return list.get(random.nextInt(list.size()));
    }
}
