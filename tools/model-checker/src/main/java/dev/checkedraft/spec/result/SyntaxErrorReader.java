package dev.checkedraft.spec.result;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the first error in the output of TLC's parser, which has no markers, and formats it as one line. */
public final class SyntaxErrorReader {
    private static final int MAX_LINES = 10_000;
    private static final Pattern PARSING = Pattern.compile("^Parsing (?:module .* in )?file (?:.*[/\\\\])?(\\S+)");
    private static final Pattern AT = Pattern.compile(" at line (\\d+), col(?:umn)? (\\d+)\\.?");

    private final List<String> lines = new ArrayList<>();

    /** The first error in the parser's whole output; empty if there is none. */
    public static Optional<String> first(String output) {
        SyntaxErrorReader reader = new SyntaxErrorReader();
        output.lines().forEach(reader::line);
        return reader.error();
    }

    /** The place of the first error in a module that has no syntax error, such as an unknown name; empty if there is none. */
    public static Optional<SourceText.Place> placeOfSemanticError(String output) {
        return output.lines()
                .dropWhile(line -> !line.startsWith("Semantic errors"))
                .dropWhile(line -> !line.startsWith("*** Errors"))
                .filter(line -> line.startsWith("line "))
                .findFirst()
                .flatMap(SourceText.Place::in);
    }

    /** Takes the next line of the parser's output. */
    public void line(String line) {
        if (lines.size() < MAX_LINES) {
            lines.add(line);
        }
    }

    /** The first error; empty if the parser reported none. */
    public Optional<String> error() {
        String file = "";
        boolean warnings = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            Optional<Match> parsing = Match.find(PARSING, line);
            if (parsing.isPresent()) {
                file = parsing.get().text(1);
            } else if (line.startsWith("*** ")) {
                warnings = line.startsWith("*** Warnings");
            } else if (line.startsWith("***Parse Error***")) {
                return Optional.of(syntaxError(file, paragraph(i + 1)));
            } else if (line.startsWith("Lexical error")) {
                return Optional.of(syntaxError(file, line));
            } else if (line.startsWith("Cannot find source file for module")) {
                return Optional.of(line.strip());
            } else {
                Optional<SourceText.Place> place = SourceText.Place.in(line);
                if (place.isPresent() && !warnings && line.startsWith("line ")) {
                    return Optional.of(place.get() + ": " + paragraph(i + 1));
                }
            }
        }
        return lines.stream().filter(line -> line.startsWith("Could not")).findFirst();
    }

    /** Moves the location, which may be anywhere in the text, to the front. */
    private static String syntaxError(String file, String text) {
        String place = Match.find(AT, text)
                .map(at -> ":" + at.text(1) + ":" + at.text(2))
                .orElse("");
        return file + place + ": " + AT.matcher(text).replaceFirst("").strip();
    }

    /** Joins the lines from the given one to the next blank line, skipping leading blank lines. */
    private String paragraph(int from) {
        return lines.stream()
                .skip(from)
                .dropWhile(String::isBlank)
                .takeWhile(line -> !line.isBlank())
                .map(String::strip)
                .collect(Collectors.joining(" "));
    }
}
