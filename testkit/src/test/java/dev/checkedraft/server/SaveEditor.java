package dev.checkedraft.server;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import java.util.List;
import java.util.function.UnaryOperator;

/** Re-encodes the commands of a Save, for stores that hold only text. */
public final class SaveEditor {
    private SaveEditor() {}

    public static Save withCommands(Save save, UnaryOperator<byte[]> encoding) {
        List<Entry> entries = save.entries().stream()
                .map(row -> row.isCommand()
                        ? new Entry(row.term(), Command.valueOf(encoding.apply(row.bytes())))
                        : row.entry)
                .toList();
        return save.with(save.base(), new LogChange(save.from(), entries));
    }
}
