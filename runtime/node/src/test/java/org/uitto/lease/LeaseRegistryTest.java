package org.uitto.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.await;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.lease.LeaseCommand.Acquire;
import org.uitto.lease.LeaseCommand.Release;
import org.uitto.lease.LeaseCommand.Renew;
import org.uitto.lease.LeaseReply.Held;
import org.uitto.lease.LeaseReply.NotHeld;
import org.uitto.lease.LeaseReply.Taken;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.Lineages;

/** Tests which owner is granted a lease, and when. All members share a clock that the test controls. */
class LeaseRegistryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(60);
    private static final LeaseOwner X = new LeaseOwner("x", 1, 1);
    private static final LeaseOwner Y = new LeaseOwner("y", 2, 1);

    private final AtomicLong clockNanos = new AtomicLong(5_000);
    private final AtomicLong timeOfDayMillis = new AtomicLong(1_000);
    private final List<LeaseRegistry> behaviors = new CopyOnWriteArrayList<>();
    private LoopbackCluster cluster;
    private ActorSystem<Void> system;
    private ActorRef<LeaseCommand> registry;

    @BeforeEach
    void start() throws IOException {
        startCluster("a");
    }

    /** Starts the registry on these members. Requests go to the first. */
    private void startCluster(String... nodes) throws IOException {
        cluster = new LoopbackCluster(
                ConfigFactory.parseString("uitto.log.journal = \"pekko.persistence.journal.inmem\""), nodes);
        for (String node : nodes) {
            start(cluster.startNode(node));
        }
        system = cluster.system(nodes[0]);
        registry = start(system);
    }

    private ActorRef<LeaseCommand> start(ActorSystem<Void> node) {
        return Raft.get(node).start(ReplicatedActor.of("leases", () -> {
            LeaseRegistry behavior = new LeaseRegistry(clockNanos::get, timeOfDayMillis::get);
            behaviors.add(behavior);
            return behavior;
        }));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private LeaseReply ask(Function<ActorRef<LeaseReply>, LeaseCommand> question) throws Exception {
        CompletionStage<LeaseReply> reply = AskPattern.ask(registry, question::apply, ASK_TIMEOUT, system.scheduler());
        return reply.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private LeaseReply acquire(LeaseOwner owner) throws Exception {
        return ask(replyTo -> new Acquire("lease", owner, TIMEOUT, replyTo));
    }

    private LeaseReply renew(LeaseOwner owner) throws Exception {
        return ask(replyTo -> new Renew("lease", owner, replyTo));
    }

    private LeaseReply release(LeaseOwner owner) throws Exception {
        return ask(replyTo -> new Release("lease", owner, replyTo));
    }

    /** Waits until the replica has passed on the real lineage, which would otherwise replace that of the test. */
    private void awaitOwnLineage() throws Exception {
        ask(replyTo -> new Acquire("other", X, TIMEOUT, replyTo));
        await().until(
                        () -> (LeaseReply.Fenced) ask(replyTo -> new LeaseCommand.Fence("other", X, replyTo)),
                        fenced -> fenced.token().history() != 0);
    }

    private void advance(Duration time) {
        clockNanos.addAndGet(time.toNanos());
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoredRegistryGrantsNothingForOneTimeout(boolean byTimeOfDay) throws Exception {
        assertEquals(new NotHeld(), renew(X));
        awaitOwnLineage();
        behaviors.forEach(behavior -> behavior.onLineage(Lineages.RESTORED));

        assertEquals(Taken.class, acquire(Y).getClass());
        if (byTimeOfDay) {
            timeOfDayMillis.addAndGet(TIMEOUT.toMillis());
        } else {
            advance(TIMEOUT);
        }

        assertEquals(new Held(), acquire(Y));
    }

    @Test
    void grantsNoOtherOwnerBeforeTheLeaseExpires() throws Exception {
        assertEquals(new Held(), acquire(X));
        assertEquals(new Held(), acquire(X), "acquiring is idempotent");
        advance(TIMEOUT.minusNanos(1));
        assertEquals(new Taken("x"), acquire(Y));
        assertEquals(new Held(), renew(X), "renewable until another owner acquires it");
        advance(TIMEOUT.minusNanos(1));
        assertEquals(new Taken("x"), acquire(Y));
        assertEquals(new NotHeld(), renew(Y));

        advance(Duration.ofNanos(1));

        assertEquals(new Held(), acquire(Y));
        assertEquals(new NotHeld(), renew(X));
        assertEquals(new Taken("y"), acquire(new LeaseOwner("x", 1, 2)));
    }

    @Test
    void aReleasedLeaseIsAvailableImmediately() throws Exception {
        acquire(X);
        assertEquals(new NotHeld(), release(Y));
        assertEquals(new Taken("x"), acquire(Y));

        assertEquals(new NotHeld(), release(X));

        assertEquals(new NotHeld(), renew(X));
        assertEquals(new Held(), acquire(Y));
    }

    @Tag("thorough")
    @Test
    void ignoresLateMessagesOfAnEarlierAttempt() throws Exception {
        LeaseOwner second = new LeaseOwner("x", 1, 2);
        acquire(X);
        assertEquals(new Held(), acquire(second));

        assertEquals(new NotHeld(), release(X));
        assertEquals(new Taken("x"), acquire(X));
        assertEquals(new NotHeld(), renew(X));

        assertEquals(new Held(), renew(second));
        assertEquals(
                new NotHeld(),
                release(new LeaseOwner("x", 1, 3)),
                "a later attempt releases the grant of an earlier one");
        assertEquals(new NotHeld(), renew(second));
    }

    @Tag("thorough")
    @Test
    void aRestartedOwnerTakesOverItsLease() throws Exception {
        LeaseOwner restarted = new LeaseOwner("x", 7, 1);
        acquire(X);

        assertEquals(new Held(), acquire(restarted));

        assertEquals(new NotHeld(), renew(X));
        assertEquals(new NotHeld(), release(X));
        assertEquals(new Held(), renew(restarted));
        assertEquals(new Taken("x"), acquire(Y));
    }

    @Tag("thorough")
    @Test
    void leasesAreIndependent() throws Exception {
        acquire(X);

        assertEquals(new Held(), ask(replyTo -> new Acquire("other", Y, TIMEOUT, replyTo)));
        assertEquals(new NotHeld(), ask(replyTo -> new Renew("other", X, replyTo)));
        assertEquals(new Held(), renew(X));
    }

    @Tag("thorough")
    @Test
    void aNewLeaderCountsFromWhenItWasElected() throws Exception {
        cluster.close();
        startCluster("a", "b");
        acquire(X);
        advance(TIMEOUT.minusNanos(1));

        transferLeadership();
        assertEquals(new NotHeld(), renew(Y)); // Ensures that the new leader has started.

        advance(Duration.ofNanos(2));
        assertEquals(new Taken("x"), acquire(Y));
        advance(TIMEOUT.minusNanos(2));
        assertEquals(new Held(), acquire(Y));
    }

    /** Retries, because on a busy machine the transfer may time out. */
    private void transferLeadership() throws Exception {
        TransferOutcome outcome = waitAtMost(ASK_TIMEOUT)
                .until(
                        () -> Raft.get(system)
                                .operations()
                                .transferLeadership("leases", Optional.empty(), ASK_TIMEOUT)
                                .toCompletableFuture()
                                .get(90, TimeUnit.SECONDS),
                        attempt -> attempt.result() != TransferOutcome.Result.ABANDONED);
        assertEquals(TransferOutcome.Result.TRANSFERRED, outcome.result());
    }
}
