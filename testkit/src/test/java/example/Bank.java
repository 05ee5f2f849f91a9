package example;

import dev.checkedraft.host.service.Rejection;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import java.util.Objects;

/** Accounts that start with 100. A command is {@code FROM TO AMOUNT}, and a question names an account. */
final class Bank implements StateMachine {
    @Override
    public String apply(String command, Table table) {
        if (!command.matches("\\w+ \\w+ \\d{1,9}")) {
            throw new Rejection("expected FROM TO AMOUNT");
        }
        String[] words = command.split(" ", 3);
        long amount = Long.parseLong(words[2]);
        if (balance(words[0], table) < amount) {
            throw new Rejection("insufficient funds");
        }
        table.put(words[0], Long.toString(balance(words[0], table) - amount));
        table.put(words[1], Long.toString(balance(words[1], table) + amount));
        return "receipt " + table.index();
    }

    @Override
    public String query(String account, Table table) {
        return Long.toString(balance(account, table));
    }

    private static long balance(String account, Table table) {
        return Long.parseLong(Objects.requireNonNullElse(table.get(account), "100"));
    }
}
