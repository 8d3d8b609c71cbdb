package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.Compare;
import com.ibm.etcd.api.DeleteRangeRequest;
import com.ibm.etcd.api.KeyValue;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.TxnResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.Cancellable;
import org.uitto.samples.etcd.auth.Credentials;

/**
 * The FIFO queue of a lock or an election: one key per waiter under a common prefix, and the oldest key is the holder.
 * The keys are the same as those of etcd and its client libraries, so they can all compete for one lock.
 */
final class WaiterQueue {
    /** The TTL of the lease that is created for a client that passes none. */
    private static final long DEFAULT_TTL_SECONDS = 60;

    private static final Comparator<KeyValue> BY_AGE = Comparator.comparingLong(KeyValue::getCreateRevision);

    private final EtcdNode node;

    WaiterQueue(EtcdNode node) {
        this.node = node;
    }

    /** A waiter's key, and the revision at which it became the holder. */
    record Holder(KeyValue key, long revision) {}

    /** One waiting client. Cancelling removes it from the queue. */
    final class Waiter {
        private final Credentials caller = Credentials.current();
        private final AtomicBoolean cancelled = new AtomicBoolean();
        private volatile Optional<KeyValue> own = Optional.empty();
        private volatile CompletableFuture<Store> turn = new CompletableFuture<>();

        void cancel() {
            cancelled.set(true);
            turn.cancel(false);
            own.ifPresent(this::leaveQueue);
        }

        private void leaveQueue(KeyValue key) {
            leave(caller, key.getKey(), key.getCreateRevision());
        }

        /**
         * Joins the queue, and completes when this waiter is the holder.
         *
         * @param lease 0 to create a lease, which is kept alive only while waiting
         */
        CompletionStage<Holder> join(ByteString name, long lease, ByteString value) {
            if (lease != 0) {
                return join(prefix(name), keyOf(name, lease), lease, value);
            }
            long newLease = LeaseService.newId();
            Cancellable keptAlive = node.every(
                    Duration.ofSeconds(DEFAULT_TTL_SECONDS / 3),
                    () -> node.execute(
                            caller,
                            RevisionedStore.Lives.class,
                            replyTo -> new RevisionedStore.KeepAlive(newLease, replyTo)));
            return LeaseService.grant(node, newLease, DEFAULT_TTL_SECONDS)
                    .thenCompose(_ -> join(prefix(name), keyOf(name, newLease), newLease, value))
                    .whenComplete((_, _) -> keptAlive.cancel());
        }

        private CompletionStage<Holder> join(ByteString prefix, ByteString key, long lease, ByteString value) {
            return execute(
                            caller,
                            TxnRequest.newBuilder()
                                    .addCompare(createdAt(key, 0))
                                    .addSuccess(RequestOp.newBuilder().setRequestPut(put(key, lease, value)))
                                    .addFailure(RequestOp.newBuilder()
                                            .setRequestRange(
                                                    RangeRequest.newBuilder().setKey(key)))
                                    .build())
                    .thenCompose(response -> {
                        long revision = response.getHeader().getRevision();
                        long created = response.getSucceeded()
                                ? revision
                                : response.getResponses(0)
                                        .getResponseRange()
                                        .getKvs(0)
                                        .getCreateRevision();
                        own = Optional.of(KeyValue.newBuilder()
                                .setKey(key)
                                .setCreateRevision(created)
                                .build());
                        return await(state -> state.revision() >= revision)
                                .thenCompose(state -> awaitTurn(state, prefix, created));
                    })
                    .thenApply(state -> place(state, key));
        }

        /**
         * Waits only for the immediate predecessor, as etcd does; otherwise every change would make each waiter scan
         * all others.
         */
        private CompletionStage<Store> awaitTurn(Store state, ByteString prefix, long created) {
            return all(state.latest(), prefix)
                    .filter(each -> each.getCreateRevision() < created)
                    .max(BY_AGE)
                    .map(before -> await(later -> !exists(later, before))
                            .thenCompose(later -> awaitTurn(later, prefix, created)))
                    .orElseGet(() -> CompletableFuture.completedStage(state));
        }

        private CompletionStage<Store> await(Predicate<Store> condition) {
            turn = node.local().when(condition);
            if (cancelled.get()) {
                cancel();
            }
            return turn;
        }

        private Holder place(Store state, ByteString key) {
            KeyValue held = state.latest().keys().get(key);
            if (held == null) {
                throw Status.UNKNOWN
                        .withDescription("mutex: session is expired")
                        .asRuntimeException();
            }
            return new Holder(held, state.revision());
        }
    }

    private static ByteString prefix(ByteString name) {
        return name.concat(ByteString.copyFromUtf8("/"));
    }

    private static ByteString keyOf(ByteString name, long lease) {
        return prefix(name).concat(ByteString.copyFromUtf8(Long.toHexString(lease)));
    }

    static PutRequest put(ByteString key, long lease, ByteString value) {
        return PutRequest.newBuilder()
                .setKey(key)
                .setLease(lease)
                .setValue(value)
                .build();
    }

    static Compare createdAt(ByteString key, long revision) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(Compare.CompareResult.EQUAL)
                .setCreateRevision(revision)
                .build();
    }

    CompletionStage<TxnResponse> execute(Credentials caller, TxnRequest request) {
        RequestCheck.check(request, Integer.MAX_VALUE); // The keys come from a client.
        return node.execute(
                        caller, RevisionedStore.Executed.class, replyTo -> new RevisionedStore.Write(request, replyTo))
                .thenApply(executed -> {
                    node.recordReturned(executed.response().getHeader().getRevision());
                    return executed.response();
                });
    }

    /** Returns the holder of {@code name} at {@code revision}. */
    static Optional<KeyValue> holder(Revision revision, ByteString name) {
        return first(revision, prefix(name));
    }

    private static Optional<KeyValue> first(Revision revision, ByteString prefix) {
        return all(revision, prefix).min(BY_AGE);
    }

    private static boolean exists(Store state, KeyValue key) {
        KeyValue found = state.latest().keys().get(key.getKey());
        return found != null && found.getCreateRevision() == key.getCreateRevision();
    }

    private static Stream<KeyValue> all(Revision revision, ByteString prefix) {
        return span(prefix).of(revision.keys()).values().stream();
    }

    /** Returns the range of the keys of all waiters for {@code name}. */
    static KeySpan keysOf(ByteString name) {
        return span(prefix(name));
    }

    private static KeySpan span(ByteString prefix) {
        byte[] end = prefix.toByteArray();
        end[end.length - 1]++; // The first key after the prefix.
        return new KeySpan(prefix, ByteString.copyFrom(end));
    }

    /**
     * Leaves the queue, unless the key has been recreated since.
     *
     * @param created the key's create revision
     */
    CompletionStage<TxnResponse> leave(Credentials caller, ByteString key, long created) {
        return execute(
                caller,
                TxnRequest.newBuilder()
                        .addCompare(createdAt(key, created))
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestDeleteRange(
                                        DeleteRangeRequest.newBuilder().setKey(key)))
                        .build());
    }
}
