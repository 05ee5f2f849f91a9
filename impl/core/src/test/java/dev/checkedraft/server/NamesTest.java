package dev.checkedraft.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Voters;
import java.nio.charset.StandardCharsets;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.StringLength;

class NamesTest {
    @Property
    void acceptsExactlyWhatUtf8CanEncode(
            @ForAll @StringLength(min = 1, max = 3) @Chars({'a', 0xD7FF, 0xD800, 0xDBFF, 0xDC00, 0xDFFF, 0xE000})
                    String name) {
        if (StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
            assertEquals(name, Names.checked(name));
        } else {
            assertThrows(IllegalArgumentException.class, () -> Names.checked(name));
        }
    }

    @Example
    void voterThatWouldNotDecodeIsNotEncoded() {
        for (String name : List.of("", "\uD800")) {
            Entry entry = Entry.of(1, Voters.of(List.of("a", name)));
            Save empty = RaftServer.builder("a", List.of("a")).create();
            Save save = empty.with(empty.base(), new LogChange(1, List.of(entry)));
            assertThrows(IllegalArgumentException.class, save::encode);
            assertThrows(IllegalArgumentException.class, save.entries().get(0)::bytes);
        }
    }
}
