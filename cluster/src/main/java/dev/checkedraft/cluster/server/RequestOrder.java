package dev.checkedraft.cluster.server;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Holds back a pipelined request until the previous one is answered. It directly follows the codec, so that responses are in
 * request order whichever handler writes them.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the caller of write() already holds the promise
final class RequestOrder extends ChannelDuplexHandler {
    private final Deque<Object> held = new ArrayDeque<>();
    private boolean isUnanswered = false;
    private boolean hasWholeRequest = false;

    @Override
    public void channelRead(ChannelHandlerContext context, Object part) {
        held.addLast(part);
        passOn(context);
    }

    private void passOn(ChannelHandlerContext context) {
        while (context.channel().isActive()
                && !held.isEmpty()
                && !(isUnanswered && held.getFirst() instanceof HttpRequest)) {
            Object part = held.removeFirst();
            isUnanswered |= part instanceof HttpRequest;
            hasWholeRequest = part instanceof LastHttpContent;
            context.fireChannelRead(part);
        }
        context.channel().config().setAutoRead(held.isEmpty() && !(isUnanswered && hasWholeRequest));
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response
                && response.status().codeClass() != HttpStatusClass.INFORMATIONAL
                && HttpUtil.isKeepAlive(response)) {
            // Use a separate task, because the handler that answers may still be reading its request.
            promise.addListener(written -> context.executor().execute(() -> {
                isUnanswered = false;
                passOn(context);
            }));
        }
        context.write(message, promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        held.forEach(ReferenceCountUtil::release);
        held.clear();
    }
}
