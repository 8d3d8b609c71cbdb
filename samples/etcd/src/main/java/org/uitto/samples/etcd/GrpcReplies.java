package org.uitto.samples.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.StageFailures;

/** Completes gRPC calls with an asynchronous response or an error status. */
final class GrpcReplies {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcReplies.class);

    private GrpcReplies() {}

    /** Completes a unary call. */
    static <R> void reply(StreamObserver<R> call, Supplier<CompletionStage<R>> response) {
        reply(call, response, GrpcReplies::failure);
    }

    /**
     * Completes a unary call of a service that etcd implements as a client of itself. Such services pass on etcd's
     * error text but not its status code.
     */
    static <R> void replyAsClient(StreamObserver<R> call, Supplier<CompletionStage<R>> response) {
        reply(call, response, failure -> {
            StatusRuntimeException error = failure(failure);
            return switch (error.getStatus().getCode()) {
                case NOT_FOUND, INVALID_ARGUMENT, FAILED_PRECONDITION, RESOURCE_EXHAUSTED ->
                    Status.UNKNOWN
                            .withDescription(error.getStatus().getDescription())
                            .asRuntimeException();
                default -> error;
            };
        });
    }

    private static <R> void reply(
            StreamObserver<R> call,
            Supplier<CompletionStage<R>> response,
            Function<Throwable, StatusRuntimeException> toStatus) {
        CompletionStage<R> pending;
        try {
            pending = response.get();
        } catch (RuntimeException e) {
            call.onError(toStatus.apply(e));
            return;
        }
        pending.whenComplete((message, failure) -> {
            if (failure != null) {
                call.onError(toStatus.apply(failure));
            } else {
                call.onNext(message);
                call.onCompleted();
            }
        });
    }

    /** Completes a unary call with a response computed from {@code state}. */
    static <R> void read(StreamObserver<R> call, CompletionStage<Store> state, Function<Store, R> response) {
        reply(call, () -> state.thenApply(response));
    }

    /** Converts {@code failure} to a gRPC status. */
    static StatusRuntimeException failure(Throwable failure) {
        Throwable cause = StageFailures.causeOf(failure);
        return switch (cause) {
            case EtcdError.Refusal refusal -> refusal.error().status().asRuntimeException();
            case StatusRuntimeException status -> status;
            case CancellationException _ -> Status.CANCELLED.asRuntimeException(); // By the caller.
            default -> {
                LOG.error("etcd request failed", cause);
                yield Status.INTERNAL.withDescription(cause.toString()).asRuntimeException();
            }
        };
    }

    /** Converts an etcd message to the equivalent generated class of another library. */
    static <M> M convert(Parser<M> parser, MessageLite message) {
        try {
            return parser.parseFrom(message.toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("Incompatible protobuf definitions of an etcd message", e);
        }
    }
}
