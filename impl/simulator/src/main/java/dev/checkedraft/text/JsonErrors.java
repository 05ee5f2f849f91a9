package dev.checkedraft.text;

import java.io.IOException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.io.ContentReference;

/** Converts Jackson's unchecked exceptions to the messages and exceptions that readers and writers of JSON report. */
public final class JsonErrors {
    /** What Jackson writes for the start of an unclosed object or array, although the parser knows the position. */
    private static final String UNKNOWN_START = "byte offset: #UNKNOWN";

    private JsonErrors() {}

    /** Describes a syntax error, without the error's own position. Says "field", as the protocols do, not "property". */
    public static String describe(JacksonException e) {
        String problem = String.valueOf(e.getOriginalMessage())
                .replace("property name", "field name")
                .replaceFirst("(?s)^Duplicate Object property \"(.*)\"", "Duplicate field '$1'");
        if (problem.contains(UNKNOWN_START) && e.processor() instanceof JsonParser parser) {
            TokenStreamLocation start = parser.streamReadContext().startLocation(ContentReference.unknown());
            return problem.replace(UNKNOWN_START, "line: " + start.getLineNr() + ", column: " + start.getColumnNr());
        }
        return problem;
    }

    /** Converts a generator's exception. If the stream has failed, the result is the stream's own exception. */
    public static IOException asIoException(JacksonException e) {
        return e instanceof JacksonIOException failed ? failed.getCause() : new IOException(e.getMessage(), e);
    }
}
