package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.PortException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

/** Checks lines of protocol version 3 against their JSON schema. */
final class ExistingSchema {
    private static final Schema SCHEMA;

    static {
        try {
            SCHEMA = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                    .getSchema(Files.readString(PortingKit.MODULE.resolve("existing.schema.json")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ExistingSchema() {}

    static boolean isValid(String line) {
        return SCHEMA.validate(line, InputFormat.JSON).isEmpty();
    }

    /** Wraps a connection, and fails at a line that the schema does not allow. */
    static Pipe checked(Pipe pipe) {
        return new ChangedPipe(pipe, answer -> answer) {
            @Override
            public String ask(String input, Duration patience) throws PortException, InterruptedException {
                assertValid(input);
                String answer = super.ask(input, patience);
                assertValid(answer);
                return answer;
            }
        };
    }

    private static void assertValid(String line) {
        assertEquals(List.of(), SCHEMA.validate(line, InputFormat.JSON), line);
    }
}
