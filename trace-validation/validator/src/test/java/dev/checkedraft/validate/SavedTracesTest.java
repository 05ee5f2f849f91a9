package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks that traces of earlier versions stay readable to their last event, in every text form in which programs may
 * save them. Version 1 was written by commit 302e4ba, version 2 by the etcd adapter of commit 0b272af.
 */
class SavedTracesTest {
    private static final JsonMapper SORTED = JsonMapper.builder()
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .build();

    @ParameterizedTest
    @CsvSource({"version-1, 126", "version-2, 33"})
    void acceptsSavedTraceInEachForm(String name, int events) throws IOException {
        for (Map.Entry<String, byte[]> form : forms(text(name)).entrySet()) {
            try (TraceReader reader =
                    TraceReader.open(new ByteArrayInputStream(form.getValue()), form.getKey(), TraceLimits.DEFAULT)) {
                Verdict verdict = TraceValidator.validate(reader, ValidatorOptions.DEFAULT.anyRaft());
                assertInstanceOf(Verdict.Accepted.class, verdict, form.getKey());
                assertEquals(events, verdict.evidence().events(), form.getKey());
            }
        }
    }

    private static String text(String name) throws IOException {
        try (InputStream in = SavedTracesTest.class.getResourceAsStream("/saved/" + name + ".ndjson")) {
            assertTrue(in != null, name);
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static Map<String, byte[]> forms(String text) throws IOException {
        Map<String, byte[]> forms = new LinkedHashMap<>();
        forms.put("as it was written", text.getBytes(StandardCharsets.UTF_8));
        forms.put("Notepad", ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_8));
        forms.put("PowerShell", ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE));
        forms.put("typed", ("\n  " + text.strip().replace("\n", "\n\n\t")).getBytes(StandardCharsets.UTF_8));
        StringBuilder sorted = new StringBuilder();
        for (String line : text.lines().toList()) {
            sorted.append(SORTED.writeValueAsString(SORTED.readValue(line, TreeMap.class)))
                    .append('\n');
        }
        forms.put("jq -S", sorted.toString().getBytes(StandardCharsets.UTF_8));
        forms.put("serde", withNulls(text).getBytes(StandardCharsets.UTF_8));
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        for (String part : List.of(text.substring(0, text.length() / 2), text.substring(text.length() / 2))) {
            try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
                out.write(part.getBytes(StandardCharsets.UTF_8));
            }
        }
        forms.put("gzip, rotated", packed.toByteArray());
        return forms;
    }

    /** Adds a null value for each missing key of an event. */
    private static String withNulls(String text) {
        return text.lines()
                .map(line -> {
                    StringBuilder all = new StringBuilder(line.substring(0, line.length() - 1));
                    for (String key : List.of("msg", "sent", "value", "state")) {
                        if (line.startsWith("{\"event\"") && !line.contains("\"" + key + "\":")) {
                            all.append(",\"").append(key).append("\":null");
                        }
                    }
                    return all.append('}').toString();
                })
                .collect(Collectors.joining("\n"));
    }
}
