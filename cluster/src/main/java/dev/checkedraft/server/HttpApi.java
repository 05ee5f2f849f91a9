package dev.checkedraft.server;

import dev.checkedraft.kv.Command;
import dev.checkedraft.kv.CommandResult;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.replica.Input;
import dev.checkedraft.replica.Metrics;
import dev.checkedraft.replica.Status;
import dev.checkedraft.text.JsonWriter;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.ssl.SslHandler;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A node's HTTP API for clients: keys under {@code /kv}, {@code /status}, {@code /metrics}, requests of operators, and
 * a page that shows the cluster. Requests are limited in size and time. Those of a connection are answered one after
 * another.
 */
@SuppressWarnings("FutureReturnValueIgnored") // of closing and sending: a connection that fails is closed
final class HttpApi {
    private static final int MAX_LINE = 4096;
    private static final int MAX_HEADERS = 8192;
    private static final int MAX_BODY = 16 << 10;
    private static final int TOO_LONG = 413;

    private final Node.Options options;
    private final Supplier<Status> status;
    private final Metrics metrics;
    private final ConnectionGuard guard;

    private final Consumer<Input> inputs;
    private final byte[] page;

    private final AllowedOrigins allowedOrigins;

    HttpApi(
            Node.Options options,
            Supplier<Status> status,
            ConnectionGuard guard,
            Metrics metrics,
            Consumer<Input> inputs) {
        this.options = options;
        this.status = status;
        this.guard = guard;
        this.metrics = metrics;
        allowedOrigins = new AllowedOrigins(options);
        this.inputs = inputs;
        page = resource("page.html");
    }

    private static byte[] line(String json) {
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] resource(String name) {
        try (InputStream in = HttpApi.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException("the jar lacks " + name);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts to listen for clients. */
    ChannelFuture listen(EventLoopGroup io) {
        guard.watch(io);
        return new ServerBootstrap()
                .group(io)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        Tls tls = options.tls();
                        if (tls != null) {
                            channel.pipeline().addLast(tls.acceptOptional());
                        }
                        channel.pipeline()
                                .addLast(new HttpServerCodec(MAX_LINE, MAX_HEADERS, 8192))
                                .addLast(new BodyAggregator())
                                .addLast(new FlowControlHandler())
                                .addLast(new Handler());
                    }
                })
                .bind(options.self().host(), options.self().httpPort());
    }

    /** Assembles requests, and answers those that are too long in the same form as other errors. */
    private final class BodyAggregator extends HttpObjectAggregator {
        BodyAggregator() {
            super(MAX_BODY, true);
        }

        private FullHttpResponse tooLong(HttpMessage request) {
            metrics.answered(TOO_LONG);
            byte[] problem = problem("expected a body of at most " + MAX_BODY + " bytes");
            FullHttpResponse response = response(TOO_LONG, "application/json", problem);
            HttpUtil.setKeepAlive(response, HttpUtil.isKeepAlive(request));
            return response;
        }

        @Override
        protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage request) {
            context.writeAndFlush(tooLong(request)).addListener((ChannelFutureListener) written -> {
                if (!written.isSuccess() || !HttpUtil.isKeepAlive(request)) {
                    written.channel().close();
                }
            });
        }

        /** Answers a client that asks before it sends the body. */
        @Override
        protected Object newContinueResponse(HttpMessage request, int most, ChannelPipeline pipeline) {
            Object response = super.newContinueResponse(request, most, pipeline);
            boolean isTooLong = response instanceof FullHttpResponse refusal
                    && refusal.status().code() == TOO_LONG;
            return isTooLong ? tooLong(request) : response;
        }
    }

    private static byte[] problem(String text) {
        return line(JsonWriter.text(Map.of("error", text)));
    }

    private static FullHttpResponse response(int code, String type, byte[] body) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(code), Unpooled.wrappedBuffer(body));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, body.length);
        return response;
    }

    private final class Handler extends SimpleChannelInboundHandler<FullHttpRequest> {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            guard.markIdle(context.channel());
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            guard.closed(context.channel());
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            guard.handshake(context.channel(), event);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            guard.failed(context.channel(), cause);
            context.close();
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            guard.markActive(context.channel());
            // The next request is read once this one is answered.
            context.channel().config().setAutoRead(false);
            Exchange exchange = new Exchange(context, request);
            try {
                route(request, exchange);
            } catch (IllegalArgumentException | ProtocolException e) {
                exchange.error(400, String.valueOf(e.getMessage()));
            }
        }
    }

    private void route(FullHttpRequest request, Exchange exchange) throws ProtocolException {
        if (!request.decoderResult().isSuccess()) {
            exchange.error(
                    400,
                    "expected a request of HTTP/1.1, with a line of at most " + MAX_LINE
                            + " bytes and headers of at most " + MAX_HEADERS);
            return;
        }
        if (options.tls() != null && exchange.context.pipeline().get(SslHandler.class) == null) {
            exchange.error(400, "expected https");
            return;
        }
        if (exchange.origin != null && !allowedOrigins.isOrigin(exchange.origin)) {
            exchange.error(403, "expected a page of the cluster's nodes, found one of " + exchange.origin);
            return;
        }
        List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
        boolean isOld = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        if (hosts.size() == 1 ? !allowedOrigins.isHost(hosts.get(0)) : !hosts.isEmpty() || !isOld) {
            exchange.error(400, "expected one Host: an address, localhost or a node's host, found " + hosts);
            return;
        }
        int query = exchange.uri.indexOf('?');
        String path = query < 0 ? exchange.uri : exchange.uri.substring(0, query);
        List<String> methods = switch (path) {
            case "/kv", "/voters", "/leader" -> List.of("POST");
            case "/status", "/metrics", "/" -> List.of("GET", "HEAD");
            default -> path.startsWith("/kv/") ? List.of("GET", "HEAD", "PUT", "DELETE") : List.of();
        };
        if (methods.isEmpty()) {
            exchange.error(404, "expected /kv, /kv/KEY, /voters, /leader, /status, /metrics or /");
        } else if (!methods.contains(request.method().name())) {
            String allowed = String.join(", ", methods);
            exchange.answer(
                    405,
                    "application/json",
                    problem(path + ": expected " + allowed + ", found " + request.method()),
                    HttpHeaderNames.ALLOW,
                    allowed);
        } else if (path.equals("/kv")) {
            inputs.accept(new Input.Write(Command.parse(ByteBufUtil.getBytes(request.content())), exchange));
        } else if (path.equals("/voters")) {
            changeVoters(request, exchange);
        } else if (path.equals("/leader")) {
            inputs.accept(new Input.TransferLeadership(body(request, "leader").string("leader"), exchange));
        } else if (path.startsWith("/kv/")) {
            inputs.accept(input(request, key(path.substring(4)), exchange));
        } else {
            answerWithoutNode(path, exchange);
        }
    }

    private static JsonFields body(FullHttpRequest request, String... fields) throws ProtocolException {
        return JsonFields.read(ByteBufUtil.getBytes(request.content()), "body").only(List.of(fields));
    }

    private void changeVoters(FullHttpRequest request, Exchange exchange) throws ProtocolException {
        JsonFields change = body(request, "add", "remove");
        List<String> add = change.has("add") ? change.strings("add") : List.of();
        List<String> remove = change.has("remove") ? change.strings("remove") : List.of();
        if (options.voters() == null) {
            exchange.error(409, "the voters of this cluster never change: start its nodes with --voters");
        } else {
            inputs.accept(new Input.ChangeVoters(add, remove, exchange));
        }
    }

    private static Input input(FullHttpRequest request, String key, Exchange exchange) {
        if (request.method().equals(HttpMethod.PUT)) {
            String value = text(ByteBufUtil.getBytes(request.content()), "value");
            return new Input.Write(new Command(Command.Op.PUT, 0, 0, key, null, value), exchange);
        }
        return request.method().equals(HttpMethod.DELETE)
                ? new Input.Write(new Command(Command.Op.DELETE, 0, 0, key, null, null), exchange)
                : new Input.Read(key, exchange);
    }

    private static String key(String encoded) {
        // Decode to bytes first: otherwise, invalid UTF-8 would become another key.
        String bytes = QueryStringDecoder.decodeComponent(encoded.replace("+", "%2B"), StandardCharsets.ISO_8859_1);
        String key = text(bytes.getBytes(StandardCharsets.ISO_8859_1), "key");
        if (key.isEmpty() || key.length() > Command.MAX_KEY) {
            throw new IllegalArgumentException("expected a key of 1 to " + Command.MAX_KEY + " characters");
        }
        return key;
    }

    private static String text(byte[] utf8, String what) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(utf8))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(what + ": expected UTF-8");
        }
    }

    /** Answers requests for the status, the metrics and the page, without waiting for the node's loop. */
    private void answerWithoutNode(String path, Exchange exchange) {
        if (path.equals("/status")) {
            Map<String, Object> fields = status.get().fields();
            fields.put("sent", metrics.sent());
            fields.put("nodes", options.urls());
            exchange.answer(200, "application/json", line(JsonWriter.text(fields)));
        } else if (path.equals("/metrics")) {
            byte[] text = metrics.text(status.get(), bytes(options.data())).getBytes(StandardCharsets.UTF_8);
            exchange.answer(200, "text/plain; version=0.0.4; charset=utf-8", text);
        } else {
            exchange.answer(200, "text/html; charset=utf-8", page);
        }
    }

    /** The total size of the files in a directory. Files that disappear meanwhile count as empty. */
    private static long bytes(Path directory) {
        File[] files = directory.toFile().listFiles();
        return files == null ? 0 : Stream.of(files).mapToLong(File::length).sum();
    }

    /** A request that is to be answered, once. */
    private final class Exchange implements CommandResult.Reply {
        private final ChannelHandlerContext context;
        private final String uri;
        private final long start = System.nanoTime();
        private final boolean keepAlive;

        /** The origin of the page that sends the request; null if no page does. */
        private final @Nullable String origin;

        Exchange(ChannelHandlerContext context, FullHttpRequest request) {
            this.context = context;
            // The request may contain the server's URL, as for a proxy.
            String target = request.uri();
            uri = target.startsWith("/") ? target : target.replaceFirst("^(https?://[^/?]*)?/?", "/");
            keepAlive = HttpUtil.isKeepAlive(request) && request.decoderResult().isSuccess();
            origin = request.headers().get(HttpHeaderNames.ORIGIN);
        }

        @Override
        public void answer(CommandResult outcome) {
            String leader = outcome.leader();
            CharSequence[] location = leader == null
                    ? new CharSequence[0]
                    : new CharSequence[] {
                        HttpHeaderNames.LOCATION, options.urls().get(leader) + uri
                    };
            answer(outcome.status(), "application/json", line(outcome.json()), location);
        }

        void error(int code, String text) {
            answer(code, "application/json", problem(text));
        }

        /** @param header pairs of a name and a value */
        void answer(int code, String type, byte[] body, CharSequence... header) {
            metrics.answered(code);
            metrics.requests.since(start);
            FullHttpResponse response = response(code, type, body);
            if (origin != null && allowedOrigins.isOrigin(origin)) {
                // One node's page sends requests to the others; with TLS, with the browser's certificate.
                response.headers().set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
                response.headers().set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_CREDENTIALS, "true");
            }
            for (int k = 0; k < header.length; k += 2) {
                response.headers().set(header[k], header[k + 1]);
            }
            HttpUtil.setKeepAlive(response, keepAlive);
            context.writeAndFlush(response).addListener((ChannelFutureListener) written -> {
                if (!written.isSuccess() || !keepAlive) {
                    written.channel().close();
                } else {
                    guard.markIdle(written.channel());
                    written.channel().config().setAutoRead(true);
                }
            });
        }
    }
}
