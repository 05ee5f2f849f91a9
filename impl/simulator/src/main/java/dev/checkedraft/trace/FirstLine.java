package dev.checkedraft.trace;

import java.io.IOException;

/** The kind of a file's first line, which tells whether the file starts a trace or continues a rotated one. */
public enum FirstLine {
    /** The header of a trace or of a log of messages. */
    HEADER,
    /** An event or a logged message, which may be malformed or incomplete. */
    EVENT,
    /** Anything else, or nothing. */
    UNKNOWN;

    /** Reads the first line of a source. */
    public static FirstLine of(TraceSource source) {
        try (TraceInput input = TraceInput.open(source)) {
            return input.hasHeader() ? HEADER : input.startsWithEvent() ? EVENT : UNKNOWN;
        } catch (IOException e) {
            return UNKNOWN; // whoever reads the file as a part or as a trace reports the error
        }
    }
}
