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
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.log.store.LogNotice.LogFailed;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.log.store.LogNotice.Recovered;
import org.uitto.log.store.SnapshotNotice.NotSaved;
import org.uitto.log.store.SnapshotNotice.Saved;
import org.uitto.log.store.SnapshotStorage.StorageSetup;
import org.uitto.platform.Platform;

/**
 * What a node keeps of a group while no replica runs there, for whoever has to change it by hand. Every method waits until the disk has done
 * what it says, so it is for threads that may block. Not thread-safe.
 */
@InternalApi
public final class DataAtRest implements AutoCloseable {
    private static final AtomicLong COUNT = new AtomicLong();

    private final ExtendedActorSystem system;
    private final GroupId group;
    private final NodeId node;
    private final LongSupplier ids;
    private final Duration patience;
    private final BlockingQueue<Object> notices = new LinkedBlockingQueue<>();
    private final ActorRef<Object> owner;
    private org.apache.pekko.actor.ActorRef log;
    private final Recovered recovered;
    private long lastWrite;

    private DataAtRest(ActorSystem<?> system, GroupId group, NodeId node, LongSupplier ids, Duration patience) {
        this.system = (ExtendedActorSystem) Adapter.toClassic(system);
        this.group = group;
        this.node = node;
        this.ids = ids;
        this.patience = patience;
        this.owner = system.systemActorOf(
                Behaviors.receiveMessage(notice -> {
                    notices.add(notice);
                    return Behaviors.same();
                }),
                "uitto-at-rest-" + COUNT.incrementAndGet(),
                org.apache.pekko.actor.typed.Props.empty());
        this.log = start(LogStore.props(LogStore.persistenceId(group, node, 1), ids, owner));
        try {
            this.recovered = readBack();
        } catch (RuntimeException e) {
            close(); // Else it would write beside the replica that is started next.
            throw e;
        }
    }

    /**
     * Reads back what {@code node} has of {@code group}, which counts as a start of the node.
     *
     * @param ids draws the identity of a storage that is new, by chance
     * @param patience how long to wait for the disk each time
     * @throws IllegalStateException if it can't be read
     */
    public static DataAtRest open(
            ActorSystem<?> system, GroupId group, NodeId node, LongSupplier ids, Duration patience) {
        return new DataAtRest(system, group, node, ids, patience);
    }

    /**
     * Whether {@code node} has ever had anything of {@code group}. Changes nothing, also if a replica runs there.
     *
     * @throws IllegalStateException if the journal does not say
     */
    public static boolean isThere(ActorSystem<?> system, GroupId group, NodeId node, Duration patience) {
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
        org.apache.pekko.actor.ActorRef past = classic.systemActorOf(
                HighestSequenceNrReader.props(LogStore.persistenceId(group, node, 1)),
                "uitto-past-" + COUNT.incrementAndGet());
        try {
            return (Long) Platform.of(system).join(Patterns.ask(past, "how many", patience)) > 0;
        } catch (CompletionException e) {
            throw new IllegalStateException("The journal does not say whether " + node + " has data of " + group, e);
        } finally {
            classic.stop(past);
        }
    }

    private org.apache.pekko.actor.ActorRef start(Props props) {
        return system.systemActorOf(props, "uitto-at-rest-" + COUNT.incrementAndGet());
    }

    /** As a node does it: a damaged log was given up, and the next one counts. */
    private Recovered readBack() {
        for (int generation = 2; ; generation++) {
            Object notice = next();
            if (notice instanceof Recovered found) {
                return found;
            } else if (notice instanceof LogFailed failed && failed.damaged()) {
                log = start(LogStore.props(LogStore.persistenceId(group, node, generation), ids, owner));
            } else {
                throw failure(notice);
            }
        }
    }

    private Object next() {
        try {
            Object notice = Platform.of(system).poll(notices, patience);
            if (notice == null) {
                throw new IllegalStateException(
                        "The disk has not done its part for " + group + " within " + patience.toSeconds() + " s");
            }
            return notice;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while " + group + " was written", e);
        }
    }

    private static IllegalStateException failure(Object notice) {
        if (notice instanceof LogFailed failed) {
            return new IllegalStateException(failed.reason(), failed.cause());
        }
        return new IllegalStateException("Not what was asked for: " + notice);
    }

    /** What was there when this was opened. */
    public Recovered recovered() {
        return recovered;
    }

    /** Does {@code mutations}, all or nothing. */
    public void write(List<LogMutation> mutations) {
        log.tell(new LogStore.Write(++lastWrite, mutations), org.apache.pekko.actor.ActorRef.noSender());
        Object notice = next();
        if (!(notice instanceof Persisted persisted) || persisted.writeNumber() != lastWrite) {
            throw failure(notice);
        }
    }

    /**
     * Begins to keep a state, whose bytes are yet to be added.
     *
     * @param partBytes the size of its parts in the store
     */
    public StateSaving save(LogPosition position, Configuration configuration, int partBytes) {
        return new StateSaving(position, configuration, partBytes);
    }

    /** A state on its way to the disk. Nothing else is asked of these data from its first byte until it is finished. */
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
                        group, node, partBytes, partBytes, (to, message) -> {}, Platform.of(system)::nanoTime);
                storage = start(SnapshotStorage.props(setup, owner));
                storage.tell(save, org.apache.pekko.actor.ActorRef.noSender());
            }
            return storage;
        }

        /** Its next bytes, which are not copied. */
        public void add(byte[] bytes) {
            storage();
            try {
                save.draft().add(ByteString.fromArrayUnsafe(bytes));
            } catch (CancellationException e) {
                outcome(); // Says why.
                throw e;
            }
        }

        /** All were added. The state counts once a mutation of the log says so. */
        public StoredSnapshot finish() {
            save.draft().finish(new byte[0]);
            return outcome();
        }

        private StoredSnapshot outcome() {
            org.apache.pekko.actor.ActorRef asked = storage();
            Object notice = next();
            stop(asked);
            if (notice instanceof Saved saved) {
                return saved.snapshot();
            }
            throw notice instanceof NotSaved not
                    ? new IllegalStateException("The state of " + group + " can't be stored: " + not.reason())
                    : failure(notice);
        }
    }

    private void stop(org.apache.pekko.actor.ActorRef actor) {
        Platform.of(system).join(Patterns.gracefulStop(actor, patience));
    }

    /** Ends it: a replica can begin with what is there. */
    @Override
    public void close() {
        stop(log);
        stop(Adapter.toClassic(owner));
    }
}
