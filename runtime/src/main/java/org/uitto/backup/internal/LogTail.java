package org.uitto.backup.internal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.uitto.backup.KeeperMessage.Entries;
import org.uitto.backup.KeeperMessage.GetEntries;
import org.uitto.log.GroupId;
import org.uitto.log.internal.EntryBatch;

/** Looks from the end of a node's log back for something that most entries have. */
public final class LogTail {
    private static final int FIRST_LOOK = 16;
    private static final int LONGEST_LOOK = 4096;

    private LogTail() {}

    /** What {@code wanted} finds in the newest entries of the log at {@code contact}, which ends at {@code lastIndex}. Blocks. */
    public static <T> Optional<T> find(
            BackupCluster reach,
            GroupId group,
            String contact,
            long lastIndex,
            Duration timeout,
            Function<List<EntryBatch>, Optional<T>> wanted) {
        try {
            for (int count = FIRST_LOOK; count <= LONGEST_LOOK; count *= FIRST_LOOK) {
                long first = Math.max(1, lastIndex - count + 1);
                Optional<T> found = Optional.empty();
                for (long next = first; next <= lastIndex; ) {
                    long from = next;
                    Entries answer = reach.<Entries>ask(
                                    contact, replyTo -> new GetEntries(group, from, lastIndex, replyTo), timeout)
                            .toCompletableFuture()
                            .join();
                    List<EntryBatch> batches = BackupLayout.toBatches(answer.batches());
                    Optional<T> earlier = found;
                    found = wanted.apply(batches).or(() -> earlier);
                    next = batches.isEmpty()
                            ? lastIndex + 1
                            : batches.get(batches.size() - 1).lastIndex() + 1;
                }
                if (found.isPresent()) {
                    return found;
                }
            }
        } catch (CompletionException e) {
            return Optional.empty(); // A version that knows nothing of this.
        }
        return Optional.empty();
    }
}
