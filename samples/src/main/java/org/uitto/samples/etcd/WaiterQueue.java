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

/**
 * Those who want a lock or an election, in the order in which they came: a key for each, under one name, of which the oldest has it.
 * The same keys as etcd's and its clients' own, so that all of them can take part.
 */
final class WaiterQueue {
    /** How long a lease lives that was made for somebody who brought none. */
    private static final long OWN_TTL_SECONDS = 60;

    private static final Comparator<KeyValue> BY_AGE = Comparator.comparingLong(KeyValue::getCreateRevision);

    private final EtcdNode node;

    WaiterQueue(EtcdNode node) {
        this.node = node;
    }

    /** A place in the line, and the revision at which its turn has come. */
    record Place(KeyValue key, long revision) {}

    /** Somebody who waits. Whoever gives up is taken out of the line. */
    final class Waiting {
        private final AtomicBoolean gaveUp = new AtomicBoolean();
        private volatile Optional<KeyValue> own = Optional.empty();
        private volatile CompletableFuture<Store> turn = new CompletableFuture<>();

        void giveUp() {
            gaveUp.set(true);
            turn.cancel(false);
            own.ifPresent(this::leaveLine);
        }

        private void leaveLine(KeyValue key) {
            leave(key.getKey(), key.getCreateRevision());
        }

        /**
         * Done when it is its turn.
         *
         * @param lease 0: one is made, which nobody keeps alive once it is its turn
         */
        CompletionStage<Place> come(ByteString name, long lease, ByteString value) {
            if (lease != 0) {
                return come(prefix(name), keyOf(name, lease), lease, value);
            }
            long made = LeaseService.newId();
            Cancellable keptAlive =
                    node.every(Duration.ofSeconds(OWN_TTL_SECONDS / 3), () -> LeaseService.keepAlive(node, made));
            return LeaseService.grant(node, made, OWN_TTL_SECONDS)
                    .thenCompose(granted -> come(prefix(name), keyOf(name, made), made, value))
                    .whenComplete((place, failure) -> keptAlive.cancel());
        }

        private CompletionStage<Place> come(ByteString prefix, ByteString key, long lease, ByteString value) {
            return execute(TxnRequest.newBuilder()
                            .addCompare(createdAt(key, 0))
                            .addSuccess(RequestOp.newBuilder().setRequestPut(put(key, lease, value)))
                            .addFailure(RequestOp.newBuilder()
                                    .setRequestRange(RangeRequest.newBuilder().setKey(key)))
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

        /** Looks at the one before it only, as etcd does: else all who wait would look at all others after each change. */
        private CompletionStage<Store> awaitTurn(Store state, ByteString prefix, long created) {
            return all(state.latest(), prefix)
                    .filter(each -> each.getCreateRevision() < created)
                    .max(BY_AGE)
                    .map(before -> await(later -> !isThere(later, before))
                            .thenCompose(later -> awaitTurn(later, prefix, created)))
                    .orElseGet(() -> CompletableFuture.completedStage(state));
        }

        private CompletionStage<Store> await(Predicate<Store> condition) {
            turn = node.local().when(condition);
            if (gaveUp.get()) {
                giveUp();
            }
            return turn;
        }

        private Place place(Store state, ByteString key) {
            KeyValue held = state.latest().keys().get(key);
            if (held == null) {
                throw Status.UNKNOWN
                        .withDescription("mutex: session is expired")
                        .asRuntimeException();
            }
            return new Place(held, state.revision());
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

    CompletionStage<TxnResponse> execute(TxnRequest request) {
        RequestCheck.check(request); // It has keys that a client has given.
        return node.execute(RevisionedStore.Executed.class, replyTo -> new RevisionedStore.Write(request, replyTo))
                .thenApply(executed -> {
                    node.recordReturned(executed.response().getHeader().getRevision());
                    return executed.response();
                });
    }

    /** Whose turn it was under {@code name} at {@code revision}. */
    static Optional<KeyValue> holder(Revision revision, ByteString name) {
        return first(revision, prefix(name));
    }

    private static Optional<KeyValue> first(Revision revision, ByteString prefix) {
        return all(revision, prefix).min(BY_AGE);
    }

    private static boolean isThere(Store state, KeyValue key) {
        KeyValue found = state.latest().keys().get(key.getKey());
        return found != null && found.getCreateRevision() == key.getCreateRevision();
    }

    private static Stream<KeyValue> all(Revision revision, ByteString prefix) {
        byte[] end = prefix.toByteArray();
        end[end.length - 1]++; // Behind the slash.
        return new KeySpan(prefix, ByteString.copyFrom(end)).of(revision.keys()).values().stream();
    }

    /**
     * Leaves the line, unless the key is no longer the same.
     *
     * @param created the revision that made the key
     */
    CompletionStage<TxnResponse> leave(ByteString key, long created) {
        return execute(TxnRequest.newBuilder()
                .addCompare(createdAt(key, created))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)))
                .build());
    }
}
