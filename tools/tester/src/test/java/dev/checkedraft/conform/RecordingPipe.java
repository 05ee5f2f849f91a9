package dev.checkedraft.conform;

import dev.checkedraft.port.*;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A connection to the Java core in this JVM, which records all inputs and answers. */
final class RecordingPipe implements Pipe {
    /** An input and its answer. */
    record Exchange(String input, String answer) {}

    private final PortLines port = new PortLines(JavaPort::new);
    final List<Exchange> transcript = new ArrayList<>();

    @Override
    public String ask(String input, Duration patience) {
        Map<Object, @Nullable Object> fields;
        try {
            fields = new LinkedHashMap<>((Map<?, ?>) PortJson.read(port.answer(input)));
        } catch (ProtocolException e) {
            throw new AssertionError(e);
        }
        // Within a JVM, answers need no numbers.
        fields.remove("numbered");
        String answer = PortJson.write(fields);
        fields.remove("with");
        transcript.add(new Exchange(input, PortJson.write(fields)));
        return answer;
    }

    @Override
    public void checkQuiet() {}

    @Override
    public @Nullable String end(Duration patience) {
        return null;
    }

    @Override
    public List<String> lastWords() {
        return List.of();
    }

    @Override
    public void kill() {}

    @Override
    public void close() {}
}
