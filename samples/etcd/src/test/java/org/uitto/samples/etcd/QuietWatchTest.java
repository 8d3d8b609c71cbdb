package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.samples.etcd.Requests.all;
import static org.uitto.samples.etcd.Requests.bytes;
import static org.uitto.samples.etcd.Requests.delete;
import static org.uitto.samples.etcd.Requests.put;

import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.WatchCreateRequest;
import com.typesafe.config.ConfigFactory;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.samples.etcd.RevisionedStore.Command;
import org.uitto.samples.etcd.RevisionedStore.Event;
import org.uitto.testkit.ReplicatedBehaviorTestKit;

/** A watch continues across compacted revisions if, and only if, it has missed nothing in them. */
class QuietWatchTest {
    private static final Limits LIMITS = new Limits(40, 1 << 20, 1 << 30, 1);

    private final ReplicatedBehaviorTestKit<Command, Event, Store> store =
            ReplicatedBehaviorTestKit.of(new RevisionedStore(LIMITS, _ -> {}));
    private Store state = store.emptyState();

    private void write(RequestOp... ops) {
        state = store.handle(state, new RevisionedStore.Write(all(ops), ReplicatedBehaviorTestKit.replyTo()))
                .state();
    }

    private void writeElsewhere() {
        for (int i = 0; i < 100; i++) {
            write(put("busy", "1"));
        }
    }

    private boolean continues(String key, String end, long revision) {
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(bytes(key))
                .setRangeEnd(bytes(end))
                .build();
        Watcher watcher = new Watcher(1, request, revision);
        assertTrue(watcher.isCompacted(state));
        return watcher.skipCompacted(state, 1);
    }

    @Test
    void neverSkipsAChange() {
        Random random = new Random(1);
        List<String> changed = new ArrayList<>(List.of("", "")); // By revision.
        while (state.revision() < 300) {
            String key = "k" + (100 + random.nextInt(150));
            write(random.nextBoolean() ? put(key, "1") : delete(key, ""));
            if (state.revision() == changed.size()) {
                changed.add(key);
            }
        }
        int oldest = (int) state.compactedRevision();

        for (int from = 2; from < oldest; from += 7) {
            for (int first = 100; first < 248; first++) {
                List<String> since = changed.subList(from, oldest + 1);
                assertEquals(!since.contains("k" + first), continues("k" + first, "", from));
                assertEquals(
                        !since.contains("k" + first) && !since.contains("k" + (first + 1)),
                        continues("k" + first, "k" + (first + 2), from));
            }
        }
    }

    @Test
    void continuesWhileManyOtherKeysComeAndGo() {
        write(put("services/a", "1"), put("jobs/a", "1"));
        long from = state.revision() + 1;
        write(delete("jobs/a", ""));

        for (int batch = 0; batch < 60; batch++) {
            RequestOp[] puts = new RequestOp[50];
            for (int i = 0; i < puts.length; i++) {
                puts[i] = put("locks/" + Integer.toHexString((batch * 50 + i) * 0x9E3779B1), "1");
            }
            write(puts);
            write(delete("locks/", "locks0"));
        }
        writeElsewhere();

        assertTrue(state.discardedDeletions().prefixes().size() <= DiscardedDeletions.MAX_PREFIXES);
        assertTrue(continues("services/", "services0", from));
        assertFalse(continues("jobs/", "jobs0", from));
        for (int i = 0; i < 3_000; i++) {
            assertFalse(continues("locks/" + Integer.toHexString(i * 0x9E3779B1), "", from));
        }
    }

    @Test
    void cancelsAWatchFromBeforeARestore() {
        write(put("quiet", "1"));
        state = state.bumped(1_000);
        writeElsewhere();

        Watcher watcher = new Watcher(
                1, WatchCreateRequest.newBuilder().setKey(bytes("quiet")).build(), 5);

        assertFalse(watcher.skipCompacted(state, 1_000));
        assertFalse(continues("q", "r", 5));
    }

    @Test
    void tellsAutomaticCompactionFromThatOfAClient() {
        writeElsewhere();
        assertTrue(LIMITS.isHistoryFull(state));

        assertFalse(LIMITS.isHistoryFull(state.compacted(state.revision() - 10)));
    }

    @Tag("thorough")
    @Test
    void aStoreFromBeforeVersion3StartsASummaryThatSnapshotsContain() throws Exception {
        ActorSystem system = ActorSystem.create("snapshots", ConfigFactory.parseResources("etcd-kryo.conf"));
        try (InputStream old = Objects.requireNonNull(getClass().getResourceAsStream("store-of-version-2.bin"))) {
            var kryo = (SerializerWithStringManifest)
                    SerializationExtension.get(system).findSerializerFor(state);
            state = (Store) kryo.fromBinary(old.readAllBytes(), "1100");
            assertEquals(48, state.revision());
            assertTrue(state.replicatedDeletions().isEmpty());
            assertFalse(continues("jobs/", "jobs0", 3), "Revision 3 has deleted jobs/a");

            writeElsewhere();
            write(put("jobs/a", "1"));
            long from = state.revision() + 1;
            write(delete("jobs/a", ""));
            writeElsewhere();
            Store saved = state;
            state = (Store) kryo.fromBinary(kryo.toBinary(saved), kryo.manifest(saved));

            assertEquals(saved, state);
            assertTrue(continues("services/", "services0", from));
            assertFalse(continues("jobs/", "jobs0", from));
        } finally {
            system.terminate();
        }
    }
}
