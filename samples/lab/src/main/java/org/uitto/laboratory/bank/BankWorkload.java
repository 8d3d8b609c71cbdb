package org.uitto.laboratory.bank;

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
import org.uitto.laboratory.cluster.ClosedLoop;
import org.uitto.samples.accounts.Account;
import org.uitto.samples.accounts.Teller;

/** What the bank does all day: tellers carry money for a second, then all of it is counted, and so on. */
final class BankWorkload {
    /** For whatever is waited for. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Duration BETWEEN_COUNTS = Duration.ofSeconds(1);
    private static final Duration BETWEEN_PROBES = Duration.ofMillis(20);
    private static final int TELLERS = 16;
    private static final int LARGEST_AMOUNT = 400;

    private final ActorSystem<?> client;
    private final BankResults books;
    private final Teller teller;
    private final CompletableFuture<Done> ended = new CompletableFuture<>();
    private volatile boolean isClosing;

    BankWorkload(ActorSystem<?> client, BankResults books) {
        this.client = client;
        this.books = books;
        this.teller = new Teller(client);
    }

    /** Pays money into all accounts, and goes on by itself until it is closed. */
    void open() throws InterruptedException, ExecutionException, TimeoutException {
        ofAll(number -> deposit(number, BankResults.OPENING_BALANCE));
        count();
        Thread day = new Thread(this::work, "bank");
        day.setDaemon(true);
        day.start();
    }

    /** Ends with a last count. */
    void close() throws InterruptedException, ExecutionException, TimeoutException {
        isClosing = true;
        ended.get(3 * PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private void work() {
        Cancellable probing = client.scheduler()
                .scheduleAtFixedRate(BETWEEN_PROBES, BETWEEN_PROBES, this::probe, client.executionContext());
        try {
            do {
                ClosedLoop<Object, Done> tellers = new ClosedLoop<>(client, this::transfer, new Transfers());
                tellers.start(TELLERS);
                TimeUnit.NANOSECONDS.sleep(BETWEEN_COUNTS.toNanos());
                joined(tellers.stop());
                count();
            } while (!isClosing);
            ended.complete(Done.getInstance());
        } catch (InterruptedException | ExecutionException | TimeoutException | RuntimeException e) {
            ended.completeExceptionally(e);
        } finally {
            probing.cancel();
        }
    }

    private CompletionStage<Done> transfer() {
        long amount = ThreadLocalRandom.current().nextInt(1, LARGEST_AMOUNT);
        return teller.transfer(nameOf(drawn()), nameOf(drawn()), amount);
    }

    private final class Transfers implements ClosedLoop.Listener<Done> {
        @Override
        public void onReply(long sentNanos, Done reply) {
            books.transferred();
        }

        @Override
        public void onFailure(long sentNanos, Throwable failure) {
            Throwable cause = failure.getCause() == null ? failure : failure.getCause();
            if (!(cause instanceof StatusReply.ErrorMessage)) { // There was not as much in the account.
                books.failed(cause);
            }
        }
    }

    /** Writes by the clock, not when the one before was answered: so a second of silence weighs as much as a second of answers. */
    private void probe() {
        long sentNanos = System.nanoTime();
        var unused = deposit(drawn(), 0)
                .whenCompleteAsync(
                        (balance, failure) -> {
                            if (failure == null) {
                                books.waited(System.nanoTime() - sentNanos);
                            } else if (!ended.isDone()) {
                                books.failed(failure);
                            }
                        },
                        client.executionContext());
    }

    /** By what the accounts say of themselves, once all that a teller has left on its way is where it was to go. */
    private void count() throws InterruptedException, ExecutionException, TimeoutException {
        joined(teller.finishAll());
        books.counted(ofAll(number ->
                account(number).<Account.State>ask(Account.Look::new, PATIENCE).thenApply(Account.State::balance)));
    }

    private List<Long> ofAll(IntFunction<CompletionStage<Long>> question)
            throws InterruptedException, ExecutionException, TimeoutException {
        List<Long> answers = new ArrayList<>();
        for (CompletionStage<Long> asked :
                IntStream.range(0, books.accounts()).mapToObj(question).toList()) {
            answers.add(joined(asked));
        }
        return answers;
    }

    private CompletionStage<Long> deposit(int number, long amount) {
        return account(number).askWithStatus(replyTo -> new Account.Deposit(amount, replyTo), PATIENCE);
    }

    private EntityRef<Account.Command> account(int number) {
        return ClusterSharding.get(client).entityRefFor(Account.KEY, nameOf(number));
    }

    private static String nameOf(int number) {
        return "account-" + (number + 1);
    }

    private int drawn() {
        return ThreadLocalRandom.current().nextInt(books.accounts());
    }

    static <T> T joined(CompletionStage<T> stage) throws InterruptedException, ExecutionException, TimeoutException {
        return stage.toCompletableFuture().get(2 * PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
}
