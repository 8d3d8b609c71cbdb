package org.uitto.samples.etcd.metrics;

import com.google.common.base.CaseFormat;
import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/** Counts the calls and messages of gRPC services, under the metric names and labels of gRPC for Go. Thread-safe. */
public final class GrpcMetrics implements ServerInterceptor {
    private static final List<Status.Code> CODES = List.of(Status.Code.values());

    /** The counters of one method. */
    private static final class Counters {
        final String labels;
        final LongAdder started = new LongAdder();
        final LongAdder received = new LongAdder();
        final LongAdder sent = new LongAdder();
        final AtomicLongArray handledByCode = new AtomicLongArray(CODES.size());
        final LatencyHistogram latencies = new LatencyHistogram();

        Counters(MethodDescriptor<?, ?> method) {
            String type = switch (method.getType()) {
                case UNARY -> "unary";
                case SERVER_STREAMING -> "server_stream";
                case CLIENT_STREAMING -> "client_stream";
                case BIDI_STREAMING, UNKNOWN -> "bidi_stream";
            };
            this.labels = "grpc_method=\"" + method.getBareMethodName() + "\",grpc_service=\"" + method.getServiceName()
                    + "\",grpc_type=\"" + type + "\"";
        }
    }

    private final Map<String, Counters> methods = new ConcurrentHashMap<>();
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();

    /** Returns {@code service} with its calls counted. Its metrics exist from now on, so a rate includes the first call. */
    public ServerServiceDefinition measure(ServerServiceDefinition service) {
        service.getMethods().forEach(method -> countersOf(method.getMethodDescriptor()));
        return ServerInterceptors.intercept(service, this);
    }

    private Counters countersOf(MethodDescriptor<?, ?> method) {
        Counters known = methods.get(method.getFullMethodName());
        return known != null ? known : methods.computeIfAbsent(method.getFullMethodName(), _ -> new Counters(method));
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Counters counters = countersOf(call.getMethodDescriptor());
        counters.started.increment();
        MeasuredCall<Q, R> measured = new MeasuredCall<>(call, counters);
        return new SimpleForwardingServerCallListener<>(next.startCall(measured, headers)) {
            @Override
            public void onMessage(Q message) {
                counters.received.increment();
                receivedBytes.add(((MessageLite) message).getSerializedSize());
                super.onMessage(message);
            }

            @Override
            public void onCancel() {
                measured.finish(Status.Code.CANCELLED);
                super.onCancel();
            }
        };
    }

    private final class MeasuredCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final Counters counters;
        private final long startNanos = System.nanoTime();
        private final AtomicBoolean isFinished = new AtomicBoolean();

        MeasuredCall(ServerCall<Q, R> call, Counters counters) {
            super(call);
            this.counters = counters;
        }

        @Override
        public void sendMessage(R message) {
            counters.sent.increment();
            sentBytes.add(((MessageLite) message).getSerializedSize());
            super.sendMessage(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            finish(status.getCode());
            super.close(status, trailers);
        }

        void finish(Status.Code code) {
            if (!isFinished.getAndSet(true)) {
                counters.handledByCode.incrementAndGet(code.value());
                counters.latencies.record(System.nanoTime() - startNanos);
            }
        }
    }

    /** Writes all metrics. An error code appears once it has occurred, and a histogram once its method was called. */
    public void writeTo(Exposition out) {
        out.counter("etcd_network_client_grpc_received_bytes_total", receivedBytes.sum());
        out.counter("etcd_network_client_grpc_sent_bytes_total", sentBytes.sum());
        write(out, "grpc_server_started_total", method -> method.started);
        write(out, "grpc_server_msg_received_total", method -> method.received);
        write(out, "grpc_server_msg_sent_total", method -> method.sent);
        out.family("grpc_server_handled_total", "counter");
        for (Counters method : methods.values()) {
            for (Status.Code code : CODES) {
                long count = method.handledByCode.get(code.value());
                if (count > 0 || code == Status.Code.OK) {
                    out.sample(
                            "grpc_server_handled_total", "grpc_code=\"" + nameOf(code) + "\"," + method.labels, count);
                }
            }
        }
        out.family("grpc_server_handling_seconds", "histogram");
        methods.values().stream()
                .filter(method -> method.started.sum() > 0)
                .forEach(method -> method.latencies.writeTo(out, "grpc_server_handling_seconds", method.labels));
    }

    private void write(Exposition out, String name, Function<Counters, LongAdder> counter) {
        out.family(name, "counter");
        methods.values()
                .forEach(method ->
                        out.sample(name, method.labels, counter.apply(method).sum()));
    }

    private static String nameOf(Status.Code code) {
        return switch (code) {
            case OK -> "OK";
            case CANCELLED -> "Canceled";
            default -> CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, code.name());
        };
    }
}
