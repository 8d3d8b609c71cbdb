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
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.failure.internal.UserFailures;
import org.uitto.journal.segment.JournalDamagedException;
import org.uitto.journal.segment.JournalRefusedException;
import org.uitto.journal.segment.Replay;
import org.uitto.journal.segment.SegmentStore;
import org.uitto.journal.segment.StoredEvents;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.jdk.javaapi.FutureConverters;

/**
 * A Pekko Persistence journal in segment files on a local disk. What it acknowledges survives a loss of power; what it
 * replays is what was written, or the replay fails and says where the damage is.
 *
 * <p>Chosen with {@code pekko.persistence.journal.plugin = "uitto.journal"}; its settings are explained in this module's
 * {@code reference.conf}. All persistence ids of an actor system share one journal and its fsyncs. A {@code persistAll} is
 * atomic. An event that cannot be serialized is rejected, as is a {@code persistAll} of more than 512 MiB. A write that
 * fails tells its actor so, which Pekko then stops. After a failed fsync that goes for all later writes until the process is
 * restarted; after anything else the journal is opened again, finds what is durable, and goes on.
 *
 * <p>The actor turns events into bytes; a thread of the journal's own writes them, see {@link JournalWriter}; replays read
 * on {@code replay-dispatcher}.
 */
public final class SegmentJournal extends AsyncWriteJournal {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentJournal.class);

    private final String place;
    private final EventCodec codec;
    private final JournalWriter writer;
    private final Executor replayDispatcher;

    /**
     * Made by Pekko.
     *
     * @param config what is set under {@code uitto.journal}, with Pekko's defaults for journals
     */
    public SegmentJournal(Config config) {
        this(config, JournalSettings.PLUGIN);
    }

    /**
     * Made by Pekko.
     *
     * @param config what is set under {@code plugin}, with Pekko's defaults for journals
     * @param plugin the id of the plugin, such as {@code uitto.journal}
     */
    public SegmentJournal(Config config, String plugin) {
        codec = new EventCodec((ExtendedActorSystem) context().system(), System::currentTimeMillis);
        // A plugin that fails to start answers nobody, so wrong settings are the answer to whatever is asked.
        String where = plugin;
        JournalWriter.Opening opening;
        Executor replays = context().dispatcher();
        try {
            JournalSettings settings = JournalSettings.of(
                    config, plugin, context().system().settings().config());
            where = settings.directory().toAbsolutePath().toString();
            replays = context().system().dispatchers().lookup(settings.replayDispatcher());
            opening = chores -> settings.open(chores, warning -> LOG.warn("{}", warning));
        } catch (RuntimeException e) {
            opening = chores -> {
                throw new IllegalArgumentException(e.getMessage(), e);
            };
        }
        place = where;
        replayDispatcher = replays;
        writer = new JournalWriter(
                place,
                opening,
                context().dispatcher(),
                JournalWatch.of(context().system()));
    }

    /**
     * Takes the folder that these settings name, so that nobody else can, and makes it if it is missing. Nothing else is changed.
     *
     * @param system all settings of the actor system
     * @param plugin the id of the plugin, such as {@code uitto.journal}
     * @return gives the folder free again
     * @throws IllegalArgumentException if a setting is wrong
     * @throws IOException if the folder can't be made or written to
     * @throws JournalRefusedException if it is in use, or not for this journal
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
    public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> messages) {
        List<JournalRequest.Prepared> writes = new ArrayList<>();
        for (AtomicWrite message : messages) {
            writes.add(prepare(message));
        }
        Promise<Iterable<Optional<Exception>>> promise = Futures.promise();
        writer.send(new JournalRequest.Write(writes, promise));
        return promise.future();
    }

    private JournalRequest.Prepared prepare(AtomicWrite message) {
        try {
            return new JournalRequest.Accepted(codec.encode(message));
        } catch (Exception e) {
            return new JournalRequest.Rejected(e);
        } catch (OutOfMemoryError e) {
            return new JournalRequest.Rejected(new IllegalStateException(
                    "There is not enough memory to serialize what persistence id \"" + message.persistenceId()
                            + "\" persists. Persist smaller events, or fewer at once, or give the process more.",
                    e));
        } catch (Throwable thrown) { // Pekko would end the process or the journal.
            Throwable e = UserFailures.contain(thrown);
            return new JournalRequest.Rejected(new IllegalStateException(
                    "What persistence id \"" + message.persistenceId() + "\" persists can't be serialized: " + e
                            + ". Is a class missing, or does an event hold itself?",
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
                    "The events of persistence id \"" + persistenceId + "\" cannot be read from " + place + ": " + e,
                    e);
        } catch (JournalDamagedException e) {
            if (writer.opened().getNow(null) == store) {
                throw e;
            }
            throw new IllegalStateException(
                    "The journal in " + place + " was opened anew while persistence id \"" + persistenceId
                            + "\" was read from it. Read it again.",
                    e);
        }
    }
}
