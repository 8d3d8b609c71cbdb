package org.uitto.replicated.internal.replica;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.PerTermEventSchemas;
import org.uitto.replicated.internal.erasure.Erasures;
import org.uitto.replicated.internal.events.ErasedEventFilter;
import org.uitto.replicated.internal.events.EventFeed;
import org.uitto.replicated.internal.events.EventFeed.FeedSetup;
import org.uitto.replicated.internal.events.EventRetention;
import org.uitto.replicated.internal.events.HistoryPurge;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.protocol.ErasureProgress;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEntityEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetErasure;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.PurgeIndex;
import org.uitto.role.internal.RaftInput;

/**
 * Passes requests for committed events to the replica's {@link EventFeed}, a separate actor, so that readers cannot
 * delay the replica. The feed starts on the first request, or immediately if events are retained or entities were
 * erased. Erasures also start the {@link Purger}. Not thread-safe.
 */
final class EventEndpoint {
    private final ActorContext<ReplicaInput> context;
    private final ActorRef<RaftInput> raft;
    private final CommittedState<?, ?> applied;
    private final EventRetention retention;
    private final LongSupplier clock;
    private final LogLineageTracker lineage;
    private final @Nullable SharedLog sharedLog;
    private final UnreadErasures unread = new UnreadErasures();
    private final PurgeIndex purgeIndex;
    private final Purger.Requests purgeRequests;
    private @Nullable ActorRef<EventFeed.Input> feed;
    private @Nullable ActorRef<Purger.Input> purger;
    private Erasures sentErasures = Erasures.NONE;
    private long firstIndex = 1;
    private long firstTerm;
    private PerTermEventSchemas sentSchemas = PerTermEventSchemas.NONE;
    private Map<Long, ClassShapes> schemas = Map.of();

    /** @param clock milliseconds since the epoch */
    EventEndpoint(
            ActorContext<ReplicaInput> context,
            ActorRef<RaftInput> raft,
            CommittedState<?, ?> applied,
            EventRetention retention,
            LongSupplier clock,
            LogLineageTracker lineage,
            @Nullable SharedLog sharedLog,
            PurgeIndex purgeIndex,
            Purger.Requests purgeRequests) {
        this.sharedLog = sharedLog;
        this.purgeIndex = purgeIndex;
        this.purgeRequests = purgeRequests;
        this.context = context;
        this.raft = raft;
        this.applied = applied;
        this.retention = retention;
        this.clock = clock;
        this.lineage = lineage;
        retention
                .others()
                .ifPresent(
                        others -> others.requireHistory(() -> lineage.origin().lineage()));
        if (retention.isOn()) {
            feed();
        }
    }

    private ActorRef<EventFeed.Input> feed() {
        ActorRef<EventFeed.Input> open = feed;
        if (open == null) {
            open = context.spawn(
                    EventFeed.create(new FeedSetup(
                            raft,
                            retention,
                            clock,
                            lineage::origin,
                            applied::entityOf,
                            sharedLog,
                            applied.eventless(),
                            applied.moves())),
                    "events",
                    DispatcherSelector.sameAsParent());
            context.watch(open); // If the feed fails, the replica restarts with it.
            feed = open;
            sendApplied();
        }
        return open;
    }

    void request(GetEvents request) {
        feed().tell(new EventFeed.ReadRequest(request));
    }

    void request(ReplicaInput.GetPartEvents request) {
        if (sharedLog != null) {
            feed().tell(new EventFeed.PartReadRequest(request));
        }
    }

    void request(GetEntityEvents request) {
        feed().tell(new EventFeed.EntityReadRequest(request));
    }

    /**
     * Records that the state was restored from a snapshot. The log may still have entries before the snapshot, which
     * are readable if their schemas are known.
     */
    void onRestored() {
        firstIndex = applied.index() + 1;
        firstTerm = applied.earlierSchemas().firstTerm();
    }

    /** Notifies the feed that more entries are applied. */
    void applied() {
        if (!applied.erasures().equals(sentErasures)) {
            onErasuresChanged();
        }
        sendApplied();
    }

    /** A replica whose history has no persistence id runs in a test without a disk to purge. */
    private void onErasuresChanged() {
        sentErasures = applied.erasures();
        if (retention.persistenceId().isEmpty()) {
            return;
        }
        feed().tell(new HistoryPurge.SetFilter(new ErasedEventFilter(sentErasures, applied::entityOf)));
        if (purger == null) {
            purger = context.spawn(
                    Purger.create(new Purger.Parts(context.getSelf(), raft, feed(), purgeRequests)),
                    "purger",
                    DispatcherSelector.sameAsParent());
            context.watch(purger);
        }
        updatePurger();
    }

    /** Called also when a part of a shared log has started or was retired. */
    void updatePurger() {
        if (purger != null && !applied.isDiscarded()) {
            purger.tell(new Purger.Erased(
                    sentErasures,
                    Math.min(purgeIndex.get(), sentErasures.lastIndex()),
                    purgeIndex.defers(),
                    unread.update(applied)));
        }
    }

    void request(GetErasure request) {
        String id = request.entityId();
        long index = sharedLog != null && !id.isEmpty() && InPart.partOf(id).equals(id)
                ? applied.erasures().lastIndexesBy(InPart::partOf).getOrDefault(id, 0L)
                : applied.erasures().indexToPurge(id);
        if (purger == null) {
            request.replyTo().tell(new ErasureProgress(applied.index(), index, 0, ""));
        } else {
            purger.tell(new Purger.Report(InPart.partOf(id), applied.index(), index, request.replyTo()));
        }
    }

    private void sendApplied() {
        if (feed != null) {
            if (!applied.schemas().equals(sentSchemas)) {
                sentSchemas = applied.schemas();
                schemas = applied.schemasByTerm();
            }
            feed.tell(new EventFeed.Applied(firstIndex, firstTerm, applied.index(), schemas));
        }
    }

    /** Returns a future that completes when the log may be compacted up to {@code index}. */
    CompletableFuture<Void> whenRetained(long index) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (feed == null || !retention.isOn()) {
            done.complete(null);
        } else {
            feed.tell(new EventFeed.AwaitRetained(index, done));
        }
        return done;
    }
}
