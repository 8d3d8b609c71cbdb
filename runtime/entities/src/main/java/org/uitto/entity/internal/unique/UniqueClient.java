package org.uitto.entity.internal.unique;

import com.esotericsoftware.kryo.io.Input;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.internal.rebuild.RebuildClient;
import org.uitto.entity.internal.rebuild.RebuildCommand;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.storage.UniqueRows;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.store.internal.rows.RowKey;

/** Sends {@link UniqueCommand}s to the only group of an entity type. Thread-safe. */
public final class UniqueClient {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** A constraint that the group has. */
    public record Summary(String name, int version, int builtPercent, int conflictCount, Instant removableUntil) {}

    /** An entity that an operator has to correct. It has a key only if that is a duplicate. */
    public record Conflict(String name, int version, String entityId, Optional<Key> key, String problem) {}

    /** The constraints, and the next conflicts, with those of one key together. A page without {@code next} is the last. */
    public record Page(List<Summary> constraints, List<Conflict> conflicts, Optional<RowKey> next) {}

    private final EntityTypeRouter router;
    private final EntityNode node;
    private final EntityTypeKey<?> type;

    public UniqueClient(EntityTypeRouter router, EntityTypeKey<?> type) {
        this.router = router;
        this.node = router.node();
        this.type = type;
    }

    /** Waits for an index that is being built during the first half of the timeout, so that the caller learns the reason. */
    public CompletionStage<Optional<String>> lookup(Unique<?> constraint, Key key, Duration timeout) {
        return lookup(constraint.name(), constraint.version(), key, timeout);
    }

    /** Like {@link #lookup(Unique, Key, Duration)}, for a caller without the application's classes. */
    public CompletionStage<Optional<String>> lookup(String name, int version, Key key, Duration timeout) {
        CompletableFuture<Optional<String>> result = new CompletableFuture<>();
        byte[] bytes = key.toBytes();
        poll(
                replyTo -> new UniqueCommand.Lookup<>(name, version, bytes, replyTo),
                node.nanoTime(),
                timeout,
                timeout,
                result);
        return result;
    }

    private void poll(
            Function<ActorRef<UniqueCommand.Owner>, EntityCommand<?>> lookup,
            long startNanos,
            Duration timeout,
            Duration remaining,
            CompletableFuture<Optional<String>> result) {
        router.gate().ifPresent(EntityTypeRouter.Gate::check);
        router.askOnlyGroup(remaining, (group, left) -> node.query(group, Consistency.linearizable(), lookup, left))
                .whenComplete((owner, failure) -> {
                    Duration left =
                            timeout.minusNanos(node.nanoTime() - startNanos).minus(POLL_INTERVAL);
                    if (failure != null) {
                        result.completeExceptionally(StageFailures.causeOf(failure));
                    } else if (owner.delay().isEmpty()) {
                        result.complete(Optional.of(owner.entityId()).filter(id -> !id.isEmpty()));
                    } else if (left.compareTo(timeout.dividedBy(2)) < 0) {
                        result.completeExceptionally(new ReplicationException.UniqueUnavailable(owner.delay()));
                    } else {
                        node.schedule(POLL_INTERVAL, () -> poll(lookup, startNanos, timeout, left, result));
                    }
                });
    }

    /** Reads a page from the leader, as an operator. */
    public CompletionStage<Page> inspect(Optional<RowKey> from, Duration timeout) {
        byte[] start = from.map(RowKey::bytes).orElse(new byte[0]);
        return new RebuildClient(router, type)
                .<UniqueCommand.Listing>asOperator(token -> router.askOnlyGroup(
                        timeout,
                        (group, left) -> node.query(
                                group,
                                Consistency.lease(),
                                replyTo -> new UniqueCommand.Inspect<>(start, token, replyTo),
                                left)))
                .thenApply(UniqueClient::pageOf);
    }

    private static Page pageOf(UniqueCommand.Listing listing) {
        List<Constraint> constraints = Constraint.listOf(listing.constraints());
        List<Conflict> conflicts = new ArrayList<>();
        Optional<RowKey> next = Optional.empty();
        for (byte[] row : listing.conflicts()) {
            next = Optional.of(UniqueRows.CONFLICTS.key(0, row).next());
            int number = ByteBuffer.wrap(row).getShort();
            if (number < constraints.size() && constraints.get(number).isActive()) { // A scan may see later rows.
                Input input = new Input(row);
                input.skip(Short.BYTES);
                IndexedKey key = IndexedKey.read(input);
                conflicts.add(new Conflict(
                        constraints.get(number).name(),
                        constraints.get(number).version(),
                        UniqueRows.idOf(Arrays.copyOfRange(row, input.position(), row.length)),
                        key.kind() == IndexedKey.Kind.KEY ? Optional.of(key.key()) : Optional.empty(),
                        key.kind().problem));
            }
        }
        List<Summary> summaries = constraints.stream()
                .filter(Constraint::isActive)
                .map(each -> new Summary(
                        each.name(),
                        each.version(),
                        each.percent(),
                        each.conflictCounts().stream().mapToInt(count -> count).sum(),
                        Instant.ofEpochMilli(each.removableUntilMillis())))
                .toList();
        return new Page(summaries, conflicts, next);
    }

    /** Returns when the permission expires. Fails with an {@link IllegalStateException} for a refusal. */
    public CompletionStage<Instant> allowRemoval(String name, Duration timeout) {
        return new RebuildClient(router, type)
                .<RebuildCommand.Reply>asOperator(token -> router.askOnlyGroup(
                        timeout,
                        (group, left) -> node.ask(
                                group, replyTo -> new UniqueCommand.AllowRemoval<>(name, token, replyTo), left)))
                .thenApply(reply -> Instant.parse(
                        RebuildClient.accepted(reply, "Cannot remove unique constraint " + name + " of " + type.name())
                                .text()));
    }
}
