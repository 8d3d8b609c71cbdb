package org.uitto.samples.redis.server;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;
import org.uitto.tools.tls.ServerTls;

/**
 * Accepts and reads the client connections of a node, with or without TLS. A single thread reads all of them in arrival
 * order, so commands that different clients send one after the other execute in that order, as Redis users expect.
 * Pekko's TCP does not guarantee this.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed operation closes the connection, which is reported.
final class ConnectionAcceptor implements AutoCloseable {
    private static final int BACKLOG = 1024;
    private static final int KEEPALIVE_PROBES = 3;
    private static final long SHUTDOWN_TIMEOUT_SECONDS = 2;

    /** Receives connection events, on the event loop. */
    interface Listener {
        void opened(Channel connection);

        void received(Channel connection, byte[] bytes);

        /** The client has half-closed the connection, and may still expect replies. */
        void inputClosed(Channel connection);

        void closed(Channel connection);
    }

    private final Optional<ServerTls<SslContext>> tls;
    private final EventLoopGroup thread = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("uitto-redis", true), NioIoHandler.newFactory());

    /** The idle time before the first TCP keepalive probe on new connections; 0 for no probes. Confined to the event loop. */
    int keepaliveSeconds;

    ConnectionAcceptor(Optional<ServerTls<SslContext>> tls, int keepaliveSeconds) {
        this.tls = tls;
        this.keepaliveSeconds = keepaliveSeconds;
    }

    /**
     * Returns the event loop. All other client handling runs on it too, so there is no thread handoff between reading a
     * command and replying.
     */
    ScheduledExecutorService thread() {
        return thread.next();
    }

    /** Binds {@code address} and returns the bound address. */
    CompletableFuture<InetSocketAddress> listen(InetSocketAddress address, Listener listener) {
        CompletableFuture<InetSocketAddress> listening = new CompletableFuture<>();
        new ServerBootstrap()
                .group(thread)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        enableKeepalive(connection);
                        tls.ifPresent(current ->
                                connection.pipeline().addLast(current.context().newHandler(connection.alloc())));
                        connection.pipeline().addLast(new ConnectionHandler(listener));
                    }
                })
                .bind(address)
                .addListener((ChannelFutureListener) bound -> {
                    if (bound.isSuccess()) {
                        listening.complete((InetSocketAddress) bound.channel().localAddress());
                    } else {
                        listening.completeExceptionally(bound.cause());
                    }
                });
        return listening;
    }

    /** As in Redis, a dead peer is detected after twice the idle time. A platform that lacks one of these options ignores it. */
    private void enableKeepalive(Channel connection) {
        if (keepaliveSeconds > 0) {
            ChannelConfig options = connection.config();
            options.setOption(ChannelOption.SO_KEEPALIVE, true);
            options.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), keepaliveSeconds);
            options.setOption(
                    NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL),
                    Math.max(1, keepaliveSeconds / KEEPALIVE_PROBES));
            options.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), KEEPALIVE_PROBES);
        }
    }

    /** Returns whether a connection has not yet completed its TLS handshake. */
    static boolean isInHandshake(Channel connection) {
        SslHandler handler = connection.pipeline().get(SslHandler.class);
        return handler != null && !handler.handshakeFuture().isSuccess();
    }

    /** Forwards the events of one connection to the listener. */
    private static final class ConnectionHandler extends ChannelInboundHandlerAdapter {
        private final Listener listener;

        ConnectionHandler(Listener listener) {
            this.listener = listener;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            listener.opened(context.channel());
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf buffer = (ByteBuf) message;
            byte[] bytes = new byte[buffer.readableBytes()];
            buffer.readBytes(bytes);
            buffer.release();
            listener.received(context.channel(), bytes);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                listener.inputClosed(context.channel());
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            listener.closed(context.channel());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            context.close();
        }
    }

    /** Closes all connections and stops listening. */
    @Override
    public void close() {
        thread.shutdownGracefully(0, SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
