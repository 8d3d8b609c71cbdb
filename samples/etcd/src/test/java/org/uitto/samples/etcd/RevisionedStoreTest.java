package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.samples.etcd.Requests.all;
import static org.uitto.samples.etcd.Requests.delete;
import static org.uitto.samples.etcd.Requests.ifVersion;
import static org.uitto.samples.etcd.Requests.nested;
import static org.uitto.samples.etcd.Requests.put;
import static org.uitto.samples.etcd.Requests.range;

import com.ibm.etcd.api.RequestOp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.internal.testing.Seeds;
import org.uitto.log.NodeId;
import org.uitto.samples.etcd.RevisionedStore.Answer;
import org.uitto.samples.etcd.RevisionedStore.Command;
import org.uitto.samples.etcd.RevisionedStore.Event;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.TestKitReport;

/** The store on simulated clusters, against a model that keeps a copy of everything for each revision. */
@Tag("thorough")
class RevisionedStoreTest {
    private static final Limits AMPLE = new Limits(1_000_000, 1L << 30, 1L << 30, 1);

    private static ReplicatedTestKit<Command, Event, Store> store() {
        return ReplicatedTestKit.of(RevisionedStore.NAME, () -> new RevisionedStore(AMPLE, _ -> {}));
    }

    private static ReplicatedTestKit<Command, Event, Store> busyStore() {
        return store().nodes(3)
                .clients(3)
                .commands((random, replyTo) -> randomCommand(random, replyTo.narrow()))
                .faults(Faults.random())
                .diagramsIn(Path.of("target", "testkit"));
    }

    private static Command randomCommand(SeededRandom random, ActorRef<Answer> replyTo) {
        if (random.chance(0.05)) {
            return new RevisionedStore.Compact(random.between(1, 12), replyTo);
        } else if (random.chance(0.2)) {
            return new RevisionedStore.Write(
                    ifVersion(key(random), random.between(0, 2), ops(random), ops(random)), replyTo);
        } else if (random.chance(0.2)) {
            return new RevisionedStore.Write(
                    all(range("a", "z", 0), nested(ifVersion(key(random), 1, ops(random), List.of()))), replyTo);
        } else if (random.chance(0.2)) {
            return new RevisionedStore.Put(put(key(random), "p").getRequestPut(), replyTo);
        }
        return new RevisionedStore.Write(all(op(random)), replyTo);
    }

    private static String key(SeededRandom random) {
        return String.valueOf((char) ('a' + random.between(0, 3)));
    }

    private static RequestOp op(SeededRandom random) {
        if (random.chance(0.5)) {
            return put(key(random), "v" + random.between(0, 99));
        } else if (random.chance(0.4)) {
            return delete(key(random), random.chance(0.5) ? "" : "c");
        }
        return range(key(random), random.chance(0.5) ? "" : "z", random.chance(0.3) ? random.between(1, 15) : 0);
    }

    private static List<RequestOp> ops(SeededRandom random) {
        return List.of(range("b", "d", 0), put(key(random), "t"), range("a", "z", 0));
    }

    @Tag(Seeds.TAG)
    @Test
    void matchesTheModelUnderFaults() {
        TestKitReport report = busyStore().seeds(1, Seeds.count(2, 12)).check(Models.of(new ReferenceModel()));

        assertTrue(report.answeredCount() > Seeds.count(16, 100), report::toString);
    }

    @Tag("long")
    @Test
    void matchesTheModelUnderManySeeds() {
        TestKitReport report = busyStore().seeds(100, 200).check(Models.of(new ReferenceModel()));

        assertTrue(report.answeredCount() > 1_000, report::toString);
    }

    @Test
    void neverExpiresALeaseEarly() {
        var store = ReplicatedBehaviorTestKit.of(new RevisionedStore(AMPLE, _ -> {}));
        Store state = store.handle(
                        store.emptyState(), new RevisionedStore.Grant(7, 2, ReplicatedBehaviorTestKit.replyTo()))
                .state();
        for (int i = 0; i < 4; i++) {
            state = store.handle(state, new RevisionedStore.Tick()).state();
        }

        assertNotNull(state.lease(7));
        assertNull(store.handle(state, new RevisionedStore.Tick()).state().lease(7));
    }

    @Test
    void expiresALeaseAndItsKeysUnlessKeptAlive() {
        Store[] seen = {Store.EMPTY};
        ReplicatedTestKit.of(
                        RevisionedStore.NAME,
                        () -> new RevisionedStore(AMPLE, state -> {
                            if (state.position() > seen[0].position()) {
                                seen[0] = state;
                            }
                        }))
                .script(run -> {
                    seen[0] = Store.EMPTY;
                    run.<Answer>done("alice", replyTo -> new RevisionedStore.Grant(7, 3, replyTo));
                    run.<Answer>done("alice", replyTo -> new RevisionedStore.Grant(8, 3, replyTo));
                    run.<Answer>done(
                            "alice",
                            replyTo ->
                                    new RevisionedStore.Write(all(put("kept", "1", 7), put("left", "1", 8)), replyTo));
                    for (int i = 0; i < 8; i++) {
                        if (i == 3) {
                            NodeId leader = run.leader();
                            run.crash(leader);
                            run.leader();
                            run.restart(leader);
                        }
                        run.<Answer>done("alice", replyTo -> new RevisionedStore.KeepAlive(7, replyTo));
                        run.runFor(Duration.ofSeconds(1));
                    }

                    assertNotNull(seen[0].latest().keys().get(Requests.bytes("kept")));
                    assertNull(seen[0].latest().keys().get(Requests.bytes("left")));
                    assertNull(seen[0].lease(8));

                    run.runFor(Duration.ofSeconds(5));

                    assertEquals(0, seen[0].leases().size());
                    assertTrue(seen[0].latest().keys().isEmpty());
                })
                .seeds(1, 5)
                .check(Models.none());
    }
}
