package org.uitto.replicated.internal.events;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.history.EventPage;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.EventPageWithSender;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;

/**
 * Serves the events of single entities for an {@link EventFeed}, from an {@link EntityEventCache}. It fetches a missing page from the feed, so
 * the first reader scans the group and later ones read only their own events. Blocks.
 */
final class EntityEventIndex extends AbstractBehavior<EntityEventIndex.Input> {
    /** The readers retry after this time. */
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(3);

    /** The time by which copies of expiring events may outlive the originals. */
    private static final Duration MAX_AGE = Duration.ofHours(1);

    sealed interface Input extends NoSerializationVerificationNeeded {}

    /** A reader's request. */
    record Read(EventFeed.Reader reader, String entityId) implements Input {
        long firstIndex() {
            return reader.firstIndex();
        }
    }

    /** Deletes all copies of events. */
    record Clear() implements Input {}

    /** @param reply null after a timeout */
    private record Fetched(
            long index, long generation, @Nullable Object reply) implements Input {}

    private final ActorRef<EventFeed.Input> feed;
    private final EntityEventCache cache;

    /** The requests that wait for a page, by its index. */
    private final Map<Long, List<Read>> waiting = new HashMap<>();

    /** Counts the clearings, because a page that was requested before one may have erased events. */
    private long generation;

    private EntityEventIndex(ActorContext<Input> context, ActorRef<EventFeed.Input> feed, EntityEventCache cache) {
        super(context);
        this.feed = feed;
        this.cache = cache;
    }

    static Behavior<Input> create(ActorRef<EventFeed.Input> feed, EventFeed.FeedSetup setup, int pageBytes) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            EventRetention retention = setup.retention();
            if (!retention.isOn() || retention.keep().isPresent()) {
                timers.startTimerWithFixedDelay(
                        new Clear(),
                        retention
                                .keep()
                                .filter(keep -> keep.compareTo(MAX_AGE) < 0)
                                .orElse(MAX_AGE));
            }
            String configured = context.getSystem().settings().config().getString("uitto.events.index-directory");
            Path directory = Path.of(configured.isEmpty() ? System.getProperty("java.io.tmpdir") : configured);
            return new EntityEventIndex(
                    context,
                    feed,
                    new EntityEventCache(directory, new ValueCodec(context.getSystem()), setup.entities(), pageBytes));
        }));
    }

    @Override
    public Receive<Input> createReceive() {
        return newReceiveBuilder()
                .onMessage(Read.class, this::onRead)
                .onMessage(Fetched.class, this::onFetched)
                .onMessage(Clear.class, _ -> clear())
                .onSignal(PostStop.class, _ -> clear())
                .build();
    }

    private Behavior<Input> onRead(Read request) {
        try {
            cache.find(request.entityId(), request.firstIndex())
                    .ifPresentOrElse(
                            page -> feed.tell(new EventFeed.Filtered(request.reader(), page)),
                            () -> waiting.computeIfAbsent(request.firstIndex(), this::fetch)
                                    .add(request));
            return this;
        } catch (RuntimeException e) {
            return fail(List.of(request), e);
        }
    }

    private List<Read> fetch(long index) {
        long current = generation;
        CompletionStage<Object> reply = AskPattern.ask(
                feed,
                replyTo -> new EventFeed.ReadRequest(new GetEvents(index, replyTo.narrow())),
                FETCH_TIMEOUT,
                getContext().getSystem().scheduler());
        getContext().pipeToSelf(CompletionStageConverter.direct(reply), (page, _) -> new Fetched(index, current, page));
        return new ArrayList<>();
    }

    private Behavior<Input> onFetched(Fetched fetched) {
        List<Read> requests = Objects.requireNonNull(waiting.remove(fetched.index()));
        try {
            if (fetched.reply() != null) {
                serve(requests, fetched, EventPageWithSender.of(fetched.reply()).page());
            }
            return this;
        } catch (CodecException | RuntimeException e) {
            return fail(requests, e);
        }
    }

    private void serve(List<Read> requests, Fetched fetched, EventPage page) throws CodecException {
        if (fetched.generation() == generation) {
            cache.offer(fetched.index(), page);
        }
        for (Read request : requests) {
            Optional<EventPage> cached = cache.find(request.entityId(), Math.max(fetched.index(), page.firstIndex()));
            feed.tell(new EventFeed.Filtered(
                    request.reader(), cached.isPresent() ? cached.get() : cache.filter(request.entityId(), page)));
        }
    }

    /** Also deletes the copies, which the failure may have left incomplete. */
    private Behavior<Input> fail(List<Read> requests, Exception cause) {
        requests.forEach(request -> feed.tell(new EventFeed.Failed(request.reader(), cause)));
        return clear();
    }

    private Behavior<Input> clear() {
        generation++;
        cache.clear();
        return this;
    }
}
