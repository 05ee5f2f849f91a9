package dev.checkedraft.host.net;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.channels.spi.SelectorProvider;

/** Creates single-threaded event loops, with the API that Netty 4.1 and 4.2 share. */
public final class EventLoops {
    private EventLoops() {}

    public static EventLoopGroup named(String thread) {
        return named(thread, SelectorProvider.provider());
    }

    @SuppressWarnings("deprecation") // javac: Netty 4.1 lacks the replacement
    static EventLoopGroup named(String thread, SelectorProvider selectors) {
        return new NioEventLoopGroup(1, new DefaultThreadFactory(thread), selectors);
    }

    /** Waits for the loop to end. The group's own future would need Netty's JVM-wide executor, which may be blocked. */
    public static void awaitEnd(EventLoopGroup loop) {
        loop.next().terminationFuture().awaitUninterruptibly();
    }
}
