package org.uitto.replicated.internal.replica;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.TermSchemas;
import org.uitto.replicated.internal.events.EventFeed;
import org.uitto.replicated.internal.events.EventFeed.FeedSetup;
import org.uitto.replicated.internal.events.EventRetention;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.role.internal.RaftInput;

/**
 * A replica's door to those who read committed events: they are served by {@link EventFeed}, an actor of its own, so that none of them holds
 * the replica up. There is none before somebody asks, unless events are kept. Not thread-safe.
 */
final class EventEndpoint {
    private final ActorContext<ReplicaInput> context;
    private final ActorRef<RaftInput> raft;
    private final CommittedState<?, ?> applied;
    private final EventRetention keeping;
    private final LongSupplier clock;
    private final ReplicaLineage lineage;
    private @Nullable ActorRef<EventFeed.Input> feed;
    private long firstIndex = 1;
    private long firstTerm;
    private TermSchemas toldShapes = TermSchemas.NONE;
    private Map<Long, ClassShapes> shapes = Map.of();

    /** @param clock milliseconds since 1970 */
    EventEndpoint(
            ActorContext<ReplicaInput> context,
            ActorRef<RaftInput> raft,
            CommittedState<?, ?> applied,
            EventRetention keeping,
            LongSupplier clock,
            ReplicaLineage lineage) {
        this.context = context;
        this.raft = raft;
        this.applied = applied;
        this.keeping = keeping;
        this.clock = clock;
        this.lineage = lineage;
        keeping.others()
                .ifPresent(
                        others -> others.requireHistory(() -> lineage.origin().lineage()));
        if (keeping.isOn()) {
            feed();
        }
    }

    private ActorRef<EventFeed.Input> feed() {
        ActorRef<EventFeed.Input> open = feed;
        if (open == null) {
            open = context.spawn(
                    EventFeed.create(new FeedSetup(raft, keeping, clock, lineage::origin)),
                    "events",
                    DispatcherSelector.sameAsParent());
            context.watch(open); // It fails no more than the replica itself, which would start over with it.
            feed = open;
            applied();
        }
        return open;
    }

    void ask(GetEvents question) {
        feed().tell(new EventFeed.Asked(question));
    }

    /** The state was taken over from a snapshot. Of what led to it the log still has the end, which can be read if its classes are known. */
    void restored() {
        firstIndex = applied.index() + 1;
        firstTerm = applied.earlierShapes().firstTerm();
    }

    /** More is applied. */
    void applied() {
        if (feed != null) {
            if (!applied.shapes().equals(toldShapes)) {
                toldShapes = applied.shapes();
                shapes = applied.shapesByTerm();
            }
            feed.tell(new EventFeed.Applied(firstIndex, firstTerm, applied.index(), shapes));
        }
    }

    /** Done when the log may be compacted up to {@code index}. */
    CompletableFuture<Void> kept(long index) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (feed == null || !keeping.isOn()) {
            done.complete(null);
        } else {
            feed.tell(new EventFeed.Awaited(index, done));
        }
        return done;
    }
}
