package org.uitto.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.uitto.backup.EntityLayoutReader.Layout;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.log.GroupId;
import org.uitto.platform.Platform;

/**
 * Copies the groups of one entity type so that each slice is in exactly one of them. The groups are copied at different
 * instants, so the copy is valid only if no split has advanced meanwhile. A group that is unavailable is
 * left out. Blocks its thread.
 *
 * <p>A group that a split has created is copied only from a replica with a snapshot, so that it does not depend on its
 * parent. If the first group has only a last copy that predates another group, the whole type keeps its last copies,
 * because that layout would not name the new group.
 *
 * @param isWhole whether the backup is of all groups, and not of named ones
 */
record EntityTypeCopier(Platform platform, String type, boolean isWhole, Supplier<CompletionStage<Layout>> layouts) {
    private static final int MAX_ATTEMPTS = 5;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** Longer than a split takes to be cancelled. */
    private static final Duration SPLIT_TIMEOUT = Duration.ofSeconds(45);

    /** Appends one group to the backup. */
    interface GroupCopier {
        /** Returns the reason if the group cannot be copied. Nothing is appended then. */
        Optional<String> copy(GroupId group, boolean needsSnapshot) throws IOException;
    }

    /**
     * Copies the {@linkplain #requiredGroups required groups}, or else the requested ones.
     *
     * @return the groups that are missing from the backup, each with the reason
     */
    Map<String, String> copy(BackupWriter writer, Collection<GroupId> requested, GroupCopier copier)
            throws IOException {
        BackupWriter.Mark start = writer.mark();
        List<String> names = requested.stream().map(GroupId::value).toList();
        try {
            for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
                Layout layout = stableLayout();
                names = requiredGroups(layout).isEmpty() ? names : requiredGroups(layout);
                Map<String, String> failed = copyEach(names, layout, copier);
                // During a split, the new group may not have its first snapshot yet.
                boolean mayRetry = !layout.phase().isEmpty() && attempt < MAX_ATTEMPTS;
                if (layout.equals(layout()) && (failed.isEmpty() || !mayRetry)) {
                    return failed;
                }
                writer.truncateTo(start);
            }
            throw new UnusableBackupException("Entity type " + type + " was split while it was being copied, "
                    + MAX_ATTEMPTS + " times in a row. Run the backup again when the splits are done.");
        } catch (CompletionException e) {
            writer.truncateTo(start);
            return copyWithoutLayout(names, copier, e);
        } catch (UnusableBackupException e) {
            writer.truncateTo(start);
            Map<String, String> failed = new TreeMap<>();
            names.forEach(name -> failed.put(name, String.valueOf(e.getMessage())));
            return failed;
        }
    }

    /** Returns the groups that the backup needs even if no node has reported them, as happens while the nodes start. */
    List<String> requiredGroups(Layout layout) {
        return isWhole || !layout.splitOff().isEmpty() ? layout.groups() : List.of();
    }

    private static Map<String, String> copyEach(List<String> names, Layout layout, GroupCopier copier)
            throws IOException {
        Map<String, String> failed = new TreeMap<>();
        for (String name : names) {
            if (!layout.withoutSlices().contains(name)) {
                copier.copy(new GroupId(name), layout.splitOff().contains(name))
                        .ifPresent(reason -> failed.put(name, reason));
            }
        }
        return failed;
    }

    /** Waits until every slice has an owner that is not about to change. */
    Layout stableLayout() throws UnusableBackupException {
        long startNanos = platform.nanoTime();
        Layout layout = layout();
        while (layout.isChanging()) {
            if (platform.nanoTime() - startNanos > SPLIT_TIMEOUT.toNanos()) {
                throw new UnusableBackupException("A split or move of entity type " + type + " is still in phase "
                        + layout.phase() + " after " + SPLIT_TIMEOUT.toSeconds() + " s. See \"split " + type + "\".");
            }
            platform.sleep(POLL_INTERVAL);
            layout = layout();
        }
        return layout;
    }

    /** Copies all groups but the first, which is unavailable. No split can advance without it. */
    private Map<String, String> copyWithoutLayout(List<String> names, GroupCopier copier, CompletionException failure)
            throws IOException {
        String first = SliceOwners.firstGroupOf(type);
        Map<String, String> failed =
                copyEach(names.stream().filter(name -> !name.equals(first)).toList(), Layout.UNSPLIT, copier);
        failed.put(
                first,
                "The first group of entity type " + type + " did not report which groups the type has: "
                        + failure.getCause() + ". If a majority of its nodes is lost, see \"recover\".");
        return failed;
    }

    private Layout layout() {
        return platform.join(layouts.get());
    }
}
