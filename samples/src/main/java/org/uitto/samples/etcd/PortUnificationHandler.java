package org.uitto.samples.etcd;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.channel.group.ChannelGroup;
import io.grpc.netty.shaded.io.netty.channel.group.DefaultChannelGroup;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.timeout.ReadTimeoutHandler;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.grpc.netty.shaded.io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Lets clients of gRPC and of JSON over HTTP in at one port, as etcd does: each is known by the first that it says. */
final class PortUnificationHandler implements InternalProtocolNegotiator.ProtocolNegotiator {
    private final InternalProtocolNegotiator.ProtocolNegotiator grpc = InternalProtocolNegotiators.serverPlaintext();
    private final ChannelGroup connections = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
    private final Optional<SslContext> tls;
    private final Consumer<ChannelPipeline> json;

    /**
     * @param tls what all of them must speak, if anything
     * @param json makes a connection one of JSON over HTTP
     */
    PortUnificationHandler(Optional<SslContext> tls, Consumer<ChannelPipeline> json) {
        this.tls = tls;
        this.json = json;
    }

    @Override
    public AsciiString scheme() {
        return grpc.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
        return new Greeting(grpc.newHandler(connection));
    }

    @Override
    public void close() {
        grpc.close();
    }

    /**
     * Closes all connections without gRPC's handler, which would cancel their calls. Clients then see UNAVAILABLE and resume their watches
     * on another node; after CANCELLED they give up.
     */
    CompletableFuture<Void> disconnectAll() {
        return CompletableFuture.allOf(connections.stream()
                .map(connection -> CompletableFuture.runAsync(
                        () -> connection.unsafe().close(connection.newPromise()), connection.eventLoop()))
                .toArray(CompletableFuture<?>[]::new));
    }

    private final class Greeting extends ByteToMessageDecoder {
        private final ChannelHandler grpcConnection;
        private Object beginning = "";

        Greeting(ChannelHandler grpcConnection) {
            this.grpcConnection = grpcConnection;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext client) {
            connections.add(client.channel());
            client.pipeline().addBefore(client.name(), null, new ReadTimeoutHandler(2, TimeUnit.MINUTES));
            tls.ifPresent(
                    context -> client.pipeline().addBefore(client.name(), null, context.newHandler(client.alloc())));
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext client, Object event) {
            if (event instanceof ProtocolNegotiationEvent negotiated) { // Of use to gRPC only.
                beginning = InternalProtocolNegotiationEvent.withAttributes(
                        negotiated,
                        InternalProtocolNegotiationEvent.getAttributes(negotiated).toBuilder()
                                .set(Caller.THREAD, client.channel().eventLoop())
                                .build());
            } else {
                client.fireUserEventTriggered(event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext client, ByteBuf said, List<Object> out) {
            if (said.readableBytes() < 2) {
                return;
            }
            client.pipeline().remove(ReadTimeoutHandler.class);
            // Of HTTP/2 these are always "PRI * HTTP/2.0"; no method of HTTP/1.1 begins so.
            if (said.getByte(said.readerIndex()) == 'P' && said.getByte(said.readerIndex() + 1) == 'R') {
                client.pipeline().addAfter(client.name(), null, grpcConnection);
                client.fireUserEventTriggered(beginning);
            } else {
                while (client.pipeline().last() != this) { // What gRPC has put there.
                    client.pipeline().removeLast();
                }
                json.accept(client.pipeline());
            }
            client.pipeline().remove(this); // Hands on what was said.
        }
    }
}
