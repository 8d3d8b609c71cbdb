package org.uitto.entity.internal.rebuild;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.history.EventPage;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.replicated.internal.events.EventPageSource;
import org.uitto.replicated.internal.events.EventReader;
import org.uitto.replicated.internal.events.EventReader.Persisted;

/** Reads the retained events of single entities of one group, including those in the groups that it was split from. Thread-safe. */
public final class EntityHistory {
    /** Confirming that events are gone takes a timeout while a member is down, so it is not repeated for each entity. */
    private static final Duration GAP_VALIDITY = Duration.ofMinutes(1);

    /**
     * Some log entries of one entity.
     *
     * @param followsGap whether entries before them are not retained
     */
    record Page(boolean followsGap, List<HistoryEntry> entries, HistoryPosition next, boolean isLast) {}

    final EntityTypeRouter router;
    private final EntityNode node;

    /** The oldest first, and this group last. */
    private final List<String> owners = new ArrayList<>();

    /** For each former owner, an index that follows its cut. */
    private final Map<Integer, Long> endIndexes = new ConcurrentHashMap<>();

    /** The positions that follow known gaps. */
    private final Map<HistoryPosition, HistoryPosition> gaps = new ConcurrentHashMap<>();

    private @Nullable EventReader reader;

    /** Creates the history of the group with the 0-based {@code number} in {@code layout}. */
    public EntityHistory(EntityTypeRouter router, EntityTypeKey<?> key, GroupLayout layout, int number) {
        this.router = router;
        this.node = router.node();
        int owner = number;
        owners.add(GroupLayout.nameOf(key, owner));
        while (owner > 0 && owner >= layout.initialGroups()) {
            owner = layout.splits().get(owner - layout.initialGroups()).parent();
            owners.add(0, GroupLayout.nameOf(key, owner));
        }
    }

    public EntityNode node() {
        return node;
    }

    /** Returns the threads for application code that processes pages. */
    Executor executor() {
        return node.system().dispatchers().lookup(DispatcherSelector.blocking());
    }

    /** Reads the page at {@code from} of the history that ends at {@code lastIndex} in this group. */
    CompletionStage<Page> read(String entityId, HistoryPosition from, long lastIndex, ReadMode mode) {
        HistoryPosition afterGap = gaps.get(from);
        if (afterGap != null) {
            return completedFuture(new Page(true, List.of(), afterGap, false));
        }
        return completedFuture(owners.get(from.owner()))
                .thenComposeAsync(
                        group -> {
                            EventPageSource pages = node.eventPages(group);
                            pages.selectEntity(entityId);
                            pages.expectCommitted(); // This node may have an outdated replica of a former owner.
                            return endIndex(pages, from.owner(), lastIndex)
                                    .thenCompose(end -> from.index() > end
                                            ? completedFuture(
                                                    decode(entityId, from, EventPage.empty(from.index()), end, mode))
                                            : pages.from(from.index())
                                                    .thenApplyAsync(
                                                            page -> decode(entityId, from, page, end, mode),
                                                            executor()));
                        },
                        executor());
    }

    private CompletionStage<Long> endIndex(EventPageSource pages, int owner, long lastIndex) {
        Long known = owner == owners.size() - 1 ? Long.valueOf(lastIndex) : endIndexes.get(owner);
        return known != null
                ? completedFuture(known)
                : pages.committedIndex().thenApply(index -> endIndexes.merge(owner, index, Math::min));
    }

    private synchronized Page decode(
            String entityId, HistoryPosition from, EventPage page, long endIndex, ReadMode mode) {
        if (reader == null) {
            reader = new EventReader(node.system());
        }
        List<HistoryEntry> entries = new ArrayList<>();
        for (Persisted command : reader.read(page, from.index(), mode)) {
            if (command.index() <= endIndex) {
                HistoryEntry.of(entityId, command).ifPresent(entries::add);
            }
        }
        boolean followsGap = page.firstIndex() > from.index();
        if (followsGap && gaps.putIfAbsent(from, new HistoryPosition(from.owner(), page.firstIndex())) == null) {
            node.schedule(GAP_VALIDITY, () -> gaps.remove(from));
        }
        boolean isEnd = page.lastIndex() >= endIndex;
        return isEnd && from.owner() < owners.size() - 1
                ? new Page(followsGap, entries, new HistoryPosition(from.owner() + 1, 1), false)
                : new Page(
                        followsGap,
                        entries,
                        new HistoryPosition(from.owner(), Math.min(page.lastIndex(), endIndex) + 1),
                        isEnd);
    }
}
