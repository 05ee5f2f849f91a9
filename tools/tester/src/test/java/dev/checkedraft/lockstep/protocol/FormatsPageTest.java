package dev.checkedraft.lockstep.protocol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.scenario.Corruption;
import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Save;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks FORMATS.md against the code. Its tables must match {@link Formats} and decode the server's bytes correctly,
 * and the server must reject exactly the bytes that break one of its {@link Rule}s.
 */
class FormatsPageTest {
    private static final Path PAGE = Path.of("..", "impl", "core", "FORMATS.md");

    /** The valid packets, records, headers and rows of the vectors, as tokens, by their kind. */
    private static final Map<String, List<String>> SAMPLES = new TreeMap<>();

    @BeforeAll
    static void readSamples() throws IOException {
        Pattern written = Pattern.compile("(?<=[=,:])(01|4[1-4])([0-9a-f]{2}){8,}+(?=[ ,]|$)");
        Set<String> tokens = new TreeSet<>();
        for (Feature feature : Feature.values()) {
            for (String line : Files.readAllLines(Path.of("vectors", "server", feature.label() + ".txt"))) {
                String answer = line.substring(line.indexOf(" => ")).replaceAll(" commands=\\S+", "");
                written.matcher(answer).results().map(MatchResult::group).forEach(tokens::add);
            }
        }
        // No server writes format 65 any more.
        Files.readAllLines(Path.of("../impl/core/src/test/resources/server-formats-1.txt")).stream()
                .filter(line -> line.startsWith("record "))
                .forEach(line -> tokens.add(line.substring("record ".length())));
        for (String token : tokens) {
            Field whole = Formats.read(Tokens.bytes(token));
            assertEquals("", whole.tokenOf(Formats.CORRUPTION), token);
            SAMPLES.computeIfAbsent(whole.name(), first -> new ArrayList<>()).add(token);
        }
    }

    /** The rows of the table whose first column has this title, with so many cells of each. */
    private static List<List<String>> table(String title, int cells) throws IOException {
        return Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.startsWith("| " + title + " |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> Stream.of(line.replace("`", "").split("\\|", -1))
                        .skip(1)
                        .limit(cells)
                        .map(String::strip)
                        .toList())
                .toList();
    }

    private static List<List<String>> numbered(List<Formats.Layout> kinds) {
        return IntStream.range(0, kinds.size())
                .mapToObj(k -> List.of("" + k, kinds.get(k).name(), kinds.get(k).fields()))
                .toList();
    }

    private static Map<String, String> byFirstCell(String title) throws IOException {
        return table(title, 2).stream().collect(Collectors.toMap(row -> row.get(0), row -> row.get(1)));
    }

    @Test
    void tablesAreThoseOfTheReader() throws IOException {
        assertEquals(numbered(Formats.PACKET_KINDS), table("kind of packet", 3));
        assertEquals(numbered(Formats.ENTRY_KINDS), table("kind of entry", 3));
        assertEquals(Formats.GROUPS, byFirstCell("group"));
        assertEquals(Formats.LISTS, byFirstCell("list"));
        assertEquals(
                Formats.FORMATS,
                table("format", 3).stream()
                        .collect(Collectors.toMap(
                                row -> Long.valueOf(row.get(0)), row -> new Formats.Layout(row.get(1), row.get(2)))));
        assertEquals(
                Stream.of(Rule.values()).map(Rule::label).toList(),
                table("rule", 1).stream().map(row -> row.get(0)).toList());
    }

    @Test
    void samplesHaveEachKindAndFormat() {
        Set<String> names = Stream.concat(Formats.PACKET_KINDS.stream(), Formats.FORMATS.values().stream())
                .map(Formats.Layout::name)
                .filter(name -> !name.equals("packet"))
                .collect(Collectors.toSet());
        assertEquals(names, SAMPLES.keySet());
    }

    /** Two fields of one type could be swapped on the page, and the bytes would still be read. */
    @Test
    void fieldsHaveTheValuesOfTheServersObjects() throws ReflectiveOperationException {
        Set<String> unnamed = new TreeSet<>();
        for (String token : SAMPLES.values().stream().flatMap(List::stream).toList()) {
            byte[] bytes = Tokens.bytes(token);
            if (bytes[0] == 1 || bytes[0] == 65 || bytes[0] == 66) {
                Map<String, String> values = new TreeMap<>();
                addValues("", bytes[0] == 1 ? Packet.decode(bytes) : Save.decode(bytes), values);
                Formats.read(bytes).visit("", (path, field) -> {
                    String found =
                            path.contains("[") || field.token().isEmpty() ? field.token() : valueAt(path, values);
                    if (found == null) {
                        unnamed.add(path);
                    } else {
                        assertEquals(found, field.token(), path + " of " + token);
                    }
                });
            }
        }
        assertEquals(Set.of("kind"), unnamed);
    }

    /** The value with the shortest path that ends in this one; null if there is none. */
    private static String valueAt(String path, Map<String, String> values) {
        return values.keySet().stream()
                .filter(key -> key.endsWith("." + path))
                .min((one, other) -> one.length() - other.length())
                .map(values::get)
                .orElse(null);
    }

    private static void addValues(String path, Object value, Map<String, String> values)
            throws ReflectiveOperationException {
        if (value instanceof Boolean flag) {
            values.put(path, flag ? "1" : "0");
        } else if (value instanceof Integer checksum) {
            values.put(path, Integer.toUnsignedString(checksum));
        } else if (value instanceof Long || value instanceof String) {
            values.put(path, Tokens.ofName(value.toString()));
        } else if (value != null && value.getClass().getName().startsWith("dev.checkedraft.")) {
            if (value instanceof Save save) {
                values.put(".lastIndex", "" + save.lastIndex());
            }
            for (var field : value.getClass().getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    // The page keeps the name that lockstep's reports print.
                    String name = field.getName().equals("rejoinId") ? "start" : field.getName();
                    addValues(path + "." + name, field.get(value), values);
                }
            }
        }
    }

    @Test
    void serverRefusesExactlyWhatBreaksARule() {
        Set<Rule> brokenAlone = new HashSet<>();
        SAMPLES.forEach((kind, tokens) -> {
            for (int seed = 0; seed < (kind.startsWith("record") ? 3_000 : 500); seed++) {
                String sample = tokens.get(seed % tokens.size());
                byte[] bytes = Tokens.bytes(Corruption.corrupt(new SeededRandom(seed), sample));
                List<Rule> broken = Rule.brokenBy(bytes);
                String where = "seed " + seed + ", " + Tokens.hex(bytes) + ", " + Formats.read(bytes);
                assertEquals(broken.isEmpty(), isRead(Tokens.bytes(sample)[0], bytes), () -> broken + " at " + where);
                if (broken.size() == 1) {
                    brokenAlone.add(broken.get(0));
                }
            }
        });
        assertEquals(Set.of(Rule.values()), brokenAlone);
    }

    /** Also checks that what is read has no other encoding. */
    private static boolean isRead(int format, byte[] bytes) {
        try {
            byte[] again = switch (format) {
                case 1 -> Packet.decode(bytes).encode();
                case 67 -> header(bytes);
                // No bytes at all are the row of a no-op.
                case 68 ->
                    LogEntry.of(1, 1, false, bytes.length == 0 ? new byte[1] : bytes)
                            .bytes();
                default -> Save.decode(bytes).encode();
            };
            assertArrayEquals(bytes, again);
            return true;
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }

    /** A header is read only together with its rows, which may be too many to make up. */
    private static byte[] header(byte[] bytes) {
        try {
            return Save.of(bytes, List.of()).header();
        } catch (IllegalArgumentException e) {
            if (e.getMessage().startsWith("expected rows")) {
                return bytes;
            }
            throw e;
        }
    }

    @Test
    void exampleIsPreVoteOfItsCluster() throws IOException {
        String example = Files.readString(PAGE).split("```\n", -1)[1].replaceAll("\\s", "");
        var builder = RaftServer.builder("a", List.of("c", "b", "a"));
        RaftServer server = builder.open(builder.create(), 0);
        server.saved(server.takeOutput().save());
        server.campaign();
        assertEquals(example, Tokens.hex(server.takeOutput().packets().get(0).encode()));

        CRC32C cluster = new CRC32C();
        cluster.update(new byte[] {0, 0, 3, 1, 'a', 1, 'b', 1, 'c'});
        assertEquals(
                "" + cluster.getValue(), Formats.read(Tokens.bytes(example)).tokenOf("cluster"));
        assertTrue(Rule.brokenBy(Tokens.bytes(example)).isEmpty());
    }
}
