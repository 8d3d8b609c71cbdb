package org.uitto.samples.accounts;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.entity.internal.routing.EntityIdSource;
import org.uitto.samples.accounts.Account.Command;
import org.uitto.samples.accounts.Account.Receive;
import org.uitto.samples.accounts.Account.Send;
import org.uitto.samples.accounts.Account.Settle;
import org.uitto.samples.accounts.Account.State;
import org.uitto.samples.accounts.Account.Transfer;

/** Transfers money between accounts. It has no state, so it may crash at any point. Thread-safe. */
public final class Teller {
    private static final int PARALLELISM = 500;
    private static final int LONGEST_ID = 200;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(1);

    private final ActorSystem<?> system;
    private final ClusterSharding sharding;

    /** Creates a teller on {@code system}, which need not host any accounts. */
    public Teller(ActorSystem<?> system) {
        this.sharding = ClusterSharding.get(system);
        this.system = system;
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

    /** Starts a transfer. Completes when the money is debited; it then arrives exactly once. Fails with a {@link StatusReply.ErrorMessage} if the balance is too low. */
    public CompletionStage<Done> send(String from, String to, long amount) {
        account(to); // Validate the recipient's id before any money is debited.
        return account(from)
                .<Transfer>askWithStatus(replyTo -> new Send(to, amount, replyTo), TIMEOUT)
                .thenApplyAsync(_ -> Done.done(), system.executionContext());
    }

    /** Like {@link #send}, but completes when the money has arrived. */
    public CompletionStage<Done> transfer(String from, String to, long amount) {
        return send(from, to, amount).thenComposeAsync(_ -> arrived(), system.executionContext());
    }

    /** Completes when the money of all earlier transfers has left the outboxes, and then the inboxes. */
    public CompletionStage<Done> arrived() {
        long startNanos = System.nanoTime();
        return Source.range(1, 2)
                .mapAsync(1, _ -> sharding.groups(Account.KEY, TIMEOUT))
                .mapConcat(groups -> groups)
                .flatMapConcat(group -> Source.tick(Duration.ZERO, Duration.ofMillis(50), group.name())
                        .mapAsync(1, name -> hasOnlyMessagesSince(name, startNanos))
                        .takeWhile(isDone -> !isDone))
                .completionTimeout(TIMEOUT)
                .run(system)
                .thenApplyAsync(done -> done, system.executionContext());
    }

    private CompletionStage<Boolean> hasOnlyMessagesSince(String group, long startNanos) {
        Duration maxAge = Duration.ofNanos(System.nanoTime() - startNanos).minus(CLOCK_TOLERANCE);
        return Raft.get(system)
                .operations()
                .messages()
                .status(group, TIMEOUT)
                .thenApply(status -> status.outboxCount() + status.inboxCount() == 0
                        || status.oldestAge().compareTo(maxAge) < 0);
    }

    /** Completes the numbered transfers of an account, in order. It is safe to repeat. */
    public CompletionStage<Done> finish(String from) {
        return Source.single(account(from))
                .mapAsync(
                        1,
                        sender -> sender.<State>ask(Account.Look::new, TIMEOUT)
                                .thenApplyAsync(State::onTheWay, system.executionContext()))
                .mapConcat(transfers -> transfers)
                .mapAsync(
                        1,
                        transfer -> account(transfer.to())
                                .<Long>askWithStatus(replyTo -> new Receive(transfer, replyTo), TIMEOUT)
                                .thenApplyAsync(_ -> transfer, system.executionContext()))
                .mapAsync(
                        1,
                        transfer -> account(from)
                                .<Long>askWithStatus(replyTo -> new Settle(transfer, replyTo), TIMEOUT)
                                .thenApplyAsync(_ -> transfer, system.executionContext()))
                .run(system)
                .thenApplyAsync(done -> done, system.executionContext());
    }

    /** Completes the numbered transfers of all accounts, and waits for the others. Stored data that may have such transfers needs this once. */
    public CompletionStage<Done> finishAll() {
        return EntityIdSource.of(
                        Optional.empty(), (after, limit) -> sharding.entityIds(Account.KEY, after, limit, TIMEOUT))
                .mapAsync(PARALLELISM, this::finish)
                .run(system)
                .thenComposeAsync(_ -> arrived(), system.executionContext());
    }
}
