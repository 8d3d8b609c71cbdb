package org.uitto.entity.internal.split;

import java.io.File;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.MoveDetails;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.replicated.internal.release.ReleaseId;
import org.uitto.store.internal.StoreSettings;
import org.uitto.store.internal.Stores;

/**
 * Decides whether this node can take part in a planned move. It starts the new group only then, and the cut waits for that. It reserves the memory until the copy ends. Otherwise it cancels the move with its reason. Thread-safe.
 */
public final class MoveAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(MoveAdmission.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The new group has the entities in its log, in its snapshot and, with the disk store, in its working copy. */
    private static final int COPIES_ON_DISK = 3;

    private final EntityNode node;
    private final EntityTypeKey<?> key;
    private final Runnable onAdmitted;
    private final Set<Split> examined = ConcurrentHashMap.newKeySet();
    private final Set<Split> admitted = ConcurrentHashMap.newKeySet();

    /** The ids of the moves that are no longer planned. Guarded by this object's lock. */
    private final Set<Long> decided = new HashSet<>();

    public MoveAdmission(EntityNode node, EntityTypeKey<?> key, Runnable onAdmitted) {
        this.node = node;
        this.key = key;
        this.onAdmitted = onAdmitted;
    }

    /** Returns whether the new group of a move may start. If that is not known yet, it starts to find out. */
    public boolean admits(Split split) {
        MoveDetails move = Objects.requireNonNull(split.move());
        if (split.phase() != Split.Phase.PLANNED) {
            synchronized (this) {
                decided.add(move.id());
                if (split.isCopying() && takesPart(split) && !isOnDisk()) {
                    heap().reserve(move.id(), move.sizeBytes()); // This process may have started since the admission.
                } else {
                    heap().release(move.id());
                }
            }
            return true;
        } else if (examined.add(split)) {
            node.system().dispatchers().lookup(DispatcherSelector.blocking()).execute(() -> examine(split));
        }
        return admitted.contains(split);
    }

    private HeapMonitor heap() {
        return HeapMonitor.get(node.system());
    }

    private boolean isOnDisk() {
        return Stores.get(node.system()).onDisk(key.name());
    }

    private boolean takesPart(Split split) {
        return split.members().containsKey(node.name())
                || split.log().filter(node.checks()::mayBeMember).isPresent();
    }

    private void examine(Split split) {
        MoveDetails move = Objects.requireNonNull(split.move());
        Optional<String> obstacle = takesPart(split) ? obstacle(move) : Optional.empty();
        synchronized (this) {
            if (decided.contains(move.id())) { // Another node may have cancelled it meanwhile.
                heap().release(move.id());
            }
        }
        if (obstacle.isEmpty()) {
            admitted.add(split);
            onAdmitted.run();
            return;
        }
        String reason = "node " + node.name() + " " + obstacle.get();
        LOG.warn("The move of entity type {} is refused, because {}.", key.name(), reason);
        // If this request is lost, the move is cancelled when its new group has not started in time.
        var _ = node.<GroupLayout>ask(
                key.group(), replyTo -> new SplitCommand.UpdateSplit<>(split.cancelled(reason), replyTo), TIMEOUT);
    }

    private Optional<String> obstacle(MoveDetails move) {
        ActorSystem<?> system = node.system();
        if (move.release() != ReleaseId.of(system)) {
            return Optional.of(
                    "runs another release of the application than other nodes. Finish the rolling update or, if their class paths always differ, set uitto.release");
        } else if (!isOnDisk() && !heap().tryReserve(move.id(), move.sizeBytes())) {
            return Optional.of("would reach its memory limit with a second copy of the entities, of about "
                    + mebibytes(move.sizeBytes()) + ". Raise -Xmx, or use the disk store");
        }
        File folder = new File(system.settings().config().getString("uitto.data-directory"));
        long neededBytes = COPIES_ON_DISK * move.sizeBytes();
        // The disk store takes no page with less than its minimum.
        long minimumBytes = isOnDisk() ? system.settings().config().getBytes(StoreSettings.MIN_FREE_SPACE) : 0;
        long freeBytes = Math.max(0, folder.getUsableSpace() - minimumBytes);
        return folder.getTotalSpace() > 0 && freeBytes < neededBytes
                ? Optional.of("needs about " + mebibytes(neededBytes) + " of free space in " + folder
                        + (isOnDisk() ? " beyond " + StoreSettings.MIN_FREE_SPACE : "") + ", and has "
                        + mebibytes(freeBytes) + ". Enlarge the disk")
                : Optional.empty();
    }

    private static String mebibytes(long bytes) {
        return (bytes >> 20) + " MiB";
    }
}
