package dev.checkedraft.spec.evaluation;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The patch of TLC's comparisons either applies or fails. */
class ConfigurationsTest {
    private static byte[] bytesOf(String type) throws IOException {
        String file = "/" + type.replace('.', '/') + ".class";
        try (InputStream in = Objects.requireNonNull(Configurations.class.getResourceAsStream(file))) {
            return in.readAllBytes();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "value.impl.StringValue",
                "value.impl.IntValue",
                "value.impl.SetEnumValue",
                "value.impl.IntervalValue",
                "module.Strings",
                "module.Naturals",
                "module.Integers"
            })
    void thePinnedVersionHasEveryMethod(String name) throws IOException {
        byte[] bytes = bytesOf("tlc2." + name);
        assertTrue(Configurations.patch("tlc2." + name, bytes).length > bytes.length);
    }

    @Test
    void aMissingMethodIsAnError() throws IOException {
        byte[] other = bytesOf("tlc2.module.Strings");
        String message = assertThrows(
                        IllegalStateException.class, () -> Configurations.patch("tlc2.value.impl.IntValue", other))
                .toString();
        assertTrue(message.contains("equals"), message);
    }
}
