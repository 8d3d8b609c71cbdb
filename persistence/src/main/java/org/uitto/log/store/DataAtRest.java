package org.uitto.log.store;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogMutation;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.store.LogNotice.LogFailed;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.log.store.LogNotice.Recovered;
import org.uitto.log.store.SnapshotNotice.NotSaved;
import org.uitto.log.store.SnapshotNotice.Saved;
import org.uitto.log.store.SnapshotStorage.StorageSetup;
import org.uitto.platform.Platform;

/**
 * Offline access to a replica's log and snapshots while the replica is not running, for restores and recoveries. Every
 * method blocks until the disk has completed the operation. Not thread-safe.
 */
@InternalApi
public final class DataAtRest implements AutoCloseable {
    private static final AtomicLong COUNT = new AtomicLong();

    private final ExtendedActorSystem system;
    private final GroupId group;
    private final NodeId node;
    private final LongSupplier ids;
    private final Duration timeout;
    private final BlockingQueue<Object> notices = new LinkedBlockingQueue<>();
    private final ActorRef<Object> owner;
    private org.apache.pekko.actor.ActorRef log;
    private final Recovered recovered;
    private long lastWrite;

    private DataAtRest(ActorSystem<?> system, GroupId group, NodeId node, LongSupplier ids, Duration timeout) {
        this.system = (ExtendedActorSystem) Adapter.toClassic(system);
        this.group = group;
        this.node = node;
        this.ids = ids;
        this.timeout = timeout;
        this.owner = system.systemActorOf(
                Behaviors.receiveMessage(notice -> {
                    notices.add(notice);
                    return Behaviors.same();
                }),
                "uitto-at-rest-" + COUNT.incrementAndGet(),
                org.apache.pekko.actor.typed.Props.empty());
        this.log = start(LogStore.props(LogStore.persistenceId(group, node, 1), ids, owner));
        try {
            this.recovered = recover();
        } catch (RuntimeException e) {
            close(); // Otherwise it would write concurrently with the replica that starts next.
            throw e;
        }
    }

    /**
     * Recovers the data of {@code group} on {@code node}. This counts as a start of the node.
     *
     * @param ids generates the random id of a new storage
     * @param timeout the timeout of each disk operation
     * @throws IllegalStateException if the data cannot be read
     */
    public static DataAtRest open(
            ActorSystem<?> system, GroupId group, NodeId node, LongSupplier ids, Duration timeout) {
        return new DataAtRest(system, group, node, ids, timeout);
    }

    /**
     * Returns whether {@code node} has ever stored data of {@code group}. Changes nothing, and is safe while a replica
     * is running.
     *
     * @throws IllegalStateException if the journal does not reply
     */
    public static boolean isThere(ActorSystem<?> system, GroupId group, NodeId node, Duration timeout) {
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
        org.apache.pekko.actor.ActorRef reader = classic.systemActorOf(
                HighestSequenceNrReader.props(LogStore.persistenceId(group, node, 1)),
                "uitto-past-" + COUNT.incrementAndGet());
        try {
            return (Long) Platform.of(system).join(Patterns.ask(reader, "how many", timeout)) > 0;
        } catch (CompletionException e) {
            throw new IllegalStateException("The journal did not report whether " + node + " has data of " + group, e);
        } finally {
            classic.stop(reader);
        }
    }

    private org.apache.pekko.actor.ActorRef start(Props props) {
        return system.systemActorOf(props, "uitto-at-rest-" + COUNT.incrementAndGet());
    }

    /** Recovers like a replica: a corrupt log was abandoned, and its next generation is used. */
    private Recovered recover() {
        for (int generation = 2; ; generation++) {
            Object notice = nextNotice();
            if (notice instanceof Recovered found) {
                return found;
            } else if (notice instanceof LogFailed failed && failed.damaged()) {
                log = start(LogStore.props(LogStore.persistenceId(group, node, generation), ids, owner));
            } else {
                throw failure(notice);
            }
        }
    }

    private Object nextNotice() {
        try {
            Object notice = Platform.of(system).poll(notices, timeout);
            if (notice == null) {
                throw new IllegalStateException("Reading or writing the stored Raft data of group " + group
                        + " timed out after " + timeout.toSeconds() + " s");
            }
            return notice;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(
                    "Interrupted while reading or writing the stored Raft data of group " + group, e);
        }
    }

    private static IllegalStateException failure(Object notice) {
        if (notice instanceof LogFailed failed) {
            return new IllegalStateException(failed.reason(), failed.cause());
        }
        return new IllegalStateException(
                "Unexpected message from the log store during offline access to a replica's data: " + notice);
    }

    /** Returns the data as it was when it was opened. */
    public Recovered recovered() {
        return recovered;
    }

    /** Applies {@code mutations} atomically. */
    public void write(List<LogMutation> mutations) {
        log.tell(new LogStore.Write(++lastWrite, mutations), org.apache.pekko.actor.ActorRef.noSender());
        Object notice = nextNotice();
        if (!(notice instanceof Persisted persisted) || persisted.writeNumber() != lastWrite) {
            throw failure(notice);
        }
    }

    /**
     * Starts storing a snapshot, whose bytes are added afterwards.
     *
     * @param partBytes the size of its parts in the store
     */
    public StateSaving save(LogPosition position, Configuration configuration, int partBytes) {
        return new StateSaving(position, configuration, partBytes);
    }

    /**
     * A snapshot that is being stored. No other operation may run on this data between its first byte and
     * {@link #finish}.
     */
    public final class StateSaving {
        private final SnapshotStorage.Save save;
        private final int partBytes;
        private org.apache.pekko.actor.@Nullable ActorRef storage;

        private StateSaving(LogPosition position, Configuration configuration, int partBytes) {
            this.save = new SnapshotStorage.Save(position, configuration, new SnapshotDraft(partBytes));
            this.partBytes = partBytes;
        }

        private org.apache.pekko.actor.ActorRef storage() {
            if (storage == null) {
                StorageSetup setup = new StorageSetup(
                        group, node, partBytes, partBytes, (_, _) -> {}, Platform.of(system)::nanoTime);
                storage = start(SnapshotStorage.props(setup, owner));
                storage.tell(save, org.apache.pekko.actor.ActorRef.noSender());
            }
            return storage;
        }

        /** Appends {@code bytes} without copying them. */
        public void add(byte[] bytes) {
            storage();
            try {
                save.draft().add(ByteString.fromArrayUnsafe(bytes));
            } catch (CancellationException e) {
                outcome(); // Throws the cause.
                throw e;
            }
        }

        /** Completes the snapshot. It becomes current once a log mutation refers to it. */
        public StoredSnapshot finish() {
            save.draft().finish(new byte[0]);
            return outcome();
        }

        private StoredSnapshot outcome() {
            org.apache.pekko.actor.ActorRef storageActor = storage();
            Object notice = nextNotice();
            stop(storageActor);
            if (notice instanceof Saved saved) {
                return saved.snapshot();
            }
            throw notice instanceof NotSaved notSaved
                    ? new IllegalStateException("The state of " + group + " cannot be stored: " + notSaved.reason())
                    : failure(notice);
        }
    }

    private void stop(org.apache.pekko.actor.ActorRef actor) {
        Platform.of(system).join(Patterns.gracefulStop(actor, timeout));
    }

    /** Closes the data, so that a replica can start on it. */
    @Override
    public void close() {
        stop(log);
        stop(Adapter.toClassic(owner));
    }
}
