package org.uitto.entity.internal.routing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.internal.admin.Deadline;
import org.uitto.replicated.Consistency;

/** Assembles a page of entity ids by querying the groups of a type in order. */
public final class EntityIdPager {
    private final EntityNode node;
    private final EntityTypeKey<?> key;
    private final List<SliceRange> ranges;
    private final Deadline deadline;

    /** @param timeout the total timeout for all groups */
    public EntityIdPager(EntityNode node, EntityTypeKey<?> key, GroupLayout layout, Duration timeout) {
        this.node = node;
        this.key = key;
        this.ranges = layout.ranges();
        this.deadline = Deadline.in(node.system(), timeout);
    }

    /** Returns the page that starts after {@code after}, or the first page. */
    public CompletionStage<EntityPage> page(Optional<String> after, int limit) {
        int slice = after.map(key::sliceOf).orElse(0);
        int first =
                (int) ranges.stream().takeWhile(range -> !range.contains(slice)).count();
        return from(first, after, List.of(), limit);
    }

    /**
     * @param before the ids from the previous groups; if the page is already full, the query only checks whether there
     *     are more
     */
    private CompletionStage<EntityPage> from(int number, Optional<String> after, List<String> before, int limit) {
        int remaining = limit - before.size();
        return ask(number, after, Math.max(remaining, 1)).thenCompose(page -> {
            if (remaining == 0 && !page.entityIds().isEmpty()) {
                return done(before, Optional.of(before.getLast()));
            }
            List<String> all = new ArrayList<>(before);
            all.addAll(page.entityIds());
            return page.next().isPresent() || number == ranges.size() - 1
                    ? done(all, page.next())
                    : from(number + 1, Optional.empty(), all, limit);
        });
    }

    private static CompletionStage<EntityPage> done(List<String> ids, Optional<String> next) {
        return CompletableFuture.completedFuture(new EntityPage(ids, next));
    }

    private CompletionStage<EntityPage> ask(int number, Optional<String> after, int limit) {
        SliceRange range = ranges.get(number);
        return node.query(
                range.groupOf(key),
                Consistency.linearizable(),
                replyTo -> range.isInitial()
                        ? new EntityCommand.ListIds<>(after, limit, replyTo)
                        : new SplitCommand.ListSlices<>(range.endSlice(), after, limit, replyTo),
                deadline.remaining());
    }
}
