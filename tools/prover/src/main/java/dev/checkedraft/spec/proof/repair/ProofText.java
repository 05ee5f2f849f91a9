package dev.checkedraft.spec.proof.repair;

import dev.checkedraft.spec.proof.Definition;
import dev.checkedraft.spec.result.SourceText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The text of the proof's module, to which the repair adds lemmas, and in which it replaces definitions. Immutable. */
record ProofText(List<String> lines) {
    /** A string, a comment, an operator such as {@code \in}, a field, or else a name, which is the group. */
    private static final Pattern TOKEN = Pattern.compile("\"[^\"]*\"|\\\\\\*.*|\\\\\\w+|(?<!\\.)\\.\\w+|(\\w+)");

    static ProofText read(Path file) throws IOException {
        return new ProofText(SourceText.lines(file));
    }

    void write(Path file) throws IOException {
        Files.write(file, lines);
    }

    /** A text with other names, except in strings, line comments and the fields of records. */
    static String renamed(String text, Map<String, String> names) {
        return TOKEN.matcher(text)
                .replaceAll(token -> Matcher.quoteReplacement(names.getOrDefault(token.group(), token.group())));
    }

    ProofText renamed(Map<String, String> names) {
        return new ProofText(lines.stream().map(line -> renamed(line, names)).toList());
    }

    /** The words of the module, including those in its block comments. */
    Set<String> words() {
        return lines.stream()
                .flatMap(line -> TOKEN.matcher(line).results())
                .map(MatchResult::group)
                .filter(word -> word.matches("\\w+"))
                .collect(Collectors.toSet());
    }

    /** The position of the line that ends the module. */
    int end() {
        return (int) lines.stream().takeWhile(line -> !line.startsWith("====")).count();
    }

    /** The module with further lines at its end. */
    ProofText plus(List<String> more) {
        List<String> all = new ArrayList<>(lines);
        all.addAll(end(), more);
        return new ProofText(all);
    }

    /** The module with a definition on one line. The other lines keep their numbers, so that the syntax tree stays valid for them. */
    ProofText replacing(Definition definition, String text) {

        List<String> all = new ArrayList<>(lines);
        Collections.fill(all.subList(definition.firstLine() - 1, definition.lastLine()), "");
        all.set(definition.firstLine() - 1, text);
        return new ProofText(all);
    }
}
