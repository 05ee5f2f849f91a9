package dev.checkedraft.port;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortJsonTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        {"a":1,}      | was expecting double-quote to start field name
        {"a":1,"a":2} | Duplicate field 'a'
        {"a":[1       | line: 1, column: 6])
        """)
    void describesSyntaxError(String line, String ending) {
        for (Executable read : List.<Executable>of(
                () -> PortJson.read(line), () -> PortJson.read(line.getBytes(StandardCharsets.UTF_8)))) {
            String message =
                    String.valueOf(assertThrows(ProtocolException.class, read).getMessage());
            assertTrue(message.startsWith("not JSON at column ") && message.endsWith(ending), message);
        }
    }
}
