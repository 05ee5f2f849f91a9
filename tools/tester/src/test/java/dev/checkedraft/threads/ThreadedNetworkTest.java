package dev.checkedraft.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ThreadedNetworkTest {
    private final BlockingQueue<String> happened = new LinkedBlockingQueue<>();

    private void send(ThreadedNetwork network, String from, String to, String what) {
        network.send(from, to, false, () -> happened.add(what), lost -> happened.add(what + " is lost"));
    }

    private String next() throws InterruptedException {
        return happened.take();
    }

    @Test
    void linkKeepsOrder() throws InterruptedException {
        try (ThreadedNetwork network = new ThreadedNetwork(1, 0, 0)) {
            List<String> sent = IntStream.range(0, 30).mapToObj(k -> "m" + k).toList();
            network.stall("n1", "n2", 20);
            sent.forEach(each -> send(network, "n1", "n2", each));
            for (String each : sent) {
                assertEquals(each, next());
            }
        }
    }

    @Test
    void linkCanBeCutInOneDirection() throws InterruptedException {
        try (ThreadedNetwork network = new ThreadedNetwork(1, 0, 0)) {
            network.cut("n1", "n2");
            send(network, "n1", "n2", "there");
            assertEquals("there is lost", next());
            send(network, "n2", "n1", "back");
            assertEquals("back", next());
            network.heal();
            send(network, "n1", "n2", "there");
            assertEquals("there", next());
        }
    }
}
