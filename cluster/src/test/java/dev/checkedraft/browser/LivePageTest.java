package dev.checkedraft.browser;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.FreePorts;
import dev.checkedraft.cluster.KvClient;
import dev.checkedraft.cluster.server.Member;
import dev.checkedraft.cluster.server.Node;
import dev.checkedraft.cluster.server.TestNodes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the page that each node serves, which shows the cluster live. */
@Tag("browser") // a browser
class LivePageTest {
    private static final int MAX_CHECKS = 600;

    @TempDir
    Path directory;

    private List<Member> members = List.of();
    private final List<Node> nodes = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        members = FreePorts.members(3);
        for (Member member : members) {
            nodes.add(TestNodes.start(
                    TestNodes.options(
                            member.id(), "c", members, List.of("n1", "n2", "n3"), directory.resolve(member.id()), null),
                    line -> {}));
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (Node node : nodes) {
            node.close();
        }
    }

    private static void await(BooleanSupplier holds, String what) throws InterruptedException {
        for (int k = 0; !holds.getAsBoolean() && k < MAX_CHECKS; k++) {
            Thread.sleep(50);
        }
        assertTrue(holds.getAsBoolean(), what);
    }

    /** Reads the text in one step, because the page is redrawn twice a second. */
    private static String textOf(Browser browser, String selector) {
        return String.valueOf(browser.run("return document.querySelector(arguments[0])?.textContent ?? ''", selector));
    }

    @Test
    void showsRolesLogsMessagesAndFailedNodes() throws IOException, InterruptedException {
        KvClient client =
                new KvClient(KvClient.http(), members.stream().map(Member::url).toList(), Duration.ofSeconds(60));
        for (String animal : List.of("cat", "dog", "owl")) {
            client.put(animal, "1");
        }
        Browser browser = Browser.open(URI.create(members.get(0).url() + "/"));
        await(
                () -> textOf(browser, "#logs tr:nth-child(4) td.committed:last-child")
                        .endsWith("owl=1"),
                "the last node knows that the last write is committed");
        await(
                () -> browser.count("#circles .Leader") == 1 && browser.count("#circles .Follower") == 2,
                "a leader and two followers");
        await(() -> browser.count("#dots circle") > 0, "messages on their way");
        String shots = System.getProperty("raft.screenshots");
        if (shots != null) {
            browser.size(1100, 690);
            browser.screenshot(Path.of(shots, "live.png"));
        }
        browser.assertNoProblems();
        browser.dark(true);
        browser.assertNoProblems();

        assertEquals(200, client.changeVoters(List.of(), List.of("n2")).status());
        await(() -> textOf(browser, "#logs").contains("voters n1 n3"), "an entry that changes the voters");
        await(() -> textOf(browser, "#nodes").contains("Follower, no vote"), "a node without a vote");
        assertEquals(200, client.changeVoters(List.of("n2"), List.of()).status());

        nodes.remove(2).close();
        await(() -> textOf(browser, "#nodes").contains("does not answer"), "the third node is gone");
        assertTrue(textOf(browser, "#news").contains("n3 does not answer"), () -> textOf(browser, "#news"));
    }
}
