package org.uitto.backup.internal.source;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.uitto.backup.BackupCluster;
import org.uitto.backup.KeeperMessage.Entries;
import org.uitto.backup.KeeperMessage.GetEntries;
import org.uitto.backup.internal.BackupLayout;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupId;
import org.uitto.platform.Platform;

/** Searches backwards from the end of a node's log for information that most entries carry. */
public final class LogTail {
    private static final int INITIAL_WINDOW = 16;
    private static final int MAX_WINDOW = 4096;

    private LogTail() {}

    /**
     * Returns what {@code extractor} finds in the newest entries of the log at {@code contact}, which ends at
     * {@code lastIndex}. Blocks.
     */
    public static <T> Optional<T> find(
            Platform platform,
            BackupCluster cluster,
            GroupId group,
            String contact,
            long lastIndex,
            Duration timeout,
            Function<List<EntryBatch>, Optional<T>> extractor) {
        try {
            for (int count = INITIAL_WINDOW; count <= MAX_WINDOW; count *= INITIAL_WINDOW) {
                long first = Math.max(1, lastIndex - count + 1);
                Optional<T> found = Optional.empty();
                for (long next = first; next <= lastIndex; ) {
                    long from = next;
                    Entries reply = platform.join(cluster.<Entries>ask(
                            contact, replyTo -> new GetEntries(group, from, lastIndex, replyTo), timeout));
                    List<EntryBatch> batches = BackupLayout.toBatches(reply.batches());
                    Optional<T> earlier = found;
                    found = extractor.apply(batches).or(() -> earlier);
                    next = batches.isEmpty() ? lastIndex + 1 : batches.getLast().lastIndex() + 1;
                }
                if (found.isPresent()) {
                    return found;
                }
            }
        } catch (CompletionException _) {
            return Optional.empty(); // The node may run a version without this protocol.
        }
        return Optional.empty();
    }
}
