package org.uitto.testkit.internal.world;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.serialization.SerializationExtension;
import org.jspecify.annotations.Nullable;
import org.uitto.log.NodeId;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.support.DiskRequest;
import org.uitto.testkit.internal.support.SimulatedCorruption;
import org.uitto.testkit.internal.support.SimulatedJournalEvents;
import org.uitto.testkit.internal.support.SimulatedStoreFiles;

/**
 * The disk of one node, with everything that its actors have persisted. Requests are served in order. A sync makes all
 * requests durable that were queued when it started, and only then are they acknowledged.
 *
 * <p>When the node crashes, a random prefix of the unacknowledged writes survives. Acknowledged writes are lost only
 * through an explicit fault such as {@link #wipe()}.
 */
public final class SimulatedDisk {
    private final World world;
    private final NodeId node;
    private final SeededRandom random;
    private final Map<String, SimulatedJournalEvents> stored = new HashMap<>();
    private final Map<String, NavigableMap<Long, SelectedSnapshot>> snapshots = new HashMap<>();
    private final SimulatedStoreFiles storeFiles = new SimulatedStoreFiles();
    private final Set<String> corruptIds = new HashSet<>();
    private List<DiskRequest<?>> queued = new ArrayList<>();
    private List<DiskRequest<?>> syncing = new ArrayList<>();
    private @Nullable Timed syncDone;
    private DiskConditions conditions = DiskConditions.calm();
    private boolean stalled;
    private boolean dueWhileStalled;
    private boolean failing;
    private boolean full;
    private boolean misdirecting;
    private boolean misdirected;
    private Runnable beforeEachWrite = () -> {};
    private long syncCount;
    private long lostCount;

    SimulatedDisk(World world, NodeId node) {
        this.world = world;
        this.node = node;
        this.random = world.random("disk of " + node);
    }

    /** Sets the conditions of the syncs that start from now on. */
    public void conditions(DiskConditions conditions) {
        this.conditions = conditions;
    }

    /** Returns the current conditions. */
    public DiskConditions conditions() {
        return conditions;
    }

    /** Stops acknowledging reads and writes until {@link #release()}. Requests are queued meanwhile. */
    public void stall() {
        world.trace().add("stall disk of " + node);
        stalled = true;
    }

    /** Ends a stall, and acknowledges the overdue requests. */
    public void release() {
        world.trace().add("release disk of " + node);
        stalled = false;
        if (dueWhileStalled) {
            dueWhileStalled = false;
            finishSync();
        }
    }

    /**
     * Makes all syncs fail from now on, or succeed again. A failed sync fails the writes that it covers and those
     * queued behind it; as on a real disk, some of them may turn out to be stored anyway.
     */
    public void failWrites(boolean fail) {
        world.trace().add((fail ? "break disk of " : "mend disk of ") + node);
        failing = fail;
    }

    /**
     * Makes the disk full, or frees it. On a full disk, reads succeed, and writes fail without storing anything. A
     * failed write also fails those queued behind it.
     */
    public void fill(boolean isFull) {
        world.trace().add((isFull ? "fill disk of " : "make room on disk of ") + node);
        full = isFull;
    }

    /**
     * Makes the next write land on top of other data. It is acknowledged normally; the corruption is detected by the
     * next read.
     */
    public void misdirectNextWrite() {
        world.trace().add("misdirect a write of " + node);
        misdirecting = true;
    }

    /** Cancels a pending misdirection, and returns whether a write was misdirected since the last call. */
    public boolean endMisdirection() {
        boolean was = misdirected;
        misdirecting = false;
        misdirected = false;
        return was;
    }

    /** Ends all faults of the disk. Lost data stays lost. */
    public void heal() {
        failWrites(false);
        fill(false);
        misdirecting = false;
        release();
    }

    /** Sets a hook that runs before each write is queued, and may crash the node. */
    public void beforeEachWrite(Runnable hook) {
        beforeEachWrite = hook;
    }

    /** Loses all data, as if the disk were replaced. The node must be down. */
    public void wipe() {
        if (world.node(node).isUp()) {
            throw new IllegalStateException("Node " + node + " is up; kill it before its disk is wiped");
        }
        world.trace().add("wipe disk of " + node);
        stored.clear();
        snapshots.clear();
        corruptIds.clear();
        storeFiles.byPath().clear();
    }

    /** Corrupts all persistence ids that have events now. Others can still be written and read. */
    public void damageEvents() {
        world.trace().add("damage events of " + node);
        stored.forEach((id, events) -> {
            if (events.highestSequenceNr() > 0) {
                corruptIds.add(id);
            }
        });
    }

    /** Loses one part of every snapshot. */
    public void damageSnapshots() {
        world.trace().add("damage snapshots of " + node);
        snapshots.values().forEach(parts -> parts.pollFirstEntry());
    }

    /** Returns a copy of all durable data, for {@link #putBack}. */
    public DiskCopy copy() {
        Map<String, SimulatedJournalEvents> events = new HashMap<>();
        stored.forEach((id, kept) -> events.put(id, kept.copy()));
        Map<String, NavigableMap<Long, SelectedSnapshot>> parts = new HashMap<>();
        snapshots.forEach((id, kept) -> parts.put(id, new java.util.TreeMap<>(kept)));
        return new DiskCopy(events, parts, Map.copyOf(storeFiles.byPath()));
    }

    /** Rolls the disk back to {@code copy}. The node must be down. */
    public void putBack(DiskCopy copy) {
        wipe();
        world.trace().add("put a copy back on disk of " + node);
        storeFiles.byPath().putAll(copy.storeFiles);
        copy.events().forEach((id, kept) -> stored.put(id, kept.copy()));
        copy.snapshots().forEach((id, kept) -> snapshots.put(id, new java.util.TreeMap<>(kept)));
    }

    /** The contents of a disk at one point in time. */
    public static final class DiskCopy {
        private final Map<String, SimulatedJournalEvents> events;
        private final Map<String, NavigableMap<Long, SelectedSnapshot>> snapshots;
        private final Map<String, byte[]> storeFiles;

        private DiskCopy(
                Map<String, SimulatedJournalEvents> events,
                Map<String, NavigableMap<Long, SelectedSnapshot>> snapshots,
                Map<String, byte[]> storeFiles) {
            this.storeFiles = storeFiles;
            this.events = events;
            this.snapshots = snapshots;
        }

        private Map<String, SimulatedJournalEvents> events() {
            return events;
        }

        private Map<String, NavigableMap<Long, SelectedSnapshot>> snapshots() {
            return snapshots;
        }
    }

    /** Returns the checkpoints of the disk store. */
    public SimulatedStoreFiles storeFiles() {
        return storeFiles;
    }

    /** Returns whether the disk is full or broken. */
    public boolean rejectsWrites() {
        return full || failing;
    }

    /** Returns the number of syncs, including failed ones. */
    public long syncCount() {
        return syncCount;
    }

    /** Returns the number of unacknowledged writes that were lost. */
    public long lostCount() {
        return lostCount;
    }

    /** Returns the number of writes that are not durable yet. */
    public int unsyncedCount() {
        return (int) (writeCount(syncing) + writeCount(queued));
    }

    /** Returns the highest durable sequence number of {@code persistenceId}; 0 if there is none. */
    public long durableSequenceNr(String persistenceId) {
        return events(persistenceId).highestSequenceNr();
    }

    /** Returns the serialized form of all durable events and snapshots, with one character for each byte. */
    public String contents(ActorSystem<?> system) {
        Stream<Object> events = stored.values().stream()
                .flatMap(each -> each.range(1, Long.MAX_VALUE).stream())
                .map(PersistentRepr::payload);
        Stream<Object> parts = snapshots.values().stream()
                .flatMap(each -> each.values().stream())
                .map(SelectedSnapshot::snapshot);
        Stream<byte[]> serialized = Stream.concat(events, parts)
                .map(value ->
                        SerializationExtension.get(system).serialize(value).get());
        return Stream.concat(serialized, storeFiles.byPath().values().stream())
                .map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1))
                .collect(Collectors.joining());
    }

    /** Returns the persistence ids that have been read or written. */
    public Set<String> persistenceIds() {
        return Set.copyOf(stored.keySet());
    }

    /** Returns the durable snapshots, by persistence id and sequence number. */
    public Map<String, NavigableMap<Long, SelectedSnapshot>> snapshots() {
        return snapshots;
    }

    /** Returns the durable events of {@code persistenceId}, or throws if they are corrupt. */
    public SimulatedJournalEvents readable(String persistenceId) {
        if (corruptIds.contains(persistenceId)) {
            throw new SimulatedCorruption(persistenceId);
        }
        return events(persistenceId);
    }

    public SimulatedJournalEvents events(String persistenceId) {
        return stored.computeIfAbsent(persistenceId, _ -> new SimulatedJournalEvents());
    }

    /** Queues a request. */
    public void submit(DiskRequest<?> request) {
        boolean up = world.node(node).isUp();
        if (up && request.isWrite()) {
            beforeEachWrite.run();
        }
        if (up && !world.node(node).isUp()) {
            request.fail(new SimulatedFault("Node " + node + " crashed before this write"));
            return;
        }
        queued.add(request);
        if (syncDone == null && !dueWhileStalled) {
            startSync();
        }
    }

    /** Handles a crash of the node: keeps a prefix of the pending writes, and acknowledges none. */
    void crash() {
        storeFiles.crash(random);
        if (syncDone != null) {
            syncDone.cancel();
            syncDone = null;
        }
        dueWhileStalled = false;
        List<DiskRequest<?>> pending = new ArrayList<>(syncing);
        pending.addAll(queued);
        syncing = new ArrayList<>();
        queued = new ArrayList<>();
        keepPrefix(pending);
        SimulatedFault crashed = new SimulatedFault("Node " + node + " crashed before this write was durable");
        pending.forEach(request -> request.fail(crashed));
    }

    private void startSync() {
        List<DiskRequest<?>> next = queued;
        queued = syncing;
        syncing = next;
        long delayNanos = random.between(conditions.minSyncNanos(), conditions.maxSyncNanos());
        if (random.chance(conditions.hiccup())) {
            delayNanos += random.between(0, conditions.hiccupNanos());
        }
        syncDone = world.after(delayNanos, this::syncDue);
    }

    private void syncDue() {
        syncDone = null;
        if (stalled) {
            dueWhileStalled = true;
        } else {
            finishSync();
        }
    }

    private void finishSync() {
        syncCount++;
        List<DiskRequest<?>> due = new ArrayList<>(syncing);
        syncing.clear();
        boolean fails = random.chance(conditions.failure()) || failing;
        if ((fails || full) && writeCount(due) > 0) {
            due.addAll(queued);
            queued.clear();
            failAll(due);
        } else {
            boolean misdirectsNow = misdirecting && writeCount(due) > 0;
            due.forEach(DiskRequest::serve);
            if (misdirectsNow) {
                misdirecting = false;
                misdirected = true;
                damageEvents();
            }
        }
        if (!queued.isEmpty() && syncDone == null) {
            startSync();
        }
    }

    private void failAll(List<DiskRequest<?>> due) {
        world.trace().add("failed sync of " + node);
        if (!full) {
            keepPrefix(due);
        }
        SimulatedFault fault =
                new SimulatedFault("The simulated disk of node " + node + (full ? " is full" : " failed to sync"));
        for (DiskRequest<?> request : due) {
            if (request.isWrite()) {
                request.fail(fault);
            } else {
                request.serve();
            }
        }
    }

    private void keepPrefix(List<DiskRequest<?>> pending) {
        List<Runnable> effects =
                pending.stream().flatMap(request -> request.effects().stream()).toList();
        int keptCount = random.below(effects.size() + 1);
        effects.subList(0, keptCount).forEach(Runnable::run);
        lostCount += effects.size() - keptCount;
        world.trace().add("disk of " + node + " kept", keptCount);
    }

    private static long writeCount(List<DiskRequest<?>> requests) {
        return requests.stream().mapToLong(request -> request.effects().size()).sum();
    }
}
