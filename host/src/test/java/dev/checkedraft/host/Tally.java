package dev.checkedraft.host;

import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import java.util.Objects;

/** A service that counts its commands, and keeps the last one. A test adds what else a command does. */
class Tally implements StateMachine {
    @Override
    public final String apply(String command, Table table) {
        table.put("count", Long.toString(Long.parseLong(query("count", table)) + 1));
        also(command, table);
        return query("count", table);
    }

    void also(String command, Table table) {}

    @Override
    public String query(String question, Table table) {
        return Objects.requireNonNullElse(table.get(question), "0");
    }
}
