package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.ibm.etcd.api.LockGrpc;
import com.ibm.etcd.api.LockRequest;
import com.ibm.etcd.api.LockResponse;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.CompositeByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A call ends once. The lock and election services release the caller's key when they are notified of a cancellation. */
class JsonToGrpcCallAdapterTest {
    private final List<String> notifications = new ArrayList<>();
    private final EmbeddedChannel connection = new EmbeddedChannel(new ChannelInboundHandlerAdapter());

    private final ServerCall.Listener<LockRequest> service = new ServerCall.Listener<>() {
        @Override
        public void onCancel() {
            notifications.add("cancelled");
        }

        @Override
        public void onComplete() {
            notifications.add("completed");
        }
    };

    private final JsonToGrpcCallAdapter<LockRequest, LockResponse> call = new JsonToGrpcCallAdapter<>(
            ServerMethodDefinition.create(LockGrpc.getLockMethod(), (_, _) -> service),
            new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/v3/lock/lock"),
            List.of(LockRequest.getDefaultInstance()),
            connection.pipeline().firstContext(),
            Runnable::run,
            () -> {});

    @AfterEach
    void close() {
        connection.finishAndReleaseAll();
    }

    @Test
    void aDisconnectAfterTheResponseDoesNotCancelTheCall() {
        call.close(Status.OK, new Metadata());
        call.cancel();

        assertEquals(List.of("completed"), notifications);
    }

    @Test
    void aDisconnectBeforeTheResponseCancelsTheCall() {
        call.cancel();
        call.close(Status.OK, new Metadata());

        assertEquals(List.of("cancelled"), notifications);
    }

    @Test
    void repliesIfPrintingFails() {
        failPrinting();

        call.sendMessage(LockResponse.getDefaultInstance());
        call.close(Status.OK, new Metadata());

        FullHttpResponse response = connection.readOutbound();
        assertEquals(500, response.status().code());
        assertTrue(response.content().toString(UTF_8).contains("could not print the response of v3lockpb.Lock/Lock"));
        assertEquals(List.of("cancelled"), notifications, "the lock is released");
    }

    @Test
    void endsAStreamWithAnErrorIfPrintingFails() {
        var stream = new JsonToGrpcCallAdapter<>(
                ServerMethodDefinition.create(
                        LockGrpc.getLockMethod().toBuilder()
                                .setType(MethodType.SERVER_STREAMING)
                                .build(),
                        (_, _) -> service),
                new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/v3/lock/lock"),
                List.of(),
                connection.pipeline().firstContext(),
                Runnable::run,
                () -> {});
        stream.sendMessage(LockResponse.getDefaultInstance());
        connection.releaseOutbound();
        failPrinting();

        stream.sendMessage(LockResponse.getDefaultInstance());
        stream.sendMessage(LockResponse.getDefaultInstance());

        assertTrue(
                connection.<HttpContent>readOutbound().content().toString(UTF_8).contains("could not print"));
        assertEquals(List.of(LastHttpContent.EMPTY_LAST_CONTENT), List.copyOf(connection.outboundMessages()));
        assertEquals(List.of("cancelled"), notifications);
    }

    private void failPrinting() {
        connection.config().setAllocator(new PooledByteBufAllocator() {
            @Override
            public CompositeByteBuf compositeDirectBuffer(int maxComponents) {
                throw new OutOfMemoryError("No direct memory");
            }
        });
    }
}
