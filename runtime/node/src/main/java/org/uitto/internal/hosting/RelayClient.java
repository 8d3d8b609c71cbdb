package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.backup.internal.Relays;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.log.GroupId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.messaging.MessageCommand;
import org.uitto.replicated.internal.proxy.ReadOnlyRequest;
import org.uitto.replicated.internal.shared.SharedLog;

/** Reaches the relays of groups through their proxies. */
record RelayClient(ActorSystem<?> system, Function<GroupId, ActorRef<Object>> proxies, Duration timeout)
        implements Relays {
    @Override
    public CompletionStage<Boolean> hasEverSent(GroupId group) {
        return this.<MessageStatus>ask(
                        group,
                        replyTo -> new ReadOnlyRequest(
                                Consistency.linearizable(), new MessageCommand.GetStatus(0, replyTo)))
                .thenApply(MessageStatus::hasEverSent)
                // A shared log has no status of its own. It counts as a sender, because a suspended part cannot tell.
                .exceptionallyCompose(failure -> SharedLog.mayBeLog(group)
                                && StageFailures.causeOf(failure) instanceof ReplicationException.Rejected
                        ? CompletableFuture.completedFuture(true)
                        : CompletableFuture.failedFuture(failure));
    }

    @Override
    public CompletionStage<Boolean> pause(GroupId group, long id, Duration atMost) {
        return ask(group, replyTo -> new MessageCommand.Pause(id, atMost.toMillis(), replyTo));
    }

    @Override
    public CompletionStage<Boolean> resume(GroupId group, long id) {
        return ask(group, replyTo -> new MessageCommand.Resume(id, replyTo));
    }

    private <T> CompletionStage<T> ask(GroupId group, Function<ActorRef<T>, Object> request) {
        return CompletionStageConverter.direct(
                AskPattern.<Object, T>ask(proxies.apply(group), request::apply, timeout, system.scheduler()));
    }
}
