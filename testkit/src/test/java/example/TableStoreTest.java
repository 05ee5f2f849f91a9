package example;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import dev.checkedraft.server.Save;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

class TableStoreTest {
    @Property(tries = 20, shrinking = ShrinkingMode.OFF)
    void loadsWhatWasSaved(@ForAll long seed) {
        TableStore store = new TableStore();
        List<byte[]> records = new ArrayList<>();
        for (Save save : SaveWorkload.generate(seed)) {
            store.write(save);
            records.add(save.encode());
            assertArrayEquals(Save.sum(records).encode(), store.reopen().encode(), () -> "after " + save);
        }
    }
}
