package dev.checkedraft.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.drive.Conversation;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.testkit.Schedules;
import java.util.EnumSet;
import java.util.List;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** The tester passes values to a port in its own JVM. They must be what the protocol's text would have given. */
class InProcessTest {
    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT.withExtras(EnumSet.allOf(Extra.class));

    @Provide
    Arbitrary<Schedule> schedules() {
        return Schedules.forPort(JavaPort::new, OPTIONS);
    }

    @Property(tries = 4)
    void transcriptIsThatOfTheLineProtocol(@ForAll("schedules") Schedule schedule) {
        List<Conversation> conversations = Conformance.replay(JavaPort::new, OPTIONS, schedule)
                .mustConform()
                .conversations();
        assertTrue(conversations.size() >= schedule.setup().nodes());
        for (Conversation conversation : conversations) {
            PortLines port = new PortLines(JavaPort::new);
            assertEquals(conversation.inputs().stream().map(port::answer).toList(), conversation.answers());
        }
    }
}
