package dev.checkedraft.embedded;

import dev.checkedraft.mutation.EditedClasses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An injected bug from {@code server-bugs.txt}.
 *
 * @param test a class and its method without parameters; empty for the random runs
 */
public record ServerBug(String name, List<Edit> edits, String test) {
    public record Edit(String file, String find, String replacement) {}

    /** Reads all bugs, given the path of {@code impl/core}. */
    public static List<ServerBug> all(Path module) throws IOException {
        return read(module.resolve("src/test/resources/server-bugs.txt"));
    }

    /** Reads the bugs of any file in that format. */
    public static List<ServerBug> read(Path file) throws IOException {
        String text = Files.readString(file);
        return Arrays.stream(text.split("\n\n", -1))
                .skip(1)
                .map(block ->
                        block.lines().map(line -> line.replace("\\n", "\n")).toList())
                .map(ServerBug::of)
                .toList();
    }

    private static ServerBug of(List<String> lines) {
        List<Edit> edits = new ArrayList<>();
        int next = 1;
        for (; next + 2 < lines.size(); next += 3) {
            edits.add(new Edit(lines.get(next), lines.get(next + 1), lines.get(next + 2)));
        }
        return new ServerBug(lines.get(0), edits, next < lines.size() ? lines.get(next) : "");
    }

    /** The edited source files by relative path, given the path of {@code impl/core}. */
    public Map<String, String> sources(Path module) throws IOException {
        Map<String, String> sources = new TreeMap<>();
        for (Edit edit : edits) {
            Path original = module.resolve("src/main/java/dev/checkedraft").resolve(edit.file());
            String file = edit.file();
            String source = sources.getOrDefault(file, Files.readString(original));
            sources.put(file, EditedClasses.replaceOnce(file, source, edit.find(), edit.replacement()));
        }
        return sources;
    }

    @Override
    public String toString() {
        return name;
    }
}
