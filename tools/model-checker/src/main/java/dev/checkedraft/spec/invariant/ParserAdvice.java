package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.result.SyntaxErrorReader;
import java.io.IOException;

/** Turns what SANY says about a user's text into one line, with what to write instead. */
final class ParserAdvice {
    private static final String FILE = Formulas.MODULE + ".tla";

    private static final String RAFT_VARIABLES =
            " (currentTerm, votedFor, log, role, commitIndex, votesGranted, votesRefused, matchIndex, messages)";

    private ParserAdvice() {}

    /** @param module the module that was generated for the text */
    static String of(String output, FormulaText text, FormulaModule module) throws IOException {
        String spec = module.spec();
        String error = SyntaxErrorReader.first(output)
                .filter(first -> !first.startsWith("Could not"))
                .orElse(FILE + ": syntax error: check for unclosed comments and strings");
        if (error.matches("(?s)\\w+\\.tla:.*") && !error.startsWith(FILE)) {
            // The error is in an edited spec.
            return module.isSpecUnfit()
                    ? text.extension() + ": formulas about " + spec
                            + ".tla cannot be checked until that module fits the" + " edited spec (" + error
                            + "): adapt it, or write the formula about Raft.tla"
                    : error;
        }
        String advice =
                text.located(advised(text.withWrittenString(error), spec)).replace(FILE, text.source());
        return isUnknownName(error) && !module.unfit().isEmpty()
                ? advice + ". It cannot use those of " + String.join(".tla or ", module.unfit())
                        + ".tla, which the edited spec does not fit"
                : advice;
    }

    private static boolean isUnknownName(String error) {
        return error.contains("Unknown operator") || error.contains("Could not find declaration");
    }

    private static String advised(String error, String spec) {
        String plain = error.replaceAll(
                        ",? ?(at |in )?(block )?line \\d+, col \\d+ to line \\d+, col \\d+ of module \\w+", "")
                .replaceFirst("[\\s.]*$", "");
        if (isUnknownName(error)) {
            return plain + ": bind it, as in \\A i \\in Server : ..., or define it. A formula can use the variables"
                    + (spec.equals(FormulaModule.CLUSTER) ? "" : RAFT_VARIABLES) + " and operators of " + spec + ".tla";
        } else if (error.contains("already defined")
                || error.contains("Multiply-defined")
                || error.contains("duplicates")) {
            return plain + ": choose another name";
        } else if (error.contains("Precedence conflict")) {
            String place = SourceText.Place.in(error).map(Object::toString).orElse(FILE);
            return place + plain.substring(plain.indexOf(": ")) + ": add parentheses";
        } else if (error.contains("\"====\"") || error.contains("<EOF>")) {
            return FILE + ": unexpected end of input: complete the formula, and close all brackets";
        } else if (error.contains("Encountered") || error.contains("Lexical error")) {
            return plain.replaceFirst("Was expecting .*?Encountered", "Encountered")
                            .replaceFirst(" and token .*", "")
                    + ": write TLA+, such as \\A i \\in Server : commitIndex[i] <= Len(log[i]); compare with = and"
                    + " #, not == and !=; in a shell, use single quotes";
        }
        return plain;
    }
}
