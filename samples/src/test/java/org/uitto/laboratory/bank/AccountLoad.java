package org.uitto.laboratory.bank;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityRef;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.samples.accounts.Account;
import org.uitto.samples.accounts.Teller;

/** Commands for random accounts, 256 at a time. */
record AccountLoad(ActorSystem<?> client, int accountCount) {
    static final int IN_FLIGHT = 256;
    static final long OPENING_BALANCE = 1_000_000;

    /** A running load. */
    final class Running implements ClosedLoopLoadGenerator.Listener<Object> {
        final LongAdder replies = new LongAdder();
        final LongAdder failures = new LongAdder();
        private final ClosedLoopLoadGenerator<Object, Object> generator;

        private Running(Supplier<CompletionStage<Object>> request) {
            generator = new ClosedLoopLoadGenerator<>(client, request, this);
            generator.start(IN_FLIGHT);
        }

        @Override
        public void onReply(long sentNanos, Object reply) {
            (((StatusReply<?>) reply).isSuccess() ? replies : failures).increment();
        }

        @Override
        public void onFailure(long sentNanos, Throwable failure) {
            failures.increment();
        }

        /** Stops, and waits until all money has arrived. */
        void finish() throws Exception {
            Run.join(generator.stop());
            awaitArrival();
        }
    }

    Running deposits() {
        return new Running(() -> askAny(replyTo -> new Account.Deposit(1, replyTo.narrow())));
    }

    Running transfers() {
        return new Running(this::transfer);
    }

    /** Starts transfers at random times, on average at most {@code perSecond} in a second. */
    Running transfers(IntSupplier perSecond) {
        return new Running(() -> {
            long maxPauseMicros = 2_000_000L * IN_FLIGHT / perSecond.getAsInt();
            long pauseMicros = ThreadLocalRandom.current().nextLong(maxPauseMicros);
            Executor later = CompletableFuture.delayedExecutor(pauseMicros, TimeUnit.MICROSECONDS, Runnable::run);
            return CompletableFuture.supplyAsync(this::transfer, later).thenCompose(reply -> reply);
        });
    }

    private CompletionStage<Object> transfer() {
        return askAny(
                replyTo -> new Account.Send(anyId(), ThreadLocalRandom.current().nextInt(1, 1_000), replyTo.narrow()));
    }

    private CompletionStage<Object> askAny(Function<ActorRef<Object>, Account.Command> command) {
        return account(anyId()).ask(command, Run.TIMEOUT);
    }

    private String anyId() {
        return "a" + ThreadLocalRandom.current().nextInt(accountCount);
    }

    private EntityRef<Account.Command> account(String id) {
        return ClusterSharding.get(client).entityRefFor(Account.KEY, id);
    }

    /** Deposits the opening balances, and returns their total. */
    long open() throws Exception {
        Run.join(Source.range(0, accountCount - 1)
                .mapAsyncUnordered(
                        IN_FLIGHT,
                        i -> account("a" + i)
                                .<Long>askWithStatus(
                                        replyTo -> new Account.Deposit(OPENING_BALANCE, replyTo), Run.TIMEOUT))
                .run(client));
        return accountCount * OPENING_BALANCE;
    }

    /** A restored node may replay for longer than the teller waits, so this fails only if the backlog does not shrink. */
    private void awaitArrival() throws Exception {
        for (long before = Long.MAX_VALUE; ; ) {
            try {
                Run.join(new Teller(client).arrived());
                return;
            } catch (ExecutionException e) {
                long backlog = backlog();
                if (!(e.getCause() instanceof TimeoutException) || backlog >= before) {
                    throw new IllegalStateException(backlog + " messages are not delivered", e);
                }
                before = backlog;
            }
        }
    }

    /** Returns the number of messages in all outboxes and inboxes. */
    long backlog() throws Exception {
        long count = 0;
        for (EntityGroup group : Run.join(ClusterSharding.get(client).groups(Account.KEY, Run.TIMEOUT))) {
            var status = Run.join(Raft.get(client).operations().messages().status(group.name(), Run.TIMEOUT));
            count += status.outboxCount() + status.inboxCount();
        }
        return count;
    }

    /** Returns the sum of all balances, once all money has arrived. */
    long total() throws Exception {
        awaitArrival();
        return Run.join(Source.range(0, accountCount - 1)
                .mapAsyncUnordered(IN_FLIGHT, i -> account("a" + i).ask(Account.Look::new, Run.TIMEOUT))
                .runFold(0L, (sum, state) -> sum + state.balance(), client));
    }
}
