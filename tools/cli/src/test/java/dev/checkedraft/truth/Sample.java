package dev.checkedraft.truth;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.truth.LabServer.Description;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/**
 * One run in all forms in which it is judged: behind an adapter, as a trace, and as a log of messages. It is saved as JSON,
 * so that a later change to {@link LabRun} does not replace it.
 */
record Sample(Lab lab, Description description, String schedule, Grade failOn, List<Input> inputs) {
    enum Damage {
        NONE,
        END_CUT_OFF,
        BEGINNING_CUT_OFF,
        LINES_LOST,
        LINES_REPEATED
    }

    /** @param isSplit whether each server has a file of its own */
    record Input(Map<String, Object> header, List<Map<String, Object>> lines, Damage damage, boolean isSplit) {
        boolean hasEvents() {
            return header.get("format").equals("checked-raft-trace");
        }

        Input with(Map<String, Object> line) {
            return new Input(
                    header, Stream.concat(lines.stream(), Stream.of(line)).toList(), damage, isSplit);
        }

        /** Writes its files into a folder, and returns their names. */
        List<String> write(List<String> servers, Path folder) throws IOException {
            List<String> files = new ArrayList<>();
            for (String server : isSplit ? servers : List.of("")) {
                List<String> text = new ArrayList<>(List.of(JSON.writeValueAsString(header)));
                for (Map<String, Object> line : lines) {
                    if (server.isEmpty() || server.equals(line.getOrDefault("node", line.get("from")))) {
                        text.add(JSON.writeValueAsString(line));
                    }
                }
                files.add(Files.write(folder.resolve("t" + server), text).toString());
            }
            return files;
        }
    }

    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(Visibility.NONE))
            .build();

    static Sample of(Random random) {
        LabRun run = LabRun.of(random);
        Description description = run.changesVoters() ? Description.STATES : any(List.of(Description.values()), random);
        String complete = run.changesVoters() ? "" : any(List.of("run", "run", "tail", ""), random);
        List<Input> inputs = Stream.of(Recording.trace(run, random), Recording.messages(run, complete, random))
                .map(whole -> damaged(whole, random))
                .toList();
        return new Sample(
                run.lab(), description, run.schedule(), any(List.of(Grade.UNSAFE, Grade.LOSES_DATA), random), inputs);
    }

    static <T> T any(List<T> some, Random random) {
        return some.get(random.nextInt(some.size()));
    }

    private static Input damaged(Recording whole, Random random) {
        List<Map<String, Object>> lines = whole.lines();
        Damage damage = random.nextInt(3) == 0 ? Damage.NONE : any(List.of(Damage.values()), random);
        int from = random.nextInt(lines.size() + 1);
        int to = Math.min(lines.size(), from + any(List.of(1, 3, 10, 40), random));
        List<Map<String, Object>> left = switch (damage) {
            case NONE -> lines;
            case END_CUT_OFF -> lines.subList(0, to);
            case BEGINNING_CUT_OFF -> lines.subList(from / 2, lines.size());
            case LINES_LOST ->
                Stream.concat(lines.stream().limit(from), lines.stream().skip(to))
                        .toList();
            case LINES_REPEATED ->
                Stream.concat(lines.stream().limit(to), lines.stream().skip(from))
                        .toList();
        };
        return new Input(whole.header(), left, damage, random.nextInt(4) == 0);
    }

    static Sample read(Path file) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            return JSON.readValue(in, Sample.class);
        }
    }

    void write(Path file) throws IOException {
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            JSON.writeValue(out, this);
        }
    }
}
