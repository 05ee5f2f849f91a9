package dev.checkedraft.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.replica.Metrics;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.PrematureChannelClosureException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionGuardTest {
    /** A broken connection is not logged. Any other exception is an internal error, which must be. */
    @Test
    void logsInternalErrorOnceAndCountsIt() {
        List<String> log = new ArrayList<>();
        Metrics metrics = new Metrics();
        ConnectionGuard guard = new ConnectionGuard(1, 1, () -> 0, metrics, log::add);
        EmbeddedChannel channel = new EmbeddedChannel();
        guard.failed(channel, new IOException("Connection reset by peer"));
        // As when a request takes too long, and the guard closes its connection.
        guard.failed(channel, new PrematureChannelClosureException("Channel closed while still aggregating message"));
        assertEquals(List.of(), log);
        guard.failed(channel, new IllegalStateException("unforeseen"));
        guard.failed(channel, new DecoderException(new IllegalStateException("again")));
        assertEquals(2, metrics.refusals("fault"));
        assertEquals(1, log.size());
        assertTrue(log.get(0).contains("java.lang.IllegalStateException: unforeseen"), log::toString);
        guard.failed(channel, new DecoderException(new IllegalStateException("maxPipelineDepth exceeded: 128")));
        assertEquals(1, metrics.refusals("requests"));
        assertTrue(log.get(1).contains("expected fewer requests before the first is answered"), log::toString);
    }
}
