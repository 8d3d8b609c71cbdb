package org.uitto.samples.etcd;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The context of the client that sent a request.
 *
 * @param needsLeader whether its watches must be cancelled when this node has no leader
 * @param thread the event loop of its connection; must not be blocked
 */
record ClientCallContext(boolean needsLeader, Executor thread) {
    /** The key of {@link #thread} in gRPC's connection attributes. */
    static final Attributes.Key<Executor> THREAD = Attributes.Key.create("etcd-caller-thread");

    private static final Context.Key<ClientCallContext> CURRENT =
            Context.keyWithDefault("etcd-caller", new ClientCallContext(false, Runnable::run));
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /** Returns the caller of the current request, or a default outside of a request. */
    static ClientCallContext current() {
        return CURRENT.get();
    }

    /** A gRPC interceptor that sets the current caller during the service's callbacks. */
    static <Q, R> ServerCall.Listener<Q> intercept(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Executor thread = Optional.ofNullable(call.getAttributes().get(THREAD)).orElse(Runnable::run);
        ClientCallContext caller = new ClientCallContext("true".equals(headers.get(HAS_LEADER)), thread);
        return Contexts.interceptCall(Context.current().withValue(CURRENT, caller), call, headers, next);
    }
}
