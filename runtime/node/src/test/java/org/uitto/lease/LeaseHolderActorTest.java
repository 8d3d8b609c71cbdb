package org.uitto.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.uitto.lease.LeaseCommand.Acquire;
import org.uitto.lease.LeaseCommand.Release;
import org.uitto.lease.LeaseCommand.Renew;
import org.uitto.lease.LeaseHolderActor.KeeperSetup;
import org.uitto.lease.LeaseReply.Held;
import org.uitto.lease.LeaseReply.NotHeld;
import org.uitto.lease.LeaseReply.Taken;

/**
 * Tests how long a keeper considers a lease valid. The test controls the clock and timers, and acts as the registry.
 */
class LeaseHolderActorTest {
    private static final Duration RENEW_EVERY = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration VALIDITY = Duration.ofSeconds(15);
    private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TEST_TIMEOUT = Duration.ofSeconds(60);

    private final AtomicLong clockNanos = new AtomicLong(-7_000_000_000L); // Crosses zero, as a nanosecond clock may.
    private final LeaseDeadline deadline = new LeaseDeadline();
    private final BlockingQueue<Optional<Throwable>> losses = new LinkedBlockingQueue<>();
    private final ActorTestKit kit = ActorTestKit.create(ManualTime.config().withFallback(ConfigFactory.load()));
    private final TestProbe<LeaseCommand> registry = kit.createTestProbe();
    private ActorRef<LeaseHolderActor.Input> keeper;

    @BeforeEach
    void start() {
        keeper = kit.spawn(LeaseHolderActor.create(new KeeperSetup(
                "lease",
                "x",
                9,
                new LeaseTimeouts(RENEW_EVERY, TIMEOUT, VALIDITY, OPERATION_TIMEOUT),
                registry.getRef(),
                clockNanos::get,
                deadline,
                ReplicatedLease.FAILURES)));
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private void advance(Duration time) {
        clockNanos.addAndGet(time.toNanos());
        ManualTime.get(kit.system()).timePasses(time);
    }

    private CompletableFuture<Boolean> acquire() {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        keeper.tell(new LeaseHolderActor.Acquire(outcome, losses::add));
        return outcome;
    }

    private CompletableFuture<Boolean> release() {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        keeper.tell(new LeaseHolderActor.Release(outcome));
        return outcome;
    }

    private <T extends LeaseCommand> T expectRequest(Class<T> type) {
        return registry.expectMessageClass(type, TEST_TIMEOUT);
    }

    private static boolean outcome(CompletableFuture<Boolean> of) throws Exception {
        return of.get(60, TimeUnit.SECONDS);
    }

    private boolean isHeld() {
        return deadline.isValidAt(clockNanos.get());
    }

    private void acquired() throws Exception {
        CompletableFuture<Boolean> outcome = acquire();
        expectRequest(Acquire.class).replyTo().tell(new Held());
        assertTrue(outcome(outcome));
    }

    private Optional<Throwable> loss() throws InterruptedException {
        return Objects.requireNonNull(losses.poll(60, TimeUnit.SECONDS), "no loss was reported");
    }

    @Test
    void validityStartsAtTheRequestNotTheReply() throws Exception {
        CompletableFuture<Boolean> outcome = acquire();
        Acquire request = expectRequest(Acquire.class);
        assertEquals(new LeaseOwner("x", 9, 1), request.claim());
        assertEquals(TIMEOUT, request.timeout());
        clockNanos.addAndGet(Duration.ofSeconds(4).toNanos());
        request.replyTo().tell(new Held());
        assertTrue(outcome(outcome));

        clockNanos.addAndGet(VALIDITY.minusSeconds(4).minusNanos(1).toNanos());
        assertTrue(isHeld());
        clockNanos.addAndGet(1);
        assertFalse(isHeld(), "expired before any loss is reported");
    }

    @Test
    void reportsTheLossWhenRenewalsTimeOut() throws Exception {
        acquired();
        advance(RENEW_EVERY);
        expectRequest(Renew.class);
        advance(VALIDITY.minus(RENEW_EVERY).minusMillis(1));
        assertTrue(isHeld());
        assertEquals(0, losses.size());

        advance(Duration.ofMillis(1));

        String reason = String.valueOf(loss().orElseThrow().getMessage());
        assertTrue(reason.contains("could not be renewed for 15 s") && reason.contains("in 5 s"), reason);
        assertFalse(isHeld());
        advance(TIMEOUT);
        assertEquals(0, losses.size(), "reported only once");
    }

    @Test
    void aRenewalExtendsTheLeaseFromItsSendTime() throws Exception {
        acquired();
        advance(RENEW_EVERY);
        Renew renewal = expectRequest(Renew.class);
        assertEquals(new LeaseOwner("x", 9, 1), renewal.claim());
        long sentNanos = clockNanos.get();
        advance(Duration.ofSeconds(1));
        renewal.replyTo().tell(new Held());

        waitAtMost(TEST_TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertEquals(
                        sentNanos + VALIDITY.toNanos(),
                        deadline.held().orElseThrow().untilNanos()));
        advance(VALIDITY.minusSeconds(1).minusMillis(1));
        assertTrue(isHeld());
        advance(Duration.ofMillis(1));
        loss();
    }

    @Test
    void reportsTheLossImmediatelyWhenARenewalIsRefused() throws Exception {
        acquired();
        advance(RENEW_EVERY);

        expectRequest(Renew.class).replyTo().tell(new NotHeld());

        assertEquals(Optional.empty(), loss());
        assertFalse(isHeld());
    }

    @Test
    void doesNotAcquireALeaseHeldByAnotherOwner() throws Exception {
        CompletableFuture<Boolean> outcome = acquire();

        expectRequest(Acquire.class).replyTo().tell(new Taken("y"));

        assertFalse(outcome(outcome));
        assertFalse(isHeld());
        assertTrue(outcome(release()), "nothing to release");
        advance(RENEW_EVERY);
        registry.expectNoMessage(Duration.ofMillis(50));
    }

    @Test
    void anAcquisitionTimeoutNamesTheRemedy() {
        CompletableFuture<Boolean> outcome = acquire();
        expectRequest(Acquire.class);
        advance(OPERATION_TIMEOUT.plusMillis(1));

        ExecutionException failure = assertThrows(ExecutionException.class, () -> outcome(outcome));

        String message = String.valueOf(assertInstanceOf(LeaseTimeoutException.class, failure.getCause())
                .getMessage());
        assertTrue(message.contains("could not be acquired for x within 5 s"), message);
        assertTrue(message.contains("uitto.members"), message);
    }

    @Test
    void ignoresAGrantThatHasAlreadyExpired() throws Exception {
        CompletableFuture<Boolean> outcome = acquire();
        Acquire request = expectRequest(Acquire.class);
        clockNanos.addAndGet(VALIDITY.toNanos()); // As if this process had been paused.

        request.replyTo().tell(new Held());

        assertThrows(ExecutionException.class, () -> outcome(outcome));
        assertFalse(isHeld());
        CompletableFuture<Boolean> released = release();
        assertEquals(
                new LeaseOwner("x", 9, 1), expectRequest(Release.class).claim(), "the registry considers it the owner");
        assertFalse(released.isDone());
    }

    @Test
    void releasesALeaseWhoseAcquisitionTimedOut() throws Exception {
        CompletableFuture<Boolean> outcome = acquire();
        CompletableFuture<Boolean> released = release();
        expectRequest(Acquire.class);
        advance(OPERATION_TIMEOUT.plusMillis(1));
        assertThrows(ExecutionException.class, () -> outcome(outcome));

        Release request = expectRequest(Release.class);
        assertEquals(new LeaseOwner("x", 9, 1), request.claim());
        request.replyTo().tell(new NotHeld());

        assertTrue(outcome(released));
        CompletableFuture<Boolean> again = acquire();
        Acquire second = expectRequest(Acquire.class);
        assertEquals(new LeaseOwner("x", 9, 2), second.claim());
        second.replyTo().tell(new Held());
        assertTrue(outcome(again));
    }

    @Test
    void aLeaseIsInvalidOnceItsReleaseStarts() throws Exception {
        acquired();

        CompletableFuture<Boolean> released = release();
        Release request = expectRequest(Release.class);

        assertFalse(isHeld(), "invalid before the release completes");
        request.replyTo().tell(new NotHeld());
        assertTrue(outcome(released));
        advance(TIMEOUT);
        assertEquals(0, losses.size(), "released, not lost");
    }

    @Test
    void acquiringAHeldLeaseSendsNoRequest() throws Exception {
        acquired();
        BlockingQueue<Optional<Throwable>> others = new LinkedBlockingQueue<>();
        CompletableFuture<Boolean> again = new CompletableFuture<>();

        keeper.tell(new LeaseHolderActor.Acquire(again, others::add));

        assertTrue(outcome(again));
        registry.expectNoMessage(Duration.ofMillis(50));
        advance(VALIDITY);
        assertTrue(others.poll(60, TimeUnit.SECONDS) != null, "the most recent callback is used");
        assertEquals(0, losses.size());
    }

    @Test
    void reportsTheLossBeforeReacquiring() throws Exception {
        acquired();
        clockNanos.addAndGet(VALIDITY.toNanos()); // The timer has not fired yet.

        CompletableFuture<Boolean> again = acquire();
        Acquire request = expectRequest(Acquire.class);

        loss();
        assertEquals(2, request.claim().attempt());
        request.replyTo().tell(new Held());
        assertTrue(outcome(again));
        assertTrue(isHeld());
    }

    @Test
    void survivesACallbackThatThrows() throws Exception {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        keeper.tell(new LeaseHolderActor.Acquire(outcome, _ -> {
            throw new IllegalStateException("as asked");
        }));
        expectRequest(Acquire.class).replyTo().tell(new Held());
        outcome(outcome);
        advance(RENEW_EVERY);
        expectRequest(Renew.class).replyTo().tell(new NotHeld());
        waitAtMost(TEST_TIMEOUT).untilAsserted(() -> assertFalse(isHeld()));

        acquired();
        assertTrue(isHeld());
    }
}
