package dev.checkedraft.host.replica;

import dev.checkedraft.host.service.Rejection;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import java.util.Objects;

/** A service that appends each command to one row, and replies with that row. It rejects "no" after it has appended it. */
class Appender implements StateMachine {
    @Override
    public String apply(String command, Table table) {
        table.put("all", query("", table) + command);
        if (command.equals("no")) {
            throw new Rejection("never");
        }
        return query("", table);
    }

    @Override
    public String query(String question, Table table) {
        return Objects.requireNonNullElse(table.get("all"), "");
    }
}
