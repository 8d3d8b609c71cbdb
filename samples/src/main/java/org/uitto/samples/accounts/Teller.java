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
 * Carries money from one account to another. It may be lost on the way: whatever it had under way another one finishes, and nothing comes of
 * two that do the same. Thread-safe.
 */
public final class Teller {
    private static final int PAGE = 500;
    private static final int LONGEST_ID = 200;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ClusterSharding sharding;

    /** Runs the callbacks of asks, which would otherwise use the JVM's common pool. */
    private final Executor executor;

    /** One that works on {@code system}, which need host no account. */
    public Teller(ActorSystem<?> system) {
        this.sharding = ClusterSharding.get(system);
        this.executor = system.executionContext();
    }

    /** Refuses, with an {@link IllegalArgumentException}, what the key of a table in a database could not hold. */
    private EntityRef<Command> account(String id) {
        if (id.length() > LONGEST_ID || id.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "The name of an account has at most " + LONGEST_ID + " characters, and none that can't be seen.");
        }
        return sharding.entityRefFor(Account.KEY, id);
    }

    /**
     * Transfers money.
     *
     * @return done when it is there; a {@link org.apache.pekko.pattern.StatusReply.ErrorMessage} if there is not as much, and after a
     *     {@link ReplicationException.UnknownOutcome} the account knows whether it was sent
     */
    public CompletionStage<Done> transfer(String from, String to, long amount) {
        account(to); // Refuses what can be no account before anything has left.
        return account(from)
                .<Transfer>askWithStatus(replyTo -> new Send(to, amount, replyTo), TIMEOUT)
                .thenComposeAsync(sent -> finish(from), executor);
    }

    /** Brings all that is on its way from an account to where it is to go. */
    public CompletionStage<Done> finish(String from) {
        return account(from)
                .<State>ask(Account.Look::new, TIMEOUT)
                .thenComposeAsync(state -> bring(state.onTheWay()), executor);
    }

    private CompletionStage<Done> bring(List<Transfer> transfers) {
        CompletionStage<Done> all = CompletableFuture.completedFuture(Done.getInstance());
        for (Transfer transfer : transfers) { // One after the other: the accounts number them.
            all = all.thenCompose(done -> bring(transfer));
        }
        return all;
    }

    private CompletionStage<Done> bring(Transfer transfer) {
        return untilKnown(transfer.to(), replyTo -> new Receive(transfer, replyTo))
                .thenCompose(received -> untilKnown(transfer.from(), replyTo -> new Settle(transfer, replyTo)))
                .thenApply(settled -> Done.getInstance());
    }

    /** Asks again if nobody can tell what came of it: this may be done twice. */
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

    /** Does what tellers that were lost have left undone, in all accounts: at a start, and now and then. */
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
