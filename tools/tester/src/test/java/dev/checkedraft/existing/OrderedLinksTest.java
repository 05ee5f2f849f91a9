package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Message;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Checks the simulated network with a server that fails if a link breaks its promises. */
class OrderedLinksTest {
    private static final AtomicLong SENT = new AtomicLong();

    private record Numbered(long number, Message message) {}

    private static final class StrictServer extends SlowServer {
        private final boolean needsOrder;
        private long started = 0;
        private final Map<String, Long> last = new HashMap<>();

        StrictServer(boolean needsOrder) {
            super(0, true);
            this.needsOrder = needsOrder;
        }

        @Override
        public boolean needsOrderedLinks() {
            return needsOrder;
        }

        @Override
        public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
            super.start(config, with, disk, effects);
            started = SENT.get();
        }

        @Override
        Object pack(Message message) {
            return new Numbered(SENT.incrementAndGet(), message);
        }

        @Override
        Message unpack(Object packet) {
            Numbered numbered = (Numbered) packet;
            Message message = numbered.message();
            assertTrue(numbered.number() > started, "a message arrived after a restart");
            Long before = last.put(message.from(), numbered.number());
            assertTrue(before == null || numbered.number() > before, "a message arrived late or twice");
            return message;
        }
    }

    private static ConformReport run(boolean needsOrder) {
        ConformOptions options = ConformOptions.DEFAULT.withRuns(60, 200);
        return Conformance.drive(
                () -> new StrictServer(needsOrder), options.withPatience(options.patience(), Duration.ofSeconds(1)));
    }

    @Test
    void keepsPromisesOfLinks() {
        run(true).mustConform();
    }

    /** Without the promise, messages arrive late and twice. */
    @Test
    void reordersMessagesByDefault() {
        ConformReport report = run(false);
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict());
        assertTrue(report.text().contains("a message arrived"), report.text());
    }
}
