package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The jetcd client against an embedded node. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
class JetcdTest {
    private EmbeddedEtcd etcd;
    private Client client;

    @BeforeAll
    void start(@TempDir Path folder) {
        etcd = EmbeddedEtcd.start(folder);
        client = Client.builder().endpoints(etcd.endpoint()).build();
    }

    @AfterAll
    void stop() {
        client.close();
        etcd.close();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    @Test
    void aTransactionPutsAKeyOnlyIfAbsent() throws Exception {
        KV kv = client.getKVClient();

        assertTrue(claim(kv, "claim", "ann").isSucceeded());
        TxnResponse second = claim(kv, "claim", "bob");

        assertFalse(second.isSucceeded());
        assertEquals(
                bytes("ann"),
                second.getGetResponses().getFirst().getKvs().getFirst().getValue());
    }

    private static TxnResponse claim(KV kv, String key, String owner) throws Exception {
        Txn txn = kv.txn();
        return txn.If(new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.version(0)))
                .Then(Op.put(bytes(key), bytes(owner), PutOption.DEFAULT))
                .Else(Op.get(bytes(key), GetOption.DEFAULT))
                .commit()
                .get();
    }

    @Test
    void watchesFromAnEarlierRevisionOn() throws Exception {
        KV kv = client.getKVClient();
        long first = kv.put(bytes("watched/a"), bytes("1")).get().getHeader().getRevision();
        kv.put(bytes("beside"), bytes("x")).get();
        kv.delete(bytes("watched/a")).get();
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        WatchOption option =
                WatchOption.builder().withRevision(first).isPrefix(true).build();

        try (var watcher = client.getWatchClient()
                .watch(
                        bytes("watched/"),
                        option,
                        response -> response.getEvents()
                                .forEach(event -> seen.add(event.getEventType() + " "
                                        + event.getKeyValue().getValue())))) {
            kv.put(bytes("watched/b"), bytes("2")).get();

            assertEquals(List.of("PUT 1", "DELETE ", "PUT 2"), List.of(next(seen), next(seen), next(seen)));
            assertFalse(watcher.isClosed());
        }
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(60, TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("Timed out waiting for the next event");
        }
        return next;
    }

    @Tag("thorough")
    @Test
    void deletesKeysWhenTheirLeaseExpires() throws Exception {
        KV kv = client.getKVClient();
        long now = kv.get(bytes("leased")).get().getHeader().getRevision();
        WatchOption later = WatchOption.builder().withRevision(now + 1).build();
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();

        try (var watcher = client.getWatchClient()
                .watch(
                        bytes("leased"),
                        later,
                        response -> response.getEvents()
                                .forEach(event -> seen.add(event.getEventType().toString())))) {
            putWithShortLease(bytes("leased"));
            assertEquals(List.of("PUT", "DELETE"), List.of(next(seen), next(seen)));
            assertFalse(watcher.isClosed());
        }
        assertEquals(0, kv.get(bytes("leased")).get().getCount());
    }

    /** Retries, because on a busy machine the lease may expire before the put. */
    private void putWithShortLease(ByteSequence key) throws Exception {
        boolean isStored = false;
        while (!isStored) {
            long lease = client.getLeaseClient().grant(2).get().getID();
            try {
                PutOption leased = PutOption.builder().withLeaseId(lease).build();
                client.getKVClient().put(key, bytes("1"), leased).get();
                isStored = true;
            } catch (ExecutionException e) {
                assertTrue(String.valueOf(e.getMessage()).contains("requested lease not found"), e::toString);
            }
        }
    }

    @Test
    void grantsALockToOneClientAtATime() throws Exception {
        long ann = client.getLeaseClient().grant(60).get().getID();
        long bob = client.getLeaseClient().grant(60).get().getID();

        ByteSequence held =
                client.getLockClient().lock(bytes("door"), ann).get().getKey();
        CompletableFuture<LockResponse> waiting = client.getLockClient().lock(bytes("door"), bob);
        awaitKeys("door/", 2);
        assertFalse(waiting.isDone());
        client.getLockClient().unlock(held).get();

        assertEquals(bytes("door/" + Long.toHexString(bob)), waiting.get().getKey());
    }

    @Test
    void skipsALockWaiterWhoseLeaseWasRevoked() throws Exception {
        long ann = client.getLeaseClient().grant(60).get().getID();
        long bob = client.getLeaseClient().grant(60).get().getID();
        long cat = client.getLeaseClient().grant(60).get().getID();
        ByteSequence held =
                client.getLockClient().lock(bytes("gate"), ann).get().getKey();
        CompletableFuture<LockResponse> second = client.getLockClient().lock(bytes("gate"), bob);
        awaitKeys("gate/", 2);
        CompletableFuture<LockResponse> third = client.getLockClient().lock(bytes("gate"), cat);
        awaitKeys("gate/", 3);

        client.getLeaseClient().revoke(bob).get();
        awaitKeys("gate/", 2);
        assertFalse(third.isDone());
        client.getLockClient().unlock(held).get();

        assertEquals(bytes("gate/" + Long.toHexString(cat)), third.get().getKey());
        assertThrows(ExecutionException.class, second::get);
    }

    private void awaitKeys(String prefix, int count) throws Exception {
        GetOption counted =
                GetOption.builder().isPrefix(true).withCountOnly(true).build();
        await().until(() ->
                client.getKVClient().get(bytes(prefix), counted).get().getCount() == count);
    }

    @Test
    void electsCandidatesInCampaignOrder() throws Exception {
        long ann = client.getLeaseClient().grant(60).get().getID();
        long bob = client.getLeaseClient().grant(60).get().getID();
        ByteSequence office = bytes("office");
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();

        LeaderKey elected = client.getElectionClient()
                .campaign(office, ann, bytes("ann"))
                .get()
                .getLeader();
        client.getElectionClient().observe(office, new LeaderListener(seen));
        assertEquals("ann", next(seen));
        var campaign = client.getElectionClient().campaign(office, bob, bytes("bob"));
        client.getElectionClient().proclaim(elected, bytes("ann, again")).get();
        assertEquals("ann, again", next(seen));
        client.getElectionClient().resign(elected).get();

        assertEquals(bob, campaign.get().getLeader().getLease());
        assertEquals("bob", next(seen));
        assertEquals(
                bytes("bob"),
                client.getElectionClient().leader(office).get().getKv().getValue());
    }

    @Test
    void observersSeeEveryProclamation() throws Exception {
        long ann = client.getLeaseClient().grant(60).get().getID();
        ByteSequence office = bytes("busy office");
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        var election = client.getElectionClient();
        LeaderKey elected = election.campaign(office, ann, bytes("ann")).get().getLeader();
        election.observe(office, new LeaderListener(seen));
        assertEquals("ann", next(seen));

        for (int i = 0; i < 50; i++) {
            election.proclaim(elected, bytes("ann " + i)).get();
        }

        for (int i = 0; i < 50; i++) {
            assertEquals("ann " + i, next(seen));
        }
    }

    private record LeaderListener(BlockingQueue<String> seen) implements io.etcd.jetcd.Election.Listener {
        @Override
        public void onNext(LeaderResponse response) {
            seen.add(response.getKv().getValue().toString());
        }

        @Override
        public void onError(Throwable failure) {
            // The client was closed.
        }

        @Override
        public void onCompleted() {
            seen.add("completed");
        }
    }
}
