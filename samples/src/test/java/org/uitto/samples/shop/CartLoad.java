package org.uitto.samples.shop;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;

/** Adds items to carts at a fixed rate. Commands that are due while too many are in flight are not sent. */
final class CartLoad implements AutoCloseable {
    private static final int CARTS = 1_000;
    private static final int ITEMS = 8;
    private static final int MAX_IN_FLIGHT = 500;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<EntityRef<Cart.Command>> carts;
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
    private final AtomicLong sentQuantity = new AtomicLong();
    private final AtomicLong acknowledgedQuantity = new AtomicLong();
    private final Thread sender;
    private volatile boolean isStopped;

    CartLoad(ActorSystem<?> client, int perSecond) {
        carts = IntStream.range(0, CARTS)
                .mapToObj(i -> ClusterSharding.get(client).entityRefFor(Cart.KEY, "cart-" + i))
                .toList();
        sender = new Thread(() -> run(TimeUnit.SECONDS.toNanos(1) / perSecond), "cart-load");
        sender.start();
    }

    private void run(long intervalNanos) {
        long dueNanos = System.nanoTime();
        for (int number = 0; !isStopped; LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2))) {
            for (; System.nanoTime() - dueNanos > 0; dueNanos += intervalNanos) {
                if (inFlight.tryAcquire()) {
                    send(number++);
                }
            }
        }
    }

    /** The quantities vary, so that a lost event and a duplicate are unlikely to cancel out. */
    private void send(int number) {
        int quantity = 1 + number % 97;
        String item = "item-" + (number + number / CARTS) % ITEMS;
        sentQuantity.addAndGet(quantity);
        carts.get(number % CARTS)
                .<Cart.Summary>askWithStatus(replyTo -> new Cart.AddItem(item, quantity, replyTo), TIMEOUT)
                // Without an executor, Pekko's stage starts a thread for each callback on a machine with two cores.
                .whenCompleteAsync(
                        (_, failure) -> {
                            acknowledgedQuantity.addAndGet(failure == null ? quantity : 0);
                            inFlight.release();
                        },
                        Runnable::run);
    }

    /**
     * Stops the load, and returns the quantity of each item in all carts.
     *
     * @throws AssertionError if the carts hold less than was acknowledged, or more than was sent
     */
    Map<String, Long> finish() throws InterruptedException {
        close();
        sender.join();
        inFlight.acquire(MAX_IN_FLIGHT);
        List<CompletableFuture<Cart.Summary>> summaries = carts.stream()
                .map(cart -> cart.<Cart.Summary>ask(Cart.Get::new, TIMEOUT).toCompletableFuture())
                .toList();
        Map<String, Long> quantities = new HashMap<>();
        summaries.forEach(summary ->
                summary.join().items().forEach((item, quantity) -> quantities.merge(item, quantity, Long::sum)));
        long total = quantities.values().stream().mapToLong(Long::longValue).sum();
        if (total == 0 || total < acknowledgedQuantity.get() || total > sentQuantity.get()) {
            throw new AssertionError("The carts hold a quantity of " + total + ", but " + sentQuantity
                    + " was sent and " + acknowledgedQuantity + " acknowledged");
        }
        return quantities;
    }

    @Override
    public void close() {
        isStopped = true;
    }
}
