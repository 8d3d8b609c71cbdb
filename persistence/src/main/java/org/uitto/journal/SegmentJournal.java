package org.uitto.journal;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.journal.segment.JournalDamagedException;
import org.uitto.journal.segment.JournalRefusedException;
import org.uitto.journal.segment.Replay;
import org.uitto.journal.segment.SegmentStore;
import org.uitto.journal.segment.StoredEvents;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.jdk.javaapi.FutureConverters;
import scala.runtime.BoxedUnit;

/**
 * A Pekko Persistence journal that stores events in segment files on a local disk (a write-ahead log). Acknowledged
 * writes survive a power loss. A replay returns exactly what was written, or fails with the location of the corruption.
 *
 * <p>Select it with {@code pekko.persistence.journal.plugin = "uitto.journal"}; this module's {@code reference.conf}
 * explains its settings. All persistence ids of an actor system share one journal and its fsyncs. A {@code persistAll}
 * is atomic. An event that cannot be serialized is rejected, as is a {@code persistAll} of more than 512 MiB. A failed
 * write is reported to its actor, which Pekko then stops. After a failed fsync, all later writes fail until the process
 * is restarted; after any other failure the journal is reopened and continues from its durable state.
 *
 * <p>The plugin actor serializes events, a dedicated thread writes them (see {@link JournalWriter}), and replays run on
 * {@code replay-dispatcher}.
 */
public final class SegmentJournal extends AsyncWriteJournal {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentJournal.class);

    private final String location;
    private final EventCodec codec;
    private final JournalWriter writer;
    private final JournalAccess access;
    private final Executor replayDispatcher;
    private boolean isWakeQueued;

    /** Follows the writes that are already in the mailbox, so that they share one fsync. */
    private enum WakeWriter implements NoSerializationVerificationNeeded, DeadLetterSuppression {
        INSTANCE
    }

    /**
     * Creates the plugin; called by Pekko.
     *
     * @param config the configuration under {@code uitto.journal}, with Pekko's defaults for journals
     */
    public SegmentJournal(Config config) {
        this(config, JournalSettings.PLUGIN);
    }

    /**
     * Creates the plugin; called by Pekko.
     *
     * @param config the configuration under {@code plugin}, with Pekko's defaults for journals
     * @param plugin the id of the plugin, such as {@code uitto.journal}
     */
    public SegmentJournal(Config config, String plugin) {
        codec = new EventCodec((ExtendedActorSystem) context().system(), System::currentTimeMillis);
        // A plugin that fails to start never replies, so it starts anyway and fails every request with the
        // configuration error.
        String where = plugin;
        JournalWriter.StoreOpener opener;
        Executor replays = context().dispatcher();
        try {
            JournalSettings settings = JournalSettings.of(
                    config, plugin, context().system().settings().config());
            where = settings.directory().toAbsolutePath().toString();
            replays = context().system().dispatchers().lookup(settings.replayDispatcher());
            opener = background -> settings.open(background, warning -> LOG.warn("{}", warning));
        } catch (RuntimeException e) {
            opener = _ -> {
                throw new IllegalArgumentException(e.getMessage(), e);
            };
        }
        location = where;
        replayDispatcher = replays;
        writer = new JournalWriter(
                location,
                opener,
                context().dispatcher(),
                JournalWatch.of(context().system()));
        access = new JournalAccess(location, writer, codec);
    }

    /**
     * Locks the configured folder, creating it if it is missing. Changes nothing else.
     *
     * @param system the configuration of the actor system
     * @param plugin the id of the plugin, such as {@code uitto.journal}
     * @return a handle that releases the lock
     * @throws IllegalArgumentException if a setting is invalid
     * @throws IOException if the folder cannot be created or written
     * @throws JournalRefusedException if the folder is in use or does not belong to this journal
     */
    public static Closeable hold(Config system, String plugin) throws IOException {
        return JournalSettings.of(system.getConfig(plugin), plugin, system).hold();
    }

    @Override
    public void preStart() {
        writer.start();
    }

    @Override
    public void postStop() throws InterruptedException {
        writer.close();
    }

    @Override
    public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
        return ReceiveBuilder.create()
                .match(JournalAccess.Request.class, request -> request.reply().complete(access))
                .match(WakeWriter.class, _ -> {
                    isWakeQueued = false;
                    writer.wake();
                })
                .build()
                .onMessage();
    }

    @Override
    public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> messages) {
        List<JournalRequest.Prepared> writes = new ArrayList<>();
        for (AtomicWrite message : messages) {
            writes.add(prepare(message));
        }
        Promise<Iterable<Optional<Exception>>> promise = Futures.promise();
        writer.enqueue(new JournalRequest.Write(writes, promise));
        if (!isWakeQueued) {
            isWakeQueued = true;
            self().tell(WakeWriter.INSTANCE, self());
        }
        return promise.future();
    }

    private JournalRequest.Prepared prepare(AtomicWrite message) {
        if (ReservedIds.isQueryData(message.persistenceId())) {
            return new JournalRequest.Rejected(
                    new IllegalArgumentException(
                            "Persistence id \"" + message.persistenceId()
                                    + "\" is reserved for the journal's query index and durable states. Give the actor another id."));
        }
        try {
            return new JournalRequest.Accepted(codec.encode(message));
        } catch (Exception e) {
            return new JournalRequest.Rejected(e);
        } catch (OutOfMemoryError e) {
            return new JournalRequest.Rejected(new IllegalStateException(
                    "There is not enough memory to serialize the events of persistence id \"" + message.persistenceId()
                            + "\". Persist smaller events, or fewer at once, or give the process more memory.",
                    e));
        } catch (Throwable thrown) { // Pekko would otherwise terminate the process or the journal.
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            return new JournalRequest.Rejected(new IllegalStateException(
                    "The events of persistence id \"" + message.persistenceId() + "\" cannot be serialized: " + e
                            + ". Is a class missing, or does an event contain a reference cycle?",
                    e));
        }
    }

    @Override
    public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
        Promise<Void> promise = Futures.promise();
        writer.send(new JournalRequest.Delete(persistenceId, toSequenceNr, promise));
        return promise.future();
    }

    @Override
    public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
        Promise<Long> promise = Futures.promise();
        writer.send(new JournalRequest.ReadHighest(persistenceId, promise));
        return promise.future();
    }

    @Override
    public Future<Void> doAsyncReplayMessages(
            String persistenceId,
            long fromSequenceNr,
            long toSequenceNr,
            long max,
            Consumer<PersistentRepr> replayCallback) {
        CompletableFuture<Void> replayed = writer.opened()
                .thenAcceptAsync(
                        store -> replay(store, persistenceId, fromSequenceNr, toSequenceNr, max, replayCallback),
                        replayDispatcher);
        return FutureConverters.asScala(replayed);
    }

    private void replay(
            SegmentStore store,
            String persistenceId,
            long fromSequenceNr,
            long toSequenceNr,
            long max,
            Consumer<PersistentRepr> consumer) {
        long from = Math.max(fromSequenceNr, store.deletedTo(persistenceId) + 1);
        long left = max;
        try (Replay replay = store.replay(persistenceId, from, toSequenceNr)) {
            while (left > 0) {
                Optional<StoredEvents> events = replay.next();
                if (events.isEmpty()) {
                    return;
                }
                left -= codec.decode(persistenceId, events.get(), from, toSequenceNr, left, consumer);
            }
        } catch (IOException e) {
            throw new IllegalStateException(
                    "The events of persistence id \"" + persistenceId + "\" cannot be read from " + location + ": " + e,
                    e);
        } catch (JournalDamagedException e) {
            if (writer.opened().getNow(null) == store) {
                throw e;
            }
            throw new IllegalStateException(
                    "The journal in " + location + " was reopened during the replay of persistence id \""
                            + persistenceId + "\". Retry the replay.",
                    e);
        }
    }
}
