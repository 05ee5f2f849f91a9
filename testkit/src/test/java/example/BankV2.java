package example;

import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;

/** The next version of the {@link Bank}. It also accepts several transfers in one command, separated by commas. */
final class BankV2 implements StateMachine {
    private final Bank bank = new Bank();

    @Override
    public String apply(String command, Table table) {
        for (String transfer : command.split(",", -1)) {
            bank.apply(transfer, table); // a rejection undoes the earlier transfers too
        }
        return "receipt " + table.index();
    }

    @Override
    public String query(String account, Table table) {
        return bank.query(account, table);
    }
}
