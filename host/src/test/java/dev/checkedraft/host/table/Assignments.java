package dev.checkedraft.host.table;

import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;

/** A service whose commands are {@code NAME=TEXT}, or {@code NAME=} to remove a row. The reply is the command's index. */
public final class Assignments implements StateMachine {
    @Override
    public String apply(String command, Table table) {
        String[] parts = command.split("=", 2);
        if (parts[1].isEmpty()) {
            table.remove(parts[0]);
        } else {
            table.put(parts[0], parts[1]);
        }
        return Long.toString(table.index());
    }

    @Override
    public String query(String name, Table table) {
        return String.valueOf(table.get(name));
    }

    @Override
    public boolean grows(String command) {
        return !command.endsWith("=");
    }
}
