package org.uitto.samples.etcd;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a JSON-over-HTTP request to a gRPC call. A unary response becomes the body; a streaming response has one line
 * per message.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the connection, which cancels the call.
final class JsonToGrpcCallAdapter<Q, R> extends ServerCall<Q, R> {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final MethodDescriptor<Q, R> method;
    private final HttpVersion version;
    private final Attributes attributes;
    private final ChannelHandlerContext client;
    private final Runnable onComplete;
    private final Executor serial;
    private final Listener<Q> service;
    private final boolean isUnary;
    private @Nullable R unaryResponse;
    private boolean headersSent;
    private volatile boolean isCancelled;

    /** As in gRPC, the service learns of either the completion or the cancellation, never of both. */
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    /**
     * Passes {@code requests} to the service.
     *
     * @param executor runs the service
     * @param onComplete runs once the response has been written
     */
    JsonToGrpcCallAdapter(
            ServerMethodDefinition<Q, R> definition,
            HttpRequest head,
            List<Q> requests,
            ChannelHandlerContext client,
            Executor executor,
            Runnable onComplete) {
        this.method = definition.getMethodDescriptor();
        this.client = client;
        this.onComplete = onComplete;
        this.serial = MoreExecutors.newSequentialExecutor(executor);
        this.isUnary = method.getType() == MethodDescriptor.MethodType.UNARY;
        this.version = head.protocolVersion();
        SslHandler tls = client.pipeline().get(SslHandler.class);
        this.attributes = tls == null
                ? Attributes.EMPTY
                : Attributes.newBuilder()
                        .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession())
                        .build();
        Metadata headers = new Metadata();
        head.headers().getAll(HttpHeaderNames.AUTHORIZATION).forEach(value -> headers.put(AUTHORIZATION, value));
        this.service = definition.getServerCallHandler().startCall(this, headers);
        serial.execute(() -> {
            requests.forEach(service::onMessage);
            service.onHalfClose();
            service.onReady();
        });
    }

    /**
     * Cancels the call because the client has disconnected. This has no effect once the response is being written: the client may have
     * received it, and a cancellation would release the lock that it was granted.
     */
    void cancel() {
        if (!hasEnded.getAndSet(true)) {
            isCancelled = true;
            serial.execute(service::onCancel);
        }
    }

    @Override
    public void sendMessage(R message) {
        if (isUnary) {
            unaryResponse = message;
        } else if (!hasEnded.get()) {
            try {
                send(JsonGateway.print(client.alloc(), "{\"result\":", message, "}\n"));
            } catch (RuntimeException | Error e) {
                if (!hasEnded.getAndSet(true)) {
                    abort(e);
                }
            }
        }
    }

    /** Replies with an error. The service sees a cancellation, because the client has not received its response. */
    private void abort(Throwable failure) {
        isCancelled = true;
        client.writeAndFlush(lastOf(JsonGateway.internalError("print the response", method, failure)))
                .addListener(_ -> onComplete.run());
        serial.execute(service::onCancel);
    }

    private void send(ByteBuf line) {
        startResponse();
        client.writeAndFlush(new DefaultHttpContent(line)).addListener(_ -> serial.execute(service::onReady));
    }

    private void startResponse() {
        if (!headersSent) {
            headersSent = true;
            var response = new DefaultHttpResponse(version, HttpResponseStatus.OK);
            response.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON);
            // HTTP/1.0 has no chunks: there, closing the connection ends the response.
            HttpUtil.setTransferEncodingChunked(response, version.isKeepAliveDefault());
            client.write(response);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (hasEnded.getAndSet(true)) {
            return;
        }
        HttpObject last;
        try {
            last = lastOf(status);
        } catch (RuntimeException | Error e) {
            abort(e);
            return;
        }
        client.writeAndFlush(last).addListener(_ -> onComplete.run());
        serial.execute(service::onComplete);
    }

    /** Returns what ends the response, after writing anything that must precede it. */
    private HttpObject lastOf(Status status) {
        if (status.isOk() && unaryResponse != null) {
            ByteBuf json = JsonGateway.print(client.alloc(), "", unaryResponse, "");
            return JsonGateway.response(HttpResponseStatus.OK, json, HttpHeaderValues.APPLICATION_JSON)
                    .setProtocolVersion(version);
        } else if (status.isOk()) {
            startResponse();
        } else if (headersSent) {
            send(JsonGateway.bytes(JsonFailures.inStream(status)));
        } else {
            return JsonFailures.response(status, isUnary).setProtocolVersion(version);
        }
        return LastHttpContent.EMPTY_LAST_CONTENT;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public boolean isReady() {
        return client.channel().isWritable();
    }

    @Override
    public boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method;
    }

    @Override
    public void request(int count) {
        // All requests have already arrived.
    }

    @Override
    public void sendHeaders(Metadata headers) {
        // gRPC headers mean nothing to a JSON client.
    }
}
