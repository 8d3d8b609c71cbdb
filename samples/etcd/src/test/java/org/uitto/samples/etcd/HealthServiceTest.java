package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class HealthServiceTest {
    private static int ask(ManagedChannel channel, String service) {
        return ClientCalls.blockingUnaryCall(channel, HealthService.CHECK, CallOptions.DEFAULT, StringValue.of(service))
                .getValue();
    }

    @Test
    void answersGrpcHealthChecks(@TempDir Path folder) {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(folder)) {
            ManagedChannel channel = NettyChannelBuilder.forAddress(
                            etcd.endpoint().getHost(), etcd.endpoint().getPort())
                    .usePlaintext()
                    .build();

            assertEquals(1, ask(channel, "")); // SERVING
            assertEquals(
                    1,
                    ClientCalls.blockingServerStreamingCall(
                                    channel, HealthService.WATCH, CallOptions.DEFAULT, StringValue.of(""))
                            .next()
                            .getValue());
            StatusRuntimeException refused = assertThrows(StatusRuntimeException.class, () -> ask(channel, "other"));
            assertEquals(Status.Code.NOT_FOUND, refused.getStatus().getCode());

            channel.shutdownNow();
        }
    }
}
