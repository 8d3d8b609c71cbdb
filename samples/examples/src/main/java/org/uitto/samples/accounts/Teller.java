package org.uitto.samples.accounts;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityRef;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.accounts.Account.Command;
import org.uitto.samples.accounts.Account.Receive;
import org.uitto.samples.accounts.Account.Send;
import org.uitto.samples.accounts.Account.Settle;
import org.uitto.samples.accounts.Account.State;
import org.uitto.samples.accounts.Account.Transfer;

/**
 * Transfers money between accounts. A teller may crash at any point: another one completes its pending transfers, and
 * it is safe for two to deliver the same transfer. Thread-safe.
 */
public final class Teller {
    private static final int PAGE = 500;
    private static final int LONGEST_ID = 200;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ClusterSharding sharding;

    /** Runs the callbacks of asks, which would otherwise use the JVM's common pool. */
    private final Executor executor;

    /** Creates a teller on {@code system}, which need not host any accounts. */
    public Teller(ActorSystem<?> system) {
        this.sharding = ClusterSharding.get(system);
        this.executor = system.executionContext();
    }

    /**
     * Returns the account. Throws {@link IllegalArgumentException} for an id that could not be the key of a database
     * table.
     */
    private EntityRef<Command> account(String id) {
        if (id.length() > LONGEST_ID || id.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "An account name must have at most " + LONGEST_ID + " characters and no control characters.");
        }
        return sharding.entityRefFor(Account.KEY, id);
    }

    /**
     * Transfers money.
     *
     * @return a stage that completes when the money has arrived. It fails with a
     *     {@link org.apache.pekko.pattern.StatusReply.ErrorMessage} if the balance is too low; after a
     *     {@link ReplicationException.UnknownOutcome}, the account's state shows whether the money was sent
     */
    public CompletionStage<Done> transfer(String from, String to, long amount) {
        account(to); // Validate the recipient's id before any money is debited.
        return account(from)
                .<Transfer>askWithStatus(replyTo -> new Send(to, amount, replyTo), TIMEOUT)
                .thenComposeAsync(sent -> finish(from), executor);
    }

    /** Completes all pending outgoing transfers of an account. */
    public CompletionStage<Done> finish(String from) {
        return account(from)
                .<State>ask(Account.Look::new, TIMEOUT)
                .thenComposeAsync(state -> bring(state.onTheWay()), executor);
    }

    private CompletionStage<Done> bring(List<Transfer> transfers) {
        CompletionStage<Done> all = CompletableFuture.completedFuture(Done.getInstance());
        for (Transfer transfer : transfers) { // Sequentially, because transfers must arrive in order.
            all = all.thenCompose(done -> bring(transfer));
        }
        return all;
    }

    private CompletionStage<Done> bring(Transfer transfer) {
        return untilKnown(transfer.to(), replyTo -> new Receive(transfer, replyTo))
                .thenCompose(received -> untilKnown(transfer.from(), replyTo -> new Settle(transfer, replyTo)))
                .thenApply(settled -> Done.getInstance());
    }

    /** Retries while the outcome is unknown. The command must be idempotent. */
    private CompletionStage<Long> untilKnown(String id, Function<ActorRef<StatusReply<Long>>, Command> command) {
        return account(id)
                .askWithStatus(command, TIMEOUT)
                .handleAsync(
                        (answer, failure) -> {
                            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                            return cause instanceof ReplicationException.UnknownOutcome
                                    ? untilKnown(id, command)
                                    : failure == null
                                            ? CompletableFuture.completedFuture(answer)
                                            : CompletableFuture.<Long>failedFuture(failure);
                        },
                        executor)
                .thenCompose(next -> next);
    }

    /**
     * Completes the transfers that crashed tellers left pending, in all accounts. Call it at startup and periodically.
     */
    public CompletionStage<Done> finishAll() {
        return finishFrom(Optional.empty());
    }

    private CompletionStage<Done> finishFrom(Optional<String> after) {
        return sharding.entityIds(Account.KEY, after, PAGE, TIMEOUT)
                .thenCompose(page -> finish(page)
                        .thenCompose(done -> page.next().isPresent()
                                ? finishFrom(page.next())
                                : CompletableFuture.completedFuture(Done.getInstance())));
    }

    private CompletionStage<Done> finish(EntityPage page) {
        return CompletableFuture.allOf(page.entityIds().stream()
                        .map(id -> finish(id).toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .thenApply(all -> Done.getInstance());
    }
}
