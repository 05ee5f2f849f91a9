package dev.checkedraft.spec.result;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The source text of a run's modules, in which TLC refers to locations by line and column. */
public final class SourceText {
    private static final Pattern PLACE = Pattern.compile(
            "[Ll]ine (\\d+), col(?:umn)? (\\d+) to line (\\d+), col(?:umn)? (\\d+) (?:of module|in) (\\w+)");
    /** The first line of an operator or function definition at the left margin. */
    private static final Pattern DEFINITION =
            Pattern.compile("^(?:LOCAL )?(\\w+)\\s*(?:\\([^)]*\\)|\\[[^\\]]*\\])?\\s*==.*");

    private final List<Path> directories;

    public SourceText(List<Path> directories) {
        this.directories = List.copyOf(directories);
    }

    /** A range in a module. Lines and columns start at 1, and both ends are inclusive. */
    public record Place(String module, int line, int column, int endLine, int endColumn) {

        /** The first range mentioned in a text, in the form "line 4, col 1 to line 4, col 9 of module Raft". */
        public static Optional<Place> in(String text) {
            return Match.find(PLACE, text)
                    .map(at -> new Place(at.text(5), at.integer(1), at.integer(2), at.integer(3), at.integer(4)));
        }

        private String textIn(List<String> lines) {
            if (line < 1 || endLine > lines.size() || line > endLine) {
                return "";
            }
            StringBuilder text = new StringBuilder();
            for (int number = line; number <= endLine; number++) {
                String whole = lines.get(number - 1);
                int from = number == line ? Math.min(column - 1, whole.length()) : 0;
                int to = number == endLine ? Math.min(endColumn, whole.length()) : whole.length();
                text.append(whole, from, Math.max(from, to)).append('\n');
            }
            return text.toString();
        }

        /** Like {@link SourceText#line}, for a module with these lines. */
        public String lineIn(List<String> lines) {
            return textIn(lines)
                    .replaceAll("\\\\\\*.*", "")
                    .replaceAll("\\s+", " ")
                    .strip();
        }

        /** The start of the range in the form that editors understand: "Raft.tla:4:1". */
        @Override
        public String toString() {
            return module + ".tla:" + line + ":" + column;
        }
    }

    /** The text of a range; empty if the module is unknown. */
    public String text(Place place) {
        return place.textIn(lines(place.module()));
    }

    /** The text of a range on one line, without the comments at the ends of its lines. */
    public String line(Place place) {
        return place.lineIn(lines(place.module()));
    }

    /** The name of the definition that contains a range. */
    public Optional<String> definitionAt(Place place) {
        List<String> lines = lines(place.module());
        for (int number = Math.min(place.line(), lines.size()); number >= 1; number--) {
            Matcher matcher = DEFINITION.matcher(lines.get(number - 1));
            if (matcher.matches()) {
                return Optional.ofNullable(matcher.group(1));
            }
        }
        return Optional.empty();
    }

    /** The text of a definition, up to the next definition or blank line; empty if there is none. */
    public String definition(String name) {
        for (Path module : modules()) {
            List<String> lines = read(module);
            for (int i = 0; i < lines.size(); i++) {
                Matcher matcher = DEFINITION.matcher(lines.get(i));
                if (matcher.matches() && name.equals(matcher.group(1))) {
                    int end = i + 1;
                    while (end < lines.size()
                            && !lines.get(end).isBlank()
                            && !DEFINITION.matcher(lines.get(end)).matches()) {
                        end++;
                    }
                    return String.join("\n", lines.subList(i, end));
                }
            }
        }
        return "";
    }

    private List<String> lines(String module) {
        for (Path directory : directories) {
            Path file = directory.resolve(module + ".tla");
            if (Files.isRegularFile(file)) {
                return read(file);
            }
        }
        return List.of();
    }

    private List<Path> modules() {
        return directories.stream()
                .flatMap(directory -> {
                    try (var files = Files.list(directory)) {
                        return files.filter(file -> file.toString().endsWith(".tla")).sorted().toList().stream();
                    } catch (IOException e) {
                        return java.util.stream.Stream.empty();
                    }
                })
                .toList();
    }

    /** The lines of a module. Its comments need not be in UTF-8. */
    public static List<String> lines(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }

    private static List<String> read(Path file) {
        try {
            return lines(file);
        } catch (IOException e) {
            return List.of();
        }
    }
}
