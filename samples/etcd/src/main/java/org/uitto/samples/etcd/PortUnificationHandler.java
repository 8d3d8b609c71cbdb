package org.uitto.samples.etcd;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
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
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.timeout.ReadTimeoutHandler;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.grpc.netty.shaded.io.netty.util.concurrent.ImmediateEventExecutor;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.tools.tls.ServerTls;

/**
 * Serves gRPC and JSON over HTTP on one port, as etcd does, by detecting the protocol from a connection's first bytes.
 */
final class PortUnificationHandler implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final Logger LOG = LoggerFactory.getLogger(PortUnificationHandler.class);

    private final InternalProtocolNegotiator.ProtocolNegotiator grpc = InternalProtocolNegotiators.serverPlaintext();
    private final ChannelGroup connections = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
    private final Optional<ServerTls<SslContext>> tls;
    private final Consumer<ChannelPipeline> json;

    /**
     * @param tls the TLS context that all clients must use, if TLS is enabled
     * @param json configures a connection for JSON over HTTP
     */
    PortUnificationHandler(Optional<ServerTls<SslContext>> tls, Consumer<ChannelPipeline> json) {
        this.tls = tls;
        this.json = json;
    }

    /** Builds the TLS context of the port; a {@link ServerTls.ContextFactory}. */
    static SslContext newTlsContext(PrivateKey key, List<X509Certificate> chain, Optional<TrustManager> clients)
            throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forServer(key, chain);
        clients.ifPresent(trust -> builder.trustManager(trust).clientAuth(ClientAuth.REQUIRE));
        return GrpcSslContexts.configure(builder)
                // A client that offers both gets HTTP/1.1, which serves the JSON gateway.
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        "http/1.1",
                        "h2"))
                .build();
    }

    @Override
    public AsciiString scheme() {
        return grpc.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
        return new ProtocolDetector(grpc.newHandler(connection));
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

    private final class ProtocolDetector extends ByteToMessageDecoder {
        private final ChannelHandler grpcConnection;
        private ProtocolNegotiationEvent negotiationEvent = InternalProtocolNegotiationEvent.getDefault();

        ProtocolDetector(ChannelHandler grpcConnection) {
            this.grpcConnection = grpcConnection;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext client) {
            connections.add(client.channel());
            client.pipeline().addBefore(client.name(), null, new ReadTimeoutHandler(2, TimeUnit.MINUTES));
            tls.ifPresent(keys -> client.pipeline()
                    .addBefore(client.name(), null, keys.context().newHandler(client.alloc())));
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext client, Object event) {
            if (event instanceof ProtocolNegotiationEvent negotiated) { // Only gRPC needs this event.
                negotiationEvent = negotiated;
            } else {
                client.fireUserEventTriggered(event);
            }
        }

        /** Called when the first bytes have arrived, and so after the TLS handshake. */
        private ProtocolNegotiationEvent withAttributesOf(ChannelHandlerContext client) {
            Attributes.Builder attributes = InternalProtocolNegotiationEvent.getAttributes(negotiationEvent).toBuilder()
                    .set(ClientCallContext.THREAD, client.channel().eventLoop());
            SslHandler secured = client.pipeline().get(SslHandler.class);
            if (secured != null) {
                attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, secured.engine().getSession());
            }
            return InternalProtocolNegotiationEvent.withAttributes(negotiationEvent, attributes.build());
        }

        /** Handles a failed TLS handshake or a silent client, for which gRPC would log a stack trace. */
        @Override
        @SuppressWarnings("FutureReturnValueIgnored")
        public void exceptionCaught(ChannelHandlerContext client, Throwable failure) {
            LOG.debug("Closing the connection of {}", client.channel().remoteAddress(), failure);
            client.close();
        }

        @Override
        protected void decode(ChannelHandlerContext client, ByteBuf received, List<Object> out) {
            if (received.readableBytes() < 2) {
                return;
            }
            client.pipeline().remove(ReadTimeoutHandler.class);
            // HTTP/2 always starts with "PRI * HTTP/2.0"; no HTTP/1.1 method starts with "PR".
            if (received.getByte(received.readerIndex()) == 'P'
                    && received.getByte(received.readerIndex() + 1) == 'R') {
                client.pipeline().addAfter(client.name(), null, grpcConnection);
                client.fireUserEventTriggered(withAttributesOf(client));
            } else {
                while (client.pipeline().last() != this) { // Remove gRPC's handlers.
                    client.pipeline().removeLast();
                }
                json.accept(client.pipeline());
            }
            client.pipeline().remove(this); // Forwards the buffered bytes.
        }
    }
}
