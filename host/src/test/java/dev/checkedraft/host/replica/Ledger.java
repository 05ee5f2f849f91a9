package dev.checkedraft.host.replica;

import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.host.service.Rejection;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/**
 * A service whose commands show it when they are lost or applied twice, and use all of {@link Table}. A command is a unique
 * number, from which its reads and changes are drawn, and some text.
 */
class Ledger implements StateMachine {
    /** They resemble the host's own rows and entries, or sort differently in Java and in SQLite. */
    static final List<String> TEXTS = List.of(
            "",
            " ",
            "a",
            "a b",
            "ab",
            "b",
            "b\0",
            "!",
            "7",
            "ses 3",
            "cluster",
            "voters a",
            "@cluster 1",
            "é\n",
            "\uff21",
            "😀",
            "x".repeat(300));

    static long numberOf(String command) {
        return Long.parseLong(command.substring(0, command.indexOf(':')));
    }

    @Override
    public String apply(String command, Table table) {
        Random random = new Random(SplitMix64.mix(numberOf(command)));
        table.put("chain", Integer.toString(Objects.hash(table.get("chain"), command, table.index())));
        List<Object> seen = new ArrayList<>(List.of(table.get("chain")));
        String name = text(random);
        for (int steps = random.nextInt(7); steps > 0; steps--) {
            name = random.nextInt(3) == 0 ? name : text(random);
            switch (random.nextInt(grows(command) ? 8 : 4)) {
                case 0 -> seen.add(table.startingWith(name).toString());
                case 1 ->
                    seen.add(table.startingWith(random.nextBoolean() ? "" : text(random), name, random.nextInt(4))
                            .toString());
                case 2, 3 -> table.remove(name);
                default -> table.put(name, text(random));
            }
            seen.add(table.get(name));
        }
        String reply = random.nextInt(10) == 0 ? "" : text(random) + seen.hashCode();
        if (random.nextInt(5) == 0) {
            throw new Rejection(reply);
        }
        return reply;
    }

    private static String text(Random random) {
        return TEXTS.get(random.nextInt(TEXTS.size()));
    }

    @Override
    public String query(String prefix, Table table) {
        return table.index() + ":" + table.get("chain") + table.startingWith(prefix);
    }

    @Override
    public boolean grows(String command) {
        return numberOf(command) % 3 != 0;
    }
}
