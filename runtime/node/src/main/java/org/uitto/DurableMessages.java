package org.uitto;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.japi.Pair;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.internal.admin.LeaderSearch;
import org.uitto.log.GroupId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.messaging.MessageBacklogs;
import org.uitto.replicated.internal.messaging.MessageCommand;
import org.uitto.replicated.internal.proxy.ReadOnlyRequest;
import org.uitto.tls.internal.operator.OperatorRefusedException;

/**
 * The admin API for the messages of {@code thenSend}. A message is parked in the group of its receiver, and undelivered in that of its
 * sender. The results fail like an {@code ask}. Nodes with {@code uitto.remoting.require-operator-certificate} let only operators discard. Thread-safe.
 */
public final class DurableMessages {
    private static final int MAX_LIMIT = 1_000;

    private final ActorSystem<?> system;
    private final Function<String, ActorRef<Object>> proxies;
    private final LeaderSearch search;

    DurableMessages(ActorSystem<?> system, Function<String, ActorRef<Object>> proxies, LeaderSearch search) {
        this.search = search;
        this.system = system;
        this.proxies = proxies;
    }

    /** Reads the current backlog of a group, without its problems. */
    public CompletionStage<MessageStatus> status(String group, Duration timeout) {
        return ask(
                group,
                replyTo -> new ReadOnlyRequest(Consistency.linearizable(), new MessageCommand.GetStatus(0, replyTo)),
                timeout);
    }

    /**
     * Returns the backlog of a group with its problems.
     *
     * @param limit the maximum number of problems of each kind, from 1 to 1,000
     */
    public CompletionStage<MessageStatus> list(String group, int limit, Duration timeout) {
        if (limit < 1 || limit > MAX_LIMIT) {
            throw new IllegalArgumentException("The limit must be from 1 to " + MAX_LIMIT + ", but is " + limit);
        }
        return ask(group, replyTo -> new MessageCommand.GetStatus(limit, replyTo), timeout);
    }

    /**
     * Reads the payload and the text of a message, as an operator. The group must use protocol version 7. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public CompletionStage<Pair<byte[], String>> content(String group, String id, Duration timeout) {
        return search.operatorToken(new GroupId(group), timeout)
                .thenCompose(token -> this.<MessageCommand.Content>ask(
                        group,
                        replyTo -> new ReadOnlyRequest(
                                Consistency.lease(), new MessageCommand.GetContent(id, token.orElse(""), replyTo)),
                        timeout))
                .thenApply(content -> Pair.create(content.payload(), content.text()));
    }

    /** Gives a parked message new attempts. Returns 1, or 0 if the inbox has no message with this {@link MessageStatus.Problem#id}. */
    public CompletionStage<Integer> retry(String group, String id, Duration timeout) {
        return resolve(group, Optional.of(id), false, timeout);
    }

    /** Retries the parked messages of a group, about 100,000 at most with the default size limits, and returns their number. */
    public CompletionStage<Integer> retryParked(String group, Duration timeout) {
        return resolve(group, Optional.empty(), false, timeout);
    }

    /**
     * Removes a message, or the report of a gap. Returns 1, or 0 if there is no such {@link MessageStatus.Problem#id}. An undelivered message
     * still takes effect if only its acknowledgement was lost.
     */
    public CompletionStage<Integer> discard(String group, String id, Duration timeout) {
        return resolve(group, Optional.of(id), true, timeout);
    }

    /** Removes the parked messages of a group, about 100,000 at most with the default size limits, and returns their number. */
    public CompletionStage<Integer> discardParked(String group, Duration timeout) {
        return resolve(group, Optional.empty(), true, timeout);
    }

    /** Returns the backlogs of the groups that this node leads, by name and without problems. */
    public Map<String, MessageStatus> local() {
        return MessageBacklogs.in(system);
    }

    private CompletionStage<Integer> resolve(String group, Optional<String> id, boolean discards, Duration timeout) {
        CompletionStage<Optional<String>> login = discards
                ? search.operatorToken(new GroupId(group), timeout)
                : CompletableFuture.completedFuture(Optional.empty());
        return login.exceptionally(failure -> {
                    throw new ReplicationException.Rejected(OperatorRefusedException.reasonIn(failure)
                                    .orElse("The leader of " + group + " has not replied to the operator's login")
                            + ".");
                })
                .thenCompose(token -> ask(
                        group,
                        replyTo -> token.isPresent()
                                ? new MessageCommand.Discard(id, token.get(), replyTo)
                                : new MessageCommand.RetryOrDiscard(id, discards, replyTo),
                        timeout));
    }

    private <T> CompletionStage<T> ask(String group, Function<ActorRef<T>, Object> request, Duration timeout) {
        return CompletionStageConverter.of(
                system, AskPattern.<Object, T>ask(proxies.apply(group), request::apply, timeout, system.scheduler()));
    }

    ActorRef<Object> proxyOf(GroupId group) {
        return proxies.apply(group.value());
    }
}
