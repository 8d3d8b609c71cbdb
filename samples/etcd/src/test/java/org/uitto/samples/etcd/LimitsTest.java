package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.samples.etcd.Requests.all;
import static org.uitto.samples.etcd.Requests.delete;
import static org.uitto.samples.etcd.Requests.put;

import com.ibm.etcd.api.Compare;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.samples.etcd.RevisionedStore.Command;
import org.uitto.samples.etcd.RevisionedStore.Event;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import scala.Function0;
import scala.concurrent.BlockContext;
import scala.concurrent.CanAwait;

/** The size limits of the store and its history. */
class LimitsTest {
    private static final String VALUE = "x".repeat(100);

    private static ReplicatedBehaviorTestKit<Command, Event, Store> store(Limits limits) {
        return ReplicatedBehaviorTestKit.of(new RevisionedStore(limits, _ -> {}));
    }

    private static ReplicatedBehaviorTestKit.Outcome<Event, Store> write(
            ReplicatedBehaviorTestKit<Command, Event, Store> store, Store state, TxnRequest request) {
        return store.handle(state, new RevisionedStore.Write(request, ReplicatedBehaviorTestKit.replyTo()));
    }

    @Test
    void compactsAutomaticallyByRevisionCount() {
        var store = store(new Limits(80, 1_000_000, 1_000_000, 1));
        Store state = store.emptyState();

        for (int i = 0; i < 1_000; i++) {
            state = write(store, state, all(put("k" + i % 7, VALUE))).state();
            assertTrue(state.revision() - state.oldest().number() <= 92, state::toString);
        }

        assertEquals(1_001, state.revision());
        assertEquals(7, state.latest().keys().size());
        assertEquals(state.compactedRevision(), state.oldest().number());
    }

    @Test
    void compactsAutomaticallyByHistorySize() {
        var store = store(new Limits(1_000_000, 10_000, 1_000_000, 1));
        Store state = store.emptyState();

        for (int i = 0; i < 1_000; i++) {
            state = write(store, state, all(put("k", VALUE))).state();
        }

        assertTrue(state.historyBytes() <= 11_500, state::toString);
        assertTrue(state.historyBytes() >= 9_000, state::toString);
    }

    @Test
    void acceptsWritesAgainAfterADelete() {
        var store = store(new Limits(1, 1, 1_000, 1));
        Store state = store.emptyState();
        for (int i = 0; i < 20; i++) {
            state = write(store, state, all(put("k" + i, VALUE))).state();
        }

        assertEquals(
                new RevisionedStore.Refused(EtcdError.NO_SPACE),
                write(store, state, all(put("more", VALUE))).reply());
        state = write(store, state, all(delete("k", "l"))).state();

        assertEquals(
                1,
                write(store, state, all(put("more", VALUE)))
                        .state()
                        .latest()
                        .keys()
                        .size());
    }

    @Test
    void refusesPutsButNotDeletesAtTheMemoryLimitOfANode() {
        var behavior = new RevisionedStore(new Limits(100, 1_000_000, 1_000_000, 1), _ -> {});
        var store = ReplicatedBehaviorTestKit.of(behavior);
        Store state = write(store, store.emptyState(), all(put("k", VALUE))).state();

        behavior.useMemoryLimit(() -> true);

        assertEquals(
                new RevisionedStore.Refused(EtcdError.NO_SPACE),
                write(store, state, all(put("more", VALUE))).reply());
        assertEquals(
                0,
                write(store, state, all(delete("k", "l")))
                        .state()
                        .latest()
                        .keys()
                        .size());
    }

    @Test
    void countsTheMemoryOverheadOfSmallKeys() {
        var store = store(new Limits(1, 1, 10_000, 1));
        Store state = store.emptyState();
        for (int i = 0; i < 60; i++) {
            state = write(store, state, all(put("k" + i, ""))).state();
        }

        assertEquals(
                new RevisionedStore.Refused(EtcdError.NO_SPACE),
                write(store, state, all(put("more", ""))).reply());
    }

    @Test
    void capsTheStoreAtAQuarterOfTheHeap(@TempDir Path folder) {
        Limits limits = EtcdSettings.of(EmbeddedEtcd.single(folder)
                        .withValue("uitto-etcd.store-bytes", ConfigValueFactory.fromAnyRef("1800 MiB"))
                        .resolve())
                .limits();

        assertEquals(Math.min(1800L << 20, Runtime.getRuntime().maxMemory() / 4), limits.storeBytes());
    }

    @Test
    void keepsTheHistoryWhenTheStoreIsFull() {
        var store = store(new Limits(100_000, 1_000_000, 1_000, 1));
        Store state = store.emptyState();
        for (int i = 0; i < 20; i++) {
            state = write(store, state, all(put("k" + i, VALUE))).state();
        }

        for (int i = 0; i < 10; i++) {
            state = write(store, state, all(delete("k" + i, ""))).state();
        }

        assertEquals(-1, state.compactedRevision());
    }

    @Tag("thorough")
    @Test
    void refusesATransactionThatScansTheStoreThousandsOfTimes() {
        var store = store(new Limits(100, 1 << 20, 1 << 30, 1));
        Store state = write(
                        store,
                        Store.EMPTY,
                        all(IntStream.range(0, 3_000)
                                .mapToObj(i -> put("k" + i, ""))
                                .toArray(RequestOp[]::new)))
                .state();
        Compare exists = Compare.newBuilder()
                .setKey(Requests.bytes("k"))
                .setRangeEnd(Requests.bytes("l"))
                .setResult(Compare.CompareResult.GREATER)
                .build();
        RequestOp.Builder filtered = Requests.range("k", "l", 0).toBuilder();
        filtered.getRequestRangeBuilder().setMinModRevision(9);

        for (TxnRequest.Builder scans : List.of(
                TxnRequest.newBuilder().addAllCompare(Collections.nCopies(64, exists)),
                TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(64, filtered.build())))) {
            TxnRequest nested = TxnRequest.newBuilder()
                    .addAllSuccess(Collections.nCopies(64, Requests.nested(scans.build())))
                    .build();
            assertTrue(write(store, state, scans.build()).reply() instanceof RevisionedStore.Executed);
            assertEquals(
                    new RevisionedStore.Refused(EtcdError.REQUEST_TOO_LARGE),
                    write(store, state, nested).reply());
        }
    }

    @Test
    void anIgnoredValueIsNotLogged() {
        Store state = TxnExecution.replay(Store.EMPTY, List.of(put("k", VALUE)));
        TxnExecution transaction = new TxnExecution(state, RequestBudget.onLeader(state));
        transaction.run(
                put("k", "").getRequestPut().toBuilder().setIgnoreValue(true).build());

        List<RequestOp> changes = transaction.changes();

        assertEquals("", changes.getFirst().getRequestPut().getValue().toStringUtf8());
        assertEquals(TxnExecution.replay(state, List.of(put("k", VALUE))), TxnExecution.replay(state, changes));
    }

    @Test
    void deletingAndCompactingManyKeysReleasesTheEventLoop() {
        Store state = TxnExecution.replay(
                Store.EMPTY,
                IntStream.range(0, 10_000).mapToObj(i -> put("k" + i, "")).toList());
        AtomicBoolean isReleased = new AtomicBoolean();
        BlockContext loop = new BlockContext() {
            @Override
            public <T> T blockOn(Function0<T> task, CanAwait permission) {
                isReleased.set(true);
                return task.apply();
            }
        };

        for (String end : List.of("k1", "l")) {
            Store deleted =
                    BlockContext.withBlockContext(loop, () -> TxnExecution.replay(state, List.of(delete("k", end))));
            assertEquals(end.equals("l"), isReleased.getAndSet(false));
            Store later = TxnExecution.replay(deleted, List.of(put("z", "")));
            BlockContext.withBlockContext(loop, () -> later.compacted(later.revision()));
            assertEquals(end.equals("l"), isReleased.getAndSet(false));
        }
    }
}
