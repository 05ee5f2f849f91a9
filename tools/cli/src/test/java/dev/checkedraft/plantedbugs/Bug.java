package dev.checkedraft.plantedbugs;

import dev.checkedraft.mutation.EditedClasses;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * A bug that can be planted in the Java core.
 *
 * @param id its name
 * @param what a one-line description
 * @param breaks the properties that it breaks, as abbreviated in planted-bugs.txt
 * @param edits the changes of the core's source that plant it
 */
record Bug(String id, String what, String breaks, List<Edit> edits) {
    /** Replaces a text that occurs exactly once in a source file of the core. */
    record Edit(String file, String find, String replace) {
        String apply(String text) {
            return EditedClasses.replaceOnce(file, text, find, replace);
        }
    }

    /** The catalogue of typical bugs. */
    static List<Bug> catalogue() throws IOException {
        return read("/bugs.json");
    }

    /** Bugs that the checks were not written for. */
    static List<Bug> invented() throws IOException {
        return read("/bugs-invented.json");
    }

    /** Bugs that show only in rare situations. */
    static List<Bug> situations() throws IOException {
        return read("/bugs-situations.json");
    }

    /** Correct variants of the core with other design choices. */
    static List<Bug> variants() throws IOException {
        return read("/variants.json");
    }

    /**
     * Bugs that show only with a late message, or with one that this core never sends but other correct implementations
     * may.
     */
    static List<Bug> late() throws IOException {
        return read("/bugs-late.json");
    }

    /** Bugs with membership changes that other implementations had. */
    static List<Bug> members() throws IOException {
        return read("/bugs-members.json");
    }

    /** Bugs in snapshots and optional features. */
    static List<Bug> options() throws IOException {
        return read("/bugs-options.json");
    }

    /** Whether it breaks a safety property. */
    boolean isUnsafe() {
        return !breaks.equals("LIVE only");
    }

    private static List<Bug> read(String resource) throws IOException {
        try (InputStream in = Bug.class.getResourceAsStream(resource);
                JsonParser parser = new JsonFactory().createParser(ObjectReadContext.empty(), in)) {
            List<Bug> bugs = new ArrayList<>();
            expect(parser, JsonToken.START_OBJECT);
            expect(parser, JsonToken.PROPERTY_NAME);
            expect(parser, JsonToken.START_ARRAY);
            while (parser.nextToken() == JsonToken.START_OBJECT) {
                bugs.add(bug(parser));
            }
            return bugs;
        }
    }

    private static Bug bug(JsonParser parser) throws IOException {
        String id = field(parser, "id");
        String what = field(parser, "what");
        String breaks = field(parser, "breaks");
        List<Edit> edits = new ArrayList<>();
        expect(parser, JsonToken.PROPERTY_NAME);
        expect(parser, JsonToken.START_ARRAY);
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            edits.add(new Edit(field(parser, "file"), field(parser, "find"), field(parser, "replace")));
            expect(parser, JsonToken.END_OBJECT);
        }
        expect(parser, JsonToken.END_OBJECT);
        return new Bug(id, what, breaks, edits);
    }

    private static String field(JsonParser parser, String name) throws IOException {
        expect(parser, JsonToken.PROPERTY_NAME);
        if (!parser.currentName().equals(name)) {
            throw new IOException(parser.currentLocation() + ": \"" + name + "\" expected here");
        }
        expect(parser, JsonToken.VALUE_STRING);
        return parser.getString();
    }

    private static void expect(JsonParser parser, JsonToken token) throws IOException {
        if (parser.nextToken() != token) {
            throw new IOException(parser.currentLocation() + ": expected " + token);
        }
    }
}
