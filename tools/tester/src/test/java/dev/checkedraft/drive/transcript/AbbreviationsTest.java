package dev.checkedraft.drive.transcript;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class AbbreviationsTest {
    @Test
    void keepsInvalidJson() {
        String line = "{\"message\":\"" + "x".repeat(50) + "\",";
        assertEquals(line, new Abbreviations().abbreviate(line));
    }
}
