package org.uitto.entity.importing;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.JournalProtocol.RecoverySuccess;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessagesFailure;
import org.apache.pekko.persistence.JournalProtocol.ReplayedMessage;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.AsyncWriteJournal;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.CompletionStageConverter;

/**
 * Replays events from the plugin that wrote them, as a recovering actor does. Unlike a query, a replay shows the manifests that a typed
 * event adapter needs. A replay has no backpressure, so events are requested in pages.
 */
final class SourceJournalReplayer {
    private static final int PAGE_EVENTS = 400;

    /** The position after the last page. */
    private static final long END = -1;

    private final ActorSystem<?> system;
    private final ActorRef journal;
    private final boolean hasClassicAdapters;

    /** @throws org.apache.pekko.ConfigurationException if {@code plugin} is not a journal plugin */
    SourceJournalReplayer(ActorSystem<?> system, String plugin) {
        Config config = system.settings().config();
        this.system = system;
        this.journal = SourcePlugins.start(
                system,
                plugin,
                AsyncWriteJournal.class,
                () -> Persistence.get(system).journalFor(plugin, ConfigFactory.empty()));
        String bindings = plugin + ".event-adapter-bindings";
        this.hasClassicAdapters =
                config.hasPath(bindings) && !config.getObject(bindings).isEmpty();
    }

    /** Returns the events of {@code persistenceId} from sequence number {@code from}, inclusive. */
    Source<StoredEvent, NotUsed> events(String persistenceId, long from) {
        return Source.<Long, List<StoredEvent>>unfoldAsync(
                        from,
                        next -> next == END
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : replay(persistenceId, next).thenApply(replies -> Optional.of(page(next, replies))))
                .mapConcat(page -> page);
    }

    private CompletionStage<List<Object>> replay(String persistenceId, long from) {
        return CompletionStageConverter.of(
                system,
                Source.actorRef(
                                _ -> Optional.empty(),
                                reply -> reply instanceof ReplayMessagesFailure failure
                                        ? Optional.of(failure.cause())
                                        : Optional.empty(),
                                Integer.MAX_VALUE, // The buffer grows on demand, and the page bounds it.
                                OverflowStrategy.fail())
                        .mapMaterializedValue(receiver -> {
                            journal.tell(
                                    new ReplayMessages(from, Long.MAX_VALUE, PAGE_EVENTS, persistenceId, receiver),
                                    receiver);
                            return receiver;
                        })
                        .takeWhile(reply -> !(reply instanceof RecoverySuccess), true)
                        .idleTimeout(SourceJournal.TIMEOUT)
                        .runWith(Sink.seq(), system));
    }

    /** Returns the start of the next page and the events of this one. */
    private Pair<Long, List<StoredEvent>> page(long from, List<Object> replies) {
        List<StoredEvent> events = new ArrayList<>();
        for (Object reply : replies) {
            if (reply instanceof ReplayedMessage replayed) {
                PersistentRepr event = replayed.persistent();
                events.add(new StoredEvent(event.sequenceNr(), event.payload(), event.manifest()));
            }
        }
        long highest = ((RecoverySuccess) replies.getLast()).highestSequenceNr();
        if (from > highest || (events.isEmpty() && !hasClassicAdapters)) {
            return Pair.create(END, events);
        }
        long last = events.isEmpty()
                ? from + PAGE_EVENTS - 1 // An adapter may have dropped the whole page.
                : events.getLast().sequenceNr();
        return Pair.create(last >= highest ? END : last + 1, events);
    }
}
