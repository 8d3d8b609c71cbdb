package org.uitto.samples.etcd;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.etcd.auth.AuthError;
import org.uitto.samples.etcd.auth.Credentials;
import org.uitto.samples.etcd.auth.Tokens;

/**
 * Makes the credentials of a call {@linkplain Credentials#current current}, and applies the {@link AccessRules} to its request.
 *
 * <p>The local replica may lag. A request that it denies is therefore checked again after a linearizable read, and a read that it permits
 * is checked again before each response, when the replica is at least as recent as the data in the response. A change that the store
 * does not check, such as a leadership transfer, is always checked after a linearizable read.
 */
final class AuthInterceptor implements ServerInterceptor {
    private final EtcdNode node;
    private final Tokens tokens;
    private final boolean usesCertificateNames;
    private final Optional<String> errorWithoutUsers;

    /**
     * Creates the interceptor.
     *
     * @param errorWithoutUsers present if only users protect the port, which then serves no data until this replica has them enabled
     */
    AuthInterceptor(EtcdNode node, Tokens tokens, boolean usesCertificateNames, Optional<String> errorWithoutUsers) {
        this.errorWithoutUsers = errorWithoutUsers;
        this.node = node;
        this.tokens = tokens;
        this.usesCertificateNames = usesCertificateNames;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (errorWithoutUsers.isPresent() && !node.local().latest().auth().isEnabled()) {
            // Unavailable, so that the client of a node that is still recovering tries another one.
            call.close(Status.UNAVAILABLE.withDescription(errorWithoutUsers.get()), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        Credentials caller = Credentials.of(
                headers,
                tokens,
                usesCertificateNames ? call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) : null);
        ServerCallHandler<Q, R> checked = AccessRules.isUnchecked(call.getMethodDescriptor())
                ? next
                : (_, _) -> new CheckedCall<>(call, caller).start(next, headers);
        return Contexts.interceptCall(caller.inContext(), call, headers, checked);
    }

    /** A call with one request. gRPC invokes its service at the half-close, which this class delays or withholds. */
    private final class CheckedCall<Q, R> extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {
        private final Credentials caller;
        private volatile @Nullable Q request;
        private volatile boolean isDenied;

        CheckedCall(ServerCall<Q, R> call, Credentials caller) {
            super(call);
            this.caller = caller;
        }

        Listener<Q> start(ServerCallHandler<Q, R> service, Metadata headers) {
            if (!getMethodDescriptor().getType().clientSendsOneMessage()) {
                throw new IllegalStateException("AccessRules has no rule for the request stream of "
                        + getMethodDescriptor().getFullMethodName());
            }
            return new CheckingListener(service.startCall(this, headers));
        }

        private Optional<AuthError.Denial> denialIn(Store state) {
            Q received = request;
            try {
                if (received != null) { // Otherwise gRPC fails the call.
                    AccessRules.checkRequest(caller, state, received);
                }
                return Optional.empty();
            } catch (AuthError.Denial denial) {
                return Optional.of(denial);
            }
        }

        private void deny(Throwable failure) {
            isDenied = true;
            super.close(GrpcReplies.failure(failure).getStatus(), new Metadata());
        }

        @Override
        public void sendMessage(R response) {
            Q received = request;
            Store state = node.local().latest();
            if (!isDenied
                    && state.auth().isEnabled()
                    && received != null
                    && AccessRules.isRead(getMethodDescriptor(), received)) {
                denialIn(state).ifPresent(this::deny);
            }
            if (!isDenied) {
                super.sendMessage(response);
            }
        }

        /** Makes a service that streams responses stop. */
        @Override
        public boolean isCancelled() {
            return isDenied || super.isCancelled();
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!isDenied) {
                super.close(status, trailers);
            }
        }

        /** Synchronized, because a delayed half-close arrives on another thread than gRPC's callbacks. */
        private final class CheckingListener
                extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
            private boolean isCancelled;

            CheckingListener(Listener<Q> service) {
                super(service);
            }

            @Override
            public synchronized void onMessage(Q message) {
                if (request == null) { // gRPC rejects a second one.
                    request = message;
                }
                super.onMessage(message);
            }

            @Override
            public synchronized void onHalfClose() {
                if (!AccessRules.needsCurrentState(request)
                        && denialIn(node.local().latest()).isEmpty()) {
                    super.onHalfClose();
                } else {
                    node.readLinearizable().whenCompleteAsync(this::checkAgain, Context.current()::run);
                }
            }

            private synchronized void checkAgain(Store state, @Nullable Throwable failure) {
                if (isCancelled) {
                    return;
                } else if (failure != null) {
                    deny(failure);
                } else {
                    denialIn(state).ifPresentOrElse(CheckedCall.this::deny, super::onHalfClose);
                }
            }

            @Override
            public synchronized void onReady() {
                super.onReady();
            }

            @Override
            public synchronized void onCancel() {
                isCancelled = true;
                super.onCancel();
            }

            /** After a denial, the service must release what it holds for the call, as it does after a cancellation. */
            @Override
            public synchronized void onComplete() {
                if (isDenied) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }
        }
    }
}
