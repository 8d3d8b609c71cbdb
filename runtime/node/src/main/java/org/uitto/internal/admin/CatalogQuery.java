package org.uitto.internal.admin;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.proxy.ReadOnlyRequest;
import org.uitto.replicated.internal.shared.LogCommand;

/** Reads the catalog of a shared log. */
public final class CatalogQuery {
    private CatalogQuery() {}

    /** The names of the parts that a log has, and of those that it has retired. */
    public record Names(List<String> parts, List<String> retired) {}

    /** Like {@link #read}, for callers outside the replication's internals. */
    public static CompletionStage<Optional<Names>> names(
            ActorSystem<?> system, ActorRef<Object> proxy, Duration timeout) {
        return read(system, proxy, timeout)
                .thenApply(catalog -> catalog.map(found -> new Names(found.parts(), found.retired())));
    }

    /** Returns the parts as of a linearizable read; empty if {@code proxy} is that of an ordinary actor, which rejects the read. */
    public static CompletionStage<Optional<LogCommand.PartNames>> read(
            ActorSystem<?> system, ActorRef<Object> proxy, Duration timeout) {
        return CompletionStageConverter.direct(AskPattern.<Object, LogCommand.PartNames>ask(
                        proxy,
                        replyTo -> new ReadOnlyRequest(Consistency.linearizable(), new LogCommand.GetParts(replyTo)),
                        timeout,
                        system.scheduler()))
                .thenApply(Optional::of)
                .exceptionallyCompose(failure -> StageFailures.causeOf(failure) instanceof ReplicationException.Rejected
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }
}
