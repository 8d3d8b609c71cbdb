package org.uitto.samples.etcd;

import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;

/**
 * The standard gRPC health check, used by Kubernetes and others. As in etcd, it reports SERVING as long as the server
 * runs.
 */
final class HealthService implements BindableService {
    /** The health messages have one field each, so these wrapper types have the same wire format. */
    static final MethodDescriptor<StringValue, Int32Value> CHECK =
            MethodDescriptor.<StringValue, Int32Value>newBuilder()
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("grpc.health.v1.Health/Check")
                    .setRequestMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
                    .build();

    static final MethodDescriptor<StringValue, Int32Value> WATCH = CHECK.toBuilder()
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .setFullMethodName("grpc.health.v1.Health/Watch")
            .build();

    private static final Int32Value SERVING = Int32Value.of(1);
    private static final Int32Value SERVICE_UNKNOWN = Int32Value.of(3);

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder("grpc.health.v1.Health")
                .addMethod(CHECK, ServerCalls.asyncUnaryCall(HealthService::check))
                .addMethod(WATCH, ServerCalls.asyncServerStreamingCall(HealthService::watch))
                .build();
    }

    /** The status never changes, so the stream stays open after its only message. */
    private static void watch(StringValue service, StreamObserver<Int32Value> call) {
        call.onNext(service.getValue().isEmpty() ? SERVING : SERVICE_UNKNOWN);
    }

    /** An empty service name means the whole server. */
    private static void check(StringValue service, StreamObserver<Int32Value> call) {
        if (service.getValue().isEmpty()) {
            call.onNext(SERVING);
            call.onCompleted();
        } else {
            call.onError(Status.NOT_FOUND.withDescription("unknown service").asRuntimeException());
        }
    }
}
