package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.util.Optional;

/**
 * Assembles the HTTP requests of a connection. It reads an oversized body to its end without keeping it, because a client
 * that is still sending would get a connection reset instead of the error.
 */
final class HttpRequestReader extends SimpleChannelInboundHandler<HttpObject> {
    /**
     * A complete request.
     *
     * @param body empty if it exceeds the limit
     * @param isMalformed whether it is not valid HTTP; the connection is then unusable
     */
    record Request(HttpRequest head, Optional<String> body, long bodyBytes, boolean isMalformed) {}

    private final long maxBodyBytes;
    private HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
    private ByteArrayOutputStream body = new ByteArrayOutputStream();
    private long bodyBytes;

    HttpRequestReader(long maxBodyBytes) {
        this.maxBodyBytes = maxBodyBytes;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext client, HttpObject part) {
        if (part instanceof HttpRequest next) {
            head = next;
        }
        if (part instanceof HttpContent content) {
            bodyBytes += content.content().readableBytes();
            if (bodyBytes <= maxBodyBytes) {
                body.writeBytes(ByteBufUtil.getBytes(content.content()));
            }
        }
        boolean isMalformed = part.decoderResult().isFailure();
        if (isMalformed || part instanceof LastHttpContent) {
            Optional<String> text = bodyBytes <= maxBodyBytes ? Optional.of(body.toString(UTF_8)) : Optional.empty();
            Request request = new Request(head, text, bodyBytes, isMalformed);
            body = new ByteArrayOutputStream();
            bodyBytes = 0;
            client.fireChannelRead(request);
        }
    }
}
