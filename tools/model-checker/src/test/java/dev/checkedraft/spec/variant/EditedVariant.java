package dev.checkedraft.spec.variant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Builds variants of Raft.tla and RaftProperties.tla from the named edits in the resource edits.txt. */
final class EditedVariant {
    private static final Pattern REPLACEMENT = Pattern.compile("(?m)((?:^- .*\n)+)((?:^\\+ .*\n)+)");

    private EditedVariant() {}

    /** A copy of the spec with some edits, whose names are separated by spaces. */
    static SpecFiles with(String names) throws IOException {
        SpecFiles spec = SpecCopy.ORIGINAL.copy();
        Path raft = spec.root().resolve("Raft.tla");
        for (String name : names.split(" ", -1)) {
            for (MatchResult replacement :
                    REPLACEMENT.matcher(section(name)).results().toList()) {
                String old = withoutMarks(replacement.group(1));
                Path file = Files.readString(raft).contains(old) ? raft : raft.resolveSibling("RaftProperties.tla");
                String text = Files.readString(file);
                assertEquals(2, text.split(Pattern.quote(old), -1).length, name + " needs exactly one " + old);
                Files.writeString(file, text.replace(old, withoutMarks(replacement.group(2))));
            }
        }
        return spec;
    }

    private static String section(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(EditedVariant.class.getResourceAsStream("edits.txt"))) {
            String all = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            int start = all.indexOf("\n[" + name + "]\n");
            assertTrue(start >= 0, "edits.txt lacks " + name);
            int end = all.indexOf("\n[", start + 1);
            return all.substring(start, end < 0 ? all.length() : end + 1);
        }
    }

    private static String withoutMarks(String lines) {
        return lines.replaceAll("(?m)^[-+] ", "").stripTrailing();
    }
}
