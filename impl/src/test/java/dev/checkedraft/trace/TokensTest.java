package dev.checkedraft.trace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the tokens that are read straight from a line with those of Jackson. */
class TokensTest {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Names NAMES =
            new Names(List.of("to", "a\"b", "\u00e9", "success", "votedFor", "prevLogTerm", "AppendEntriesResponse"));
    private static final String LINE = """
        {"to": "a\\"b", "success":true,"votedFor":null,"prevLogTerm":[0,10,2147483648,1.50,{},[false]],\
        "x":{"to":"AppendEntriesResponse","y":"\u00e9","z":"\\u00e9\\n\\\\\\/\ud834\udd1e\\ud834\\udd1e","":""}}""";
    private static final byte[] EDITS = "{}[],:\"\\ \t\r\0001.e-utfn\u00e9".getBytes(UTF_8);

    /** The tokens of one object, with what a parser may ask about each; null if reading them fails. */
    private static @Nullable List<Object> read(Tokens in) {
        List<Object> tokens = new ArrayList<>();
        try {
            Deque<JsonToken> open = new ArrayDeque<>();
            do {
                boolean isAtKey = open.peek() == JsonToken.START_OBJECT && in.current != JsonToken.FIELD_NAME;
                int key = isAtKey ? in.toValueOf(NAMES, tokens.size() % NAMES.all.size()) : -1;
                tokens.addAll(key < 0 ? List.of() : List.of(JsonToken.FIELD_NAME, key));
                JsonToken token = key < 0 ? in.next() : in.current;
                tokens.add(token);
                if (token == null || (open.isEmpty() && token != JsonToken.START_OBJECT)) {
                    return null;
                } else if (token.isStructStart()) {
                    open.push(token);
                } else if (token.isStructEnd()) {
                    open.pop();
                } else if (token == JsonToken.VALUE_STRING || token == JsonToken.FIELD_NAME) {
                    int position = in.indexIn(NAMES);
                    tokens.add(position < 0 ? in.text() : position);
                } else {
                    tokens.add(token == JsonToken.VALUE_NUMBER_INT ? Math.min(in.integer(), 1L << 31) : in.text());
                }
            } while (!open.isEmpty());
            return tokens;
        } catch (IOException e) {
            return null;
        }
    }

    private static @Nullable List<Object> readStraight(byte[] line) {
        return read(new Tokens(Arrays.copyOf(line, line.length + Long.BYTES), 0, line.length));
    }

    @Test
    void whateverIsReadWithoutJacksonIsReadAlike() throws IOException {
        assertNotNull(readStraight(LINE.getBytes(UTF_8)));
        Random random = new Random(1);
        int valid = 0;
        for (int k = 0; k < 30_000; k++) {
            byte[] line = LINE.getBytes(UTF_8);
            for (int edits = random.nextInt(3); edits >= 0; edits--) {
                int at = 4 + random.nextInt(line.length - 4);
                if (random.nextInt(3) == 0) {
                    System.arraycopy(line, at + 1, line, at, line.length - at - 1);
                    line = Arrays.copyOf(line, line.length - 1);
                } else {
                    line[at] = EDITS[random.nextInt(EDITS.length)];
                }
            }
            List<Object> straight = readStraight(line);
            if (straight != null) {
                valid++;
                assertEquals(read(new Tokens(JSON.createParser(line))), straight, new String(line, UTF_8));
            }
        }
        assertTrue(valid > 1000, valid + " lines were valid");
    }
}
