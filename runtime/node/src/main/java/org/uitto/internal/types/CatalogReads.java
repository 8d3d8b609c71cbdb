package org.uitto.internal.types;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.internal.hosting.Aliases;
import org.uitto.internal.hosting.NodeEnvironment;
import org.uitto.internal.hosting.Proxies;
import org.uitto.log.GroupId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.proxy.ReadOnlyRequest;
import org.uitto.replicated.internal.shared.LogCommand;

/** Reads the catalogs of shared logs from their leaders, and adds their parts to the {@link Aliases}. Thread-safe. */
final class CatalogReads {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final NodeEnvironment environment;
    private final Proxies proxies;
    private final Runnable onRead;

    /** The number of types that this node had when the latest successful read of each log started. */
    private final Map<GroupId, Integer> typeCounts = new ConcurrentHashMap<>();

    private final Set<GroupId> inProgress = ConcurrentHashMap.newKeySet();
    private final AtomicInteger typeCount = new AtomicInteger();

    CatalogReads(NodeEnvironment environment, Proxies proxies, Runnable onRead) {
        this.environment = environment;
        this.proxies = proxies;
        this.onRead = onRead;
    }

    /** Returns the number of a type that the application has just initialized, from 1. */
    int nextTypeNumber() {
        return typeCount.incrementAndGet();
    }

    /** Returns whether a log was read after the type with this number was initialized; otherwise it starts a read. */
    boolean ensureRead(GroupId log, int typeNumber) {
        boolean isRead = typeCounts.getOrDefault(log, 0) >= typeNumber;
        if (!isRead && inProgress.add(log)) {
            int count = typeCount.get();
            var _ = ask(
                            log,
                            replyTo ->
                                    new ReadOnlyRequest(Consistency.linearizable(), new LogCommand.GetParts(replyTo)))
                    .whenComplete((_, failure) -> {
                        // An ordinary actor of this name rejects the read.
                        boolean isAnswered = failure == null
                                || StageFailures.causeOf(failure) instanceof ReplicationException.Rejected;
                        if (isAnswered) {
                            typeCounts.put(log, count);
                        }
                        inProgress.remove(log);
                        if (isAnswered) {
                            onRead.run();
                        }
                    });
        }
        return isRead;
    }

    /**
     * Returns whether the leaders of {@code logs} have confirmed that they lack a type, and starts the missing reads.
     */
    boolean isAbsentFrom(Collection<GroupId> logs, PlacedType placed) {
        List<GroupId> unread =
                logs.stream().filter(log -> !ensureRead(log, placed.number)).toList();
        return unread.isEmpty() && proxies.aliases().logOf(placed.group()).isEmpty();
    }

    /** Makes a log add parts. */
    CompletableFuture<?> add(GroupId log, List<String> parts) {
        return ask(log, replyTo -> new LogCommand.AddParts(parts, replyTo));
    }

    private CompletableFuture<?> ask(GroupId log, Function<ActorRef<LogCommand.PartNames>, Object> request) {
        return CompletionStageConverter.direct(AskPattern.<Object, LogCommand.PartNames>ask(
                        proxies.of(log),
                        request::apply,
                        TIMEOUT,
                        environment.system().scheduler()))
                .thenAccept(names -> proxies.aliases().update(log, names))
                .toCompletableFuture();
    }
}
