package dev.checkedraft.cluster.server;

import dev.checkedraft.host.net.EventLoops;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;

/**
 * Runs clients that write or read without a pause, each on its own connection, and measures the duration of each
 * request.
 */
@SuppressWarnings("FutureReturnValueIgnored") // of sending: a connection that fails ends the run
final class Load implements AutoCloseable {
    private static final int KEYS = 1_000;

    private final EventLoopGroup io = EventLoops.named("test");
    private final List<Channel> connections = new ArrayList<>();

    /** The requests, by their number. */
    record Request(IntFunction<String> line, IntFunction<String> body) {
        /** A write to a node of {@code raft cluster}. */
        static final Request PUT =
                post("/kv", number -> "{\"op\":\"put\",\"key\":\"k" + number % KEYS + "\",\"value\":\"12345678\"}");

        /** A read from such a node, whose keys were written by {@link #PUT}. */
        static final Request GET = new Request(number -> "GET /kv/k" + number % KEYS, number -> "");

        static Request post(String path, IntFunction<String> body) {
            return new Request(number -> "POST " + path, body);
        }
    }

    private final Request request;

    /** Thrown if a node answers with an error. */
    static final class RefusedException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        RefusedException(String message) {
            super(message);
        }
    }

    /** Connects clients to a node, which must lead. */
    Load(Member leader, int window) throws InterruptedException {
        this(leader.host(), leader.httpPort(), window, Request.PUT);
    }

    /** Connects clients to a server that accepts these requests. */
    Load(String host, int port, int window, Request request) throws InterruptedException {
        this.request = request;
        Bootstrap bootstrap = new Bootstrap()
                .group(io)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        channel.pipeline().addLast(new HttpResponseDecoder(), new HttpObjectAggregator(1 << 16));
                    }
                });
        for (int k = 0; k < window; k++) {
            connections.add(bootstrap.connect(host, port).sync().channel());
        }
    }

    /** Sends requests for some time. Returns the duration of each, in nanoseconds. */
    List<Long> run(long nanos) {
        Run run = new Run(System.nanoTime() + nanos, connections.size());
        for (Channel connection : connections) {
            connection.eventLoop().execute(() -> connection.pipeline().addLast(new Client(run, request)));
        }
        try {
            run.done.join();
        } catch (CompletionException e) {
            throw new RefusedException(String.valueOf(e.getCause()));
        }
        for (Channel connection : connections) {
            connection.pipeline().removeLast();
        }
        return run.durations;
    }

    /** Used by the clients' only thread. */
    private static final class Run {
        final long end;
        final List<Long> durations = new ArrayList<>();
        final CompletableFuture<Void> done = new CompletableFuture<>();
        int sent = 0;
        int writing;

        Run(long end, int clients) {
            this.end = end;
            writing = clients;
        }
    }

    private static final class Client extends SimpleChannelInboundHandler<FullHttpResponse> {
        private final Run run;
        private final Request request;
        private long since;

        Client(Run run, Request request) {
            this.run = run;
            this.request = request;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            next(context);
        }

        private void next(ChannelHandlerContext context) {
            since = System.nanoTime();
            if (since > run.end) {
                run.writing--;
                if (run.writing == 0) {
                    run.done.complete(null);
                }
                return;
            }
            run.sent++;
            String body = request.body.apply(run.sent);
            String http = request.line.apply(run.sent) + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                    + body.length() + "\r\n\r\n" + body;
            ByteBuf bytes = Unpooled.copiedBuffer(http, StandardCharsets.US_ASCII);
            context.writeAndFlush(bytes, context.voidPromise());
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            if (response.status().code() != 200) {
                run.done.completeExceptionally(new IllegalStateException(
                        response.status() + " " + response.content().toString(StandardCharsets.UTF_8)));
                return;
            }
            run.durations.add(System.nanoTime() - since);
            next(context);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            run.done.completeExceptionally(new IllegalStateException("a connection was closed"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            run.done.completeExceptionally(cause);
        }
    }

    @Override
    public void close() {
        io.shutdownGracefully(0, 1, java.util.concurrent.TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
