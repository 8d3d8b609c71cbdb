package org.uitto.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.FutureConverters;

/** Tests Pekko's lease contract through {@code LeaseProvider}, on members whose settings start the registry. */
@Tag("acceptance")
class PekkoLeaseTest {
    private static final Config SETTINGS = ConfigFactory.parseString("""
            uitto.log.journal = "pekko.persistence.journal.inmem"
            pekko.actor.typed.extensions = ["org.uitto.lease.Leases$Id"]
            uitto.proxy.give-up-after = 60s
            uitto.lease { heartbeat-timeout = 120s, stop-margin = 30s, lease-operation-timeout = 60s }
            """);
    private static final Config SHORT_LIVED = ConfigFactory.parseString(
                    "uitto.lease { heartbeat-interval = 200ms, heartbeat-timeout = 3s, stop-margin = 1s }")
            .withFallback(SETTINGS);

    private static Lease lease(ActorSystem<?> system, String owner) {
        return LeaseProvider.get(system).getLease("lease", "uitto.lease", owner);
    }

    private static boolean outcome(CompletionStage<Boolean> of) throws Exception {
        return of.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    @Test
    void aLeaseHasOneOwnerUntilItIsReleased() throws Exception {
        try (LoopbackMembers members = new LoopbackMembers(SETTINGS, "a", "b", "c")) {
            Lease onA = lease(members.system("a"), "x");
            Lease onB = lease(members.system("b"), "y");
            Lease outside = lease(members.startClient("client"), "z");
            assertFalse(onA.checkLease());

            acquireEventually(onA, _ -> {});
            assertTrue(onA.checkLease());
            assertTrue(outcome(onA.acquire()), "the owner may acquire it again");
            assertFalse(outcome(onB.acquire()));
            assertFalse(outcome(outside.acquire(_ -> {})));
            assertFalse(onB.checkLease());
            assertTrue(outcome(onB.release()), "releasing succeeds for a non-owner");
            assertTrue(onA.checkLease());

            assertTrue(outcome(onA.release()));
            assertFalse(onA.checkLease());
            assertTrue(outcome(outside.acquire()));
            assertFalse(outcome(onA.acquire()));
            assertEquals("x", onA.getSettings().ownerName());
        }
    }

    private static Optional<FencingToken> token(Lease lease) throws Exception {
        return ((ReplicatedLease) lease).fencingToken().toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    @Tag("thorough")
    @Test
    void onlyTheOwnerGetsAFencingTokenAndTheNextOwnersIsGreater() throws Exception {
        try (LoopbackMembers members = new LoopbackMembers(SETTINGS, "a")) {
            Lease first = lease(members.system("a"), "x");
            Lease second = lease(members.startClient("client"), "y");
            acquireEventually(first, _ -> {});
            FencingToken earlier = token(first).orElseThrow();
            assertEquals(Optional.empty(), token(second));

            assertTrue(outcome(first.release()));
            assertTrue(outcome(second.acquire()));

            FencingToken later = token(second).orElseThrow();
            assertTrue(later.compareTo(earlier) > 0, later + " after " + earlier);
            assertTrue(later.term() > 0 && later.history() > 0, later::toString);
            assertEquals(Optional.empty(), token(first));
        }
    }

    @Tag("thorough")
    @Test
    void supportsTheScalaApi() throws Exception {
        try (LoopbackMembers members = new LoopbackMembers(SETTINGS, "a")) {
            org.apache.pekko.coordination.lease.scaladsl.Lease lease =
                    org.apache.pekko.coordination.lease.scaladsl.LeaseProvider.get(members.system("a"))
                            .getLease("lease", "uitto.lease", "x");

            assertEquals(
                    true,
                    FutureConverters.asJava(lease.acquire())
                            .toCompletableFuture()
                            .get(60, TimeUnit.SECONDS));
            assertTrue(lease.checkLease());
            assertEquals(
                    true,
                    FutureConverters.asJava(lease.release())
                            .toCompletableFuture()
                            .get(60, TimeUnit.SECONDS));
            assertFalse(lease.checkLease());
        }
    }

    @Tag("thorough")
    @Test
    void anOwnerWithoutAQuorumLosesTheLeaseAndCannotReacquire() throws Exception {
        Config impatient = ConfigFactory.parseString("uitto.lease.lease-operation-timeout = 1s")
                .withFallback(SHORT_LIVED);
        try (LoopbackMembers members = new LoopbackMembers(impatient, "a", "b", "c")) {
            Lease lease = lease(members.system("a"), "x");
            CompletableFuture<Optional<Throwable>> loss = new CompletableFuture<>();
            acquireEventually(lease, loss::complete);

            members.stop("b");
            members.stop("c");

            String reason =
                    String.valueOf(loss.get(60, TimeUnit.SECONDS).orElseThrow().getMessage());
            assertTrue(reason.startsWith("The lease lease of x could not be renewed for 2 s"), reason);
            assertFalse(lease.checkLease());
            ExecutionException failure = assertThrows(ExecutionException.class, () -> outcome(lease.acquire()));
            assertInstanceOf(LeaseTimeoutException.class, failure.getCause());
        }
    }

    /** Retries, because the group may have no leader yet, and a grant that arrives too late is discarded. */
    static void acquireEventually(Lease lease, Consumer<Optional<Throwable>> onLoss) throws Exception {
        waitAtMost(Duration.ofSeconds(90))
                .alias("the lease is acquired")
                .ignoreExceptionsMatching(
                        e -> e instanceof ExecutionException && e.getCause() instanceof LeaseTimeoutException)
                .until(() -> outcome(lease.acquire(onLoss)));
    }

    @Test
    @Tag("thorough")
    void anotherOwnerEventuallyAcquiresACrashedOwnersLease() throws Exception {
        try (LoopbackMembers members = new LoopbackMembers(SHORT_LIVED, "a", "b", "c")) {
            acquireEventually(lease(members.startClient("client"), "x"), _ -> {});

            members.stop("client");

            acquireEventually(lease(members.system("a"), "y"), _ -> {});
        }
    }

    @Tag("thorough")
    @Test
    void rejectsInconsistentTimeouts() throws Exception {
        try (LoopbackMembers members = new LoopbackMembers(
                ConfigFactory.parseString("uitto.lease.stop-margin = 1s").withFallback(SETTINGS), "a")) {
            ConfigurationException refused =
                    assertThrows(ConfigurationException.class, () -> lease(members.system("a"), "x"));

            String message = String.valueOf(refused.getMessage());
            assertTrue(message.startsWith("uitto.lease.stop-margin (String: 1): 1 s is less than 10 %"), message);
            assertTrue(message.contains("at least 12 s"), message);
        }
        try (LoopbackMembers members = new LoopbackMembers(
                ConfigFactory.parseString("uitto.lease.stop-margin = 118s").withFallback(SETTINGS), "a")) {
            ConfigurationException refused =
                    assertThrows(ConfigurationException.class, () -> lease(members.system("a"), "x"));

            assertTrue(String.valueOf(refused.getMessage()).contains("less than two heartbeat-intervals"));
        }
    }
}
