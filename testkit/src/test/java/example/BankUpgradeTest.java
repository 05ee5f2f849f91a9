package example;

import dev.checkedraft.host.SimulatedHost;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class BankUpgradeTest {
    @Property(tries = 100, shrinking = ShrinkingMode.FULL)
    void versionsAgreeOnOldCommands(@ForAll @Size(max = 8) List<@IntRange(min = -1, max = 120) Integer> amounts) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        SimulatedHost host = new SimulatedHost(() -> isFirst.getAndSet(false) ? new Bank() : new BankV2(), List.of());
        Teller teller = new Teller(() -> host);
        for (int amount : amounts) {
            teller.transfer("ann", "bob", amount); // fails the test if the versions' replies or rows differ
            teller.balance("bob");
        }
    }
}
