package dev.checkedraft.report.picture;

import dev.checkedraft.text.JsonWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * An event as a row of the picture.
 *
 * @param line the event's line in the trace, starting at 1
 * @param lane the lane of its server, starting at 0
 * @param action what the server did
 * @param words a short description of the details
 * @param role the server's role after the event: Follower, Candidate or Leader
 * @param term the server's term after the event
 * @param marks the highlights
 */
record Row(long line, int lane, String action, String words, String role, long term, List<Mark> marks)
        implements JsonWriter.Convertible {
    /** The row as the page's script reads it. */
    @Override
    public Object asJson() {
        List<Object> row = new ArrayList<>(List.of(lane, action, words, role, term));
        marks.forEach(mark -> row.addAll(List.of(mark.kind().label(), mark.words())));
        return row;
    }

    boolean has(Mark.Kind kind) {
        return marks.stream().anyMatch(mark -> mark.kind() == kind);
    }

    /** The same row with one more highlight. */
    Row with(Mark mark) {
        List<Mark> more = new ArrayList<>(marks);
        more.add(0, mark);
        return new Row(line, lane, action, words, role, term, List.copyOf(more));
    }
}
