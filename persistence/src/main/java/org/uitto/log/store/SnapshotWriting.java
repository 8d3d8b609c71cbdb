package org.uitto.log.store;

import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.log.store.PartLoader.Part;
import org.uitto.log.store.SnapshotNotice.Fetched;
import org.uitto.log.store.SnapshotNotice.NotSaved;
import org.uitto.log.store.SnapshotNotice.Saved;
import org.uitto.log.store.SnapshotStorage.Fetch;
import org.uitto.log.store.SnapshotStorage.Save;
import org.uitto.log.store.SnapshotStorage.StorageSetup;
import org.uitto.log.store.SnapshotTask.Fetching;
import org.uitto.log.store.SnapshotTask.NumberedPart;
import org.uitto.log.store.SnapshotTask.Saving;
import org.uitto.log.store.SnapshotTransfer.Chunk;
import org.uitto.log.store.SnapshotTransfer.FetchChunk;

/**
 * Brings one snapshot at a time to the disk, part by part: one of this node, whose bytes are made meanwhile, or one of another
 * node, whose bytes are fetched meanwhile. Part of {@link SnapshotStorage}, which does what {@link Disk} says.
 */
final class SnapshotWriting {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWriting.class);
    private static final long FORSAKEN_NANOS = Duration.ofSeconds(3).toNanos();

    /** What is asked of the snapshot store and of a timer; the store's answers come back by {@link #written} and {@link #failed}. */
    interface Disk {
        /** Empties a slot. */
        void clear(int slot);

        /** Stores a part. */
        void store(Part part, byte[] bytes);

        /** Has {@link #proceed} called after a while, for a question or its answer may be lost; a call before that begins the while anew. */
        void askLater();

        /** No longer. */
        void askNoMore();

        /** Has {@link #proceed} called soon. For any thread. */
        void proceedSoon();

        /** The storage itself. */
        org.apache.pekko.actor.ActorRef self();
    }

    private final StorageSetup setup;
    private final SnapshotSlots slots;
    private final PartLoader loader;
    private final Disk disk;
    private final ActorRef<? super SnapshotNotice> owner;

    private @Nullable SnapshotTask task;
    /** Whether an answer of the store is awaited, be it to a task that was given up. */
    private boolean writing;

    private long arrivedAtNanos;

    SnapshotWriting(
            StorageSetup setup,
            SnapshotSlots slots,
            PartLoader loader,
            Disk disk,
            ActorRef<? super SnapshotNotice> owner) {
        this.setup = setup;
        this.slots = slots;
        this.loader = loader;
        this.disk = disk;
        this.owner = owner;
    }

    void save(Save save) {
        String busy = busyBecause();
        if (busy.isEmpty()) {
            begin(new Saving(save, slots.free(), setup.partBytes(), disk::proceedSoon));
        } else {
            refuse(save, busy);
        }
    }

    private void refuse(Save save, String reason) {
        save.draft().abandon();
        owner.tell(new NotSaved(save.position(), reason));
    }

    void fetch(Fetch fetch) {
        if (task instanceof Fetching current) {
            if (current.target.info().equals(fetch.info())) {
                current.source = fetch.source(); // Perhaps another leads now, and has the same snapshot.
                return;
            }
            if (isForsaken(current, fetch)) {
                drop();
            }
        }
        if (busyBecause().isEmpty()) {
            arrivedAtNanos = setup.clock().getAsLong();
            StoredSnapshot target = new StoredSnapshot(fetch.info(), slots.free(), setup.partBytes());
            begin(new Fetching(target, fetch.source(), setup.bufferBytes()));
        }
    }

    /** Whether what is being fetched had better make way: its source no longer leads, or has gone silent. */
    private boolean isForsaken(Fetching current, Fetch offer) {
        return !offer.source().equals(current.source) || setup.clock().getAsLong() - arrivedAtNanos > FORSAKEN_NANOS;
    }

    /** Why nothing can be begun now; empty if it can. */
    private String busyBecause() {
        return task != null || writing ? "another snapshot is on its way to the disk" : slots.occupiedBecause();
    }

    private void begin(SnapshotTask begun) {
        task = begun;
        writing = true;
        slots.overwrite();
        loader.forget();
        disk.clear(begun.slot());
    }

    private void drop() {
        task = null;
        disk.askNoMore();
    }

    /** The store has cleared the slot, or stored a part. */
    void written() {
        writing = false;
        proceed();
    }

    /** The store did not do what it was asked for. */
    void failed(Throwable cause, String store) {
        writing = false;
        SnapshotTask failed = task;
        if (failed == null) {
            return;
        }
        drop();
        log().warn(
                        "{} of group {} can't be stored in {}; the log is kept until one can.",
                        failed,
                        setup.group(),
                        store,
                        cause);
        if (failed instanceof Saving saving) {
            refuse(saving.save, String.valueOf(cause.getMessage()));
        }
    }

    /** Stores the next part if it is here, asks for it if it is not, and tells when all is stored. */
    void proceed() {
        SnapshotTask current = task;
        if (current == null || writing) {
            return;
        }
        Optional<NumberedPart> part = current.takePart();
        if (part.isPresent()) {
            writing = true;
            disk.store(
                    new Part(current.slot(), part.get().number()),
                    part.get().bytes().toArrayUnsafe());
        } else if (current instanceof Saving saving) {
            endIfOver(saving);
        } else if (current instanceof Fetching fetching) {
            askOrEnd(fetching);
        }
    }

    private void endIfOver(Saving saving) {
        Optional<Throwable> failure = saving.save.draft().failure();
        Optional<StoredSnapshot> result = saving.result();
        if (failure.isPresent()) {
            drop();
            refuse(saving.save, "its bytes can't be made: " + failure.get().getMessage());
        } else if (result.isPresent()) {
            drop();
            slots.stored(result.get());
            owner.tell(new Saved(result.get()));
        }
    }

    private void askOrEnd(Fetching fetching) {
        if (fetching.arrived.missing() > 0) {
            FetchChunk question = new FetchChunk(setup.node(), fetching.target.info(), fetching.arrived.count());
            setup.network().accept(fetching.source, question);
            disk.askLater();
            return;
        }
        drop();
        if (fetching.arrived.areRight()) {
            slots.stored(fetching.target);
            owner.tell(new Fetched(fetching.target, fetching.arrived.keptBy(disk.self())));
        } else {
            log().warn("{} of group {} did not arrive as it was sent; it is fetched again.", fetching, setup.group());
        }
    }

    void arrived(Chunk chunk) {
        if (!(task instanceof Fetching current) || !current.awaits(chunk)) {
            return; // A duplicate, or of a snapshot that is not wanted any more.
        }
        if (!chunk.bytes().isEmpty()) {
            current.add(chunk.bytes());
            arrivedAtNanos = setup.clock().getAsLong();
            proceed();
        } else if (chunk.from().equals(current.source)) {
            log().info("Node {} no longer has {}; it will offer another.", chunk.from(), current);
            drop();
        }
    }

    /** The storage ends: nobody is to wait for it. */
    void end() {
        if (task instanceof Saving saving) {
            saving.save.draft().abandon();
        }
    }

    private Logger log() {
        return setup.log().apply(LOG);
    }
}
