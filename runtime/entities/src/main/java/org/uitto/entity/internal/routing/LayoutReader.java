package org.uitto.entity.internal.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.replicated.Consistency;

/**
 * Reads the layout of an entity type from its first group. It asks for the number of groups, which every release
 * understands, and for the whole layout only once the type is known to have splits. Thread-safe.
 */
public final class LayoutReader {
    private final EntityNode node;
    private final EntityTypeKey<?> key;

    /** Longer than the proxy's own timeout, so that its more specific error arrives first. */
    private final Duration timeout;

    public LayoutReader(EntityNode node, EntityTypeKey<?> key) {
        this.node = node;
        this.key = key;
        this.timeout = node.system()
                .settings()
                .config()
                .getDuration("uitto.proxy.give-up-after")
                .plusSeconds(5);
    }

    /** Returns the layout, which has 0 initial groups if their number is not set yet. */
    public CompletionStage<GroupLayout> read(Consistency consistency, boolean hasSplits) {
        return hasSplits
                ? node.query(key.group(), consistency, SplitCommand.GetLayout::new, timeout)
                : orLayout(
                        node.query(
                                key.group(),
                                consistency,
                                replyTo -> new EntityCommand.GetGroups<>(false, replyTo),
                                timeout),
                        consistency);
    }

    private CompletionStage<GroupLayout> orLayout(CompletionStage<Integer> count, Consistency consistency) {
        return count.thenApply(GroupLayout::of)
                .exceptionallyCompose(
                        failure -> EntityTypeRouter.isMoved(failure) ? read(consistency, true) : failedFuture(failure));
    }

    /** Reads from any member, and reports an unset number only if the leader confirms it, because a replica may be stale. */
    public CompletionStage<GroupLayout> readConfirmed() {
        return read(Consistency.local(), false)
                .thenCompose(layout ->
                        layout.initialGroups() > 0 ? completedFuture(layout) : read(Consistency.lease(), false));
    }

    /** Reads from any member, without needing a leader, and sets the number of groups if it is not set yet. */
    CompletionStage<GroupLayout> readOrSet() {
        return read(Consistency.local(), false)
                .thenCompose(layout -> layout.initialGroups() > 0
                        ? completedFuture(layout)
                        : orLayout(
                                node.ask(key.group(), replyTo -> new EntityCommand.GetGroups<>(true, replyTo), timeout),
                                Consistency.linearizable()));
    }
}
