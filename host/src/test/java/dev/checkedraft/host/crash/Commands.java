package dev.checkedraft.host.crash;

import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A service whose rows show a lost, repeated or reordered command, and its model. A command is a number, perhaps with
 * padding, and clients send them in order. Each changes a few of the rows, which fill several pages.
 */
public final class Commands implements StateMachine {
    private static final int KEYS = 40;
    private static final int KEYS_PER_COMMAND = 4;

    @Override
    public String apply(String command, Table table) {
        changes(Integer.parseInt(command.strip()), table::get).forEach((name, text) -> {
            if (text.isEmpty()) {
                table.remove(name);
            } else {
                table.put(name, text);
            }
        });
        return "";
    }

    /** The new text of each changed row; empty for a deleted one. */
    private static Map<String, String> changes(int number, Function<String, String> rows) {
        Map<String, String> changes = new TreeMap<>();
        for (int k = 0; k < KEYS_PER_COMMAND; k++) {
            String name = "k" + (100 + (number * KEYS_PER_COMMAND + k) % KEYS);
            boolean deletes = number % 7 == 6 && k == 0;
            changes.put(name, deletes ? "" : hash(rows.apply(name), number).repeat(60));
        }
        changes.put("chain", hash(rows.apply("chain"), number));
        changes.put("count", Integer.toString(number + 1));
        return changes;
    }

    private static String hash(String before, int number) {
        return Integer.toHexString(Objects.hash(before, number) | 1 << 31);
    }

    /** The number of commands in the table; -1 if its rows are not those after that many. */
    @Override
    public String query(String question, Table table) {
        return Integer.toString(countIn(table.startingWith("")));
    }

    /** The same for any rows. The expected ones are computed without any code of the host. */
    public static int countIn(Map<String, String> rows) {
        int count = Integer.parseInt(rows.getOrDefault("count", "0"));
        Map<String, String> expected = new HashMap<>();
        for (int number = 0; number < count; number++) {
            expected.putAll(changes(number, expected::get));
            expected.values().removeIf(String::isEmpty);
        }
        return expected.equals(rows) ? count : -1;
    }
}
