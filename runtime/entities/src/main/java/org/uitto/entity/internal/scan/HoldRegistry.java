package org.uitto.entity.internal.scan;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.HeldRecords;
import org.uitto.entity.internal.view.index.HeldViews;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.text.internal.Durations;

/**
 * Creates the {@link HeldEntities} of one replica, and bounds their number and their time: a held state keeps the
 * replaced entities on the heap, or on the disk.
 */
public final class HoldRegistry {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final Duration MAX_IDLE_TIME = Duration.ofSeconds(30);
    private static final Duration MAX_TIME = Duration.ofHours(1);
    private static final int MAX_COUNT = 256;

    final HeldType type;
    final boolean hasSnapshotAdapter;
    private final EntityTypeKey<?> key;
    private final ActorSystem<?> system;
    private final Set<HeldEntities> open = ConcurrentHashMap.newKeySet();

    /** The open states that are not only borrowed. */
    private final Set<HeldEntities> held = ConcurrentHashMap.newKeySet();

    public HoldRegistry(HeldType type) {
        this.type = type;
        this.hasSnapshotAdapter = type.hasRecords() && type.hasSnapshotAdapter();
        this.key = type.key();
        this.system = type.node().system();
    }

    /** Holds the committed state, on the replica's thread. The time for that does not depend on its size. */
    public HeldEntities hold(EntityTable committed) {
        requireCapacity();
        HeldEntities entities = open(committed, ErrorCode.OTHER);
        keep(entities);
        return entities;
    }

    /**
     * Like {@link #hold}, for one short task, which must close the result or {@linkplain HeldEntities#keep keep} it. Until
     * then it counts against no limit. If it is released, its reader starts again.
     */
    public HeldEntities borrow(EntityTable committed) {
        return open(committed, ErrorCode.READ_DELAYED);
    }

    private HeldEntities open(EntityTable committed, ErrorCode codeOfEnd) {
        HeldViews views = new HeldViews(key, committed);
        HeldEntities entities = new HeldEntities(this, views, new HeldRecords(committed), codeOfEnd);
        open.add(entities);
        if (committed.isOnDisk() && committed.lastChange() != null) {
            system.dispatchers().lookup(DispatcherSelector.blocking()).execute(views::sortRecentRows);
        }
        return entities;
    }

    void keep(HeldEntities entities) {
        held.add(entities);
        checkLater(entities, Duration.ZERO, Duration.ZERO);
    }

    void requireCapacity() {
        if (held.size() >= MAX_COUNT) {
            throw new RejectionException(new Rejection(
                    ErrorCode.READ_DELAYED,
                    "The replica already serves " + MAX_COUNT + " large reads of " + key.name() + ". Retry later."));
        }
    }

    boolean isCrowded() {
        return held.size() > MAX_COUNT / 2;
    }

    private void checkLater(HeldEntities entities, Duration age, Duration idleTime) {
        system.scheduler()
                .scheduleOnce(
                        CHECK_INTERVAL,
                        () -> check(
                                entities,
                                age.plus(CHECK_INTERVAL),
                                entities.isInUse ? Duration.ZERO : idleTime.plus(CHECK_INTERVAL)),
                        system.executionContext());
    }

    private void check(HeldEntities entities, Duration age, Duration idleTime) {
        entities.isInUse = false;
        if (HeapMonitor.get(system).isFull()) {
            entities.release("the node's heap is full (" + HeapMonitor.SETTING + ")");
        } else if (idleTime.compareTo(MAX_IDLE_TIME) >= 0) {
            entities.release("its reader has paused for " + Durations.format(MAX_IDLE_TIME));
        } else if (age.compareTo(MAX_TIME) >= 0) {
            entities.release("it has taken " + Durations.format(MAX_TIME));
        } else if (held.contains(entities)) {
            checkLater(entities, age, idleTime);
        }
    }

    void remove(HeldEntities entities) {
        open.remove(entities);
        held.remove(entities);
    }

    /** Called when an erasure is committed. A reader must not receive the entity afterwards. */
    public void onErased() {
        open.forEach(entities -> entities.release("an entity of its type was erased"));
    }

    /** Called when the replica stops, or restores a snapshot, which may hide an erasure. */
    public void onStateDiscarded() {
        open.forEach(entities -> entities.release("its replica has stopped or has restored a snapshot"));
    }
}
