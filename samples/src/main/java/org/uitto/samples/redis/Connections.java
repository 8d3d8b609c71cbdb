package org.uitto.samples.redis;

import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.ChannelInputShutdownEvent;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * The connections of a node's clients, with or without TLS. One thread reads them all, in the order in which something has come: what one
 * client sends after another is done in that order, as Redis' users take for granted. Pekko's TCP reads them in any.
 */
@SuppressWarnings("FutureReturnValueIgnored") // What can't be done ends a connection, and that is told.
final class Connections implements AutoCloseable {
    private static final int BACKLOG = 1024;
    private static final long PATIENCE_SECONDS = 2;

    /** Is told of all that happens, by the thread. */
    interface Listener {
        void opened(Channel connection);

        void received(Channel connection, byte[] bytes);

        /** The client will send no more, but may still want answers. */
        void saidAll(Channel connection);

        void closed(Channel connection);
    }

    private final Optional<Supplier<SSLEngine>> tls;
    private final EventLoopGroup thread = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("uitto-redis", true), NioIoHandler.newFactory());

    Connections(Optional<Supplier<SSLEngine>> tls) {
        this.tls = tls;
    }

    /** The thread, for all else that has to do with clients: so nothing is handed over between reading a command and answering it. */
    ScheduledExecutorService thread() {
        return thread.next();
    }

    /** Gives where it listens. */
    CompletableFuture<InetSocketAddress> listen(InetSocketAddress address, Listener listener) {
        CompletableFuture<InetSocketAddress> listening = new CompletableFuture<>();
        new ServerBootstrap()
                .group(thread)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        tls.ifPresent(engine -> connection.pipeline().addLast(new SslHandler(engine.get())));
                        connection.pipeline().addLast(new Ear(listener));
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

    /** Hears what one client does. */
    private static final class Ear extends ChannelInboundHandlerAdapter {
        private final Listener listener;

        Ear(Listener listener) {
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
                listener.saidAll(context.channel());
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

    /** Ends all of them, and listens no more. */
    @Override
    public void close() {
        thread.shutdownGracefully(0, PATIENCE_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
}
