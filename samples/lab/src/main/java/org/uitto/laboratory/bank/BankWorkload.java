package org.uitto.laboratory.bank;

import static org.uitto.laboratory.internal.run.Run.TIMEOUT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.samples.accounts.Account;
import org.uitto.samples.accounts.Teller;

/** The bank's workload: alternates between one second of transfers and an audit of all balances. */
final class BankWorkload {

    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(20);
    private static final int TELLERS = 16;
    private static final int LARGEST_AMOUNT = 400;

    private final ActorSystem<?> client;
    private final BankResults results;
    private final Teller teller;
    private final CompletableFuture<Done> finished = new CompletableFuture<>();
    private volatile boolean isClosing;

    BankWorkload(ActorSystem<?> client, BankResults results) {
        this.client = client;
        this.results = results;
        this.teller = new Teller(client);
    }

    /** Deposits the opening balances, and runs in the background until closed. */
    void open() throws InterruptedException, ExecutionException, TimeoutException {
        askAll(number -> deposit(number, BankResults.OPENING_BALANCE));
        audit();
        Thread.ofPlatform().daemon().name("bank").start(this::work);
    }

    /** Stops after a final audit. */
    void close() throws InterruptedException, ExecutionException, TimeoutException {
        isClosing = true;
        finished.get(3 * TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private void work() {
        Cancellable probing = client.scheduler()
                .scheduleAtFixedRate(PROBE_INTERVAL, PROBE_INTERVAL, this::probe, client.executionContext());
        try {
            do {
                ClosedLoopLoadGenerator<Object, Done> tellers =
                        new ClosedLoopLoadGenerator<>(client, this::transfer, new Transfers());
                tellers.start(TELLERS);
                TimeUnit.NANOSECONDS.sleep(AUDIT_INTERVAL.toNanos());
                Run.join(tellers.stop());
                audit();
            } while (!isClosing);
            finished.complete(Done.getInstance());
        } catch (InterruptedException | ExecutionException | TimeoutException | RuntimeException e) {
            finished.completeExceptionally(e);
        } finally {
            probing.cancel();
        }
    }

    private CompletionStage<Done> transfer() {
        long amount = ThreadLocalRandom.current().nextInt(1, LARGEST_AMOUNT);
        return teller.send(nameOf(randomAccount()), nameOf(randomAccount()), amount);
    }

    private final class Transfers implements ClosedLoopLoadGenerator.Listener<Done> {
        @Override
        public void onReply(long sentNanos, Done reply) {
            results.transferred();
        }

        @Override
        public void onFailure(long sentNanos, Throwable failure) {
            Throwable cause = failure.getCause() == null ? failure : failure.getCause();
            if (!(cause instanceof StatusReply.ErrorMessage)) { // An ErrorMessage means insufficient funds.
                results.failed(cause);
            }
        }
    }

    /** Measures latency at a fixed rate, independent of replies, to avoid coordinated omission. */
    private void probe() {
        long sentNanos = System.nanoTime();
        var _ = deposit(randomAccount(), 0)
                .whenCompleteAsync(
                        (_, failure) -> {
                            if (failure == null) {
                                results.recordLatency(System.nanoTime() - sentNanos);
                            } else if (!finished.isDone()) {
                                results.failed(failure);
                            }
                        },
                        client.executionContext());
    }

    /** Waits for all pending transfers, then reads every balance. */
    private void audit() throws InterruptedException, ExecutionException, TimeoutException {
        Run.join(teller.arrived());
        results.counted(askAll(number ->
                account(number).<Account.State>ask(Account.Look::new, TIMEOUT).thenApply(Account.State::balance)));
    }

    private List<Long> askAll(IntFunction<CompletionStage<Long>> request)
            throws InterruptedException, ExecutionException, TimeoutException {
        List<Long> replies = new ArrayList<>();
        for (CompletionStage<Long> pending :
                IntStream.range(0, results.accounts()).mapToObj(request).toList()) {
            replies.add(Run.join(pending));
        }
        return replies;
    }

    private CompletionStage<Long> deposit(int number, long amount) {
        return account(number).askWithStatus(replyTo -> new Account.Deposit(amount, replyTo), TIMEOUT);
    }

    private EntityRef<Account.Command> account(int number) {
        return ClusterSharding.get(client).entityRefFor(Account.KEY, nameOf(number));
    }

    private static String nameOf(int number) {
        return "account-" + (number + 1);
    }

    private int randomAccount() {
        return ThreadLocalRandom.current().nextInt(results.accounts());
    }
}
