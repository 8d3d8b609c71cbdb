package org.uitto.replicated.internal.events;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.MessageRoom;
import org.uitto.log.internal.EntryBatch;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.PageOrigin;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.protocol.SourcedPage;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.Entries;
import org.uitto.role.internal.RaftInput.GetEntries;

/**
 * Gives the committed events of one replica to whoever asks: from the log, as long as that has them, and from what {@link EventHistory} keeps.
 * Readers ask for page after page, so a slow one costs nothing; who is at the end waits here.
 */
public final class EventFeed extends AbstractBehavior<EventFeed.Input> {
    /** A page is one message between nodes, and one event of a journal. It is smaller if messages are. */
    static final int PAGE_BYTES = 128 * 1024;

    /** After how long without events a reader is told so, and knows that this replica is alive. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** What an {@link EventFeed} is given. */
    public record FeedSetup(
            ActorRef<RaftInput> raft, EventRetention keeping, LongSupplier clock, Supplier<PageOrigin> origin) {
        /** Creates the setup for a replica that does not know its lineage. */
        FeedSetup(ActorRef<RaftInput> raft, EventRetention keeping, LongSupplier clock) {
            this(raft, keeping, clock, () -> PageOrigin.UNKNOWN);
        }
    }

    /** All that can reach it. */
    public sealed interface Input extends NoSerializationVerificationNeeded {}

    /**
     * What the replica has applied.
     *
     * @param firstIndex from where on it has done so since it started
     * @param firstTerm from which term on older entries can be read too
     * @param shapes by whose classes events were written, by their terms
     */
    public record Applied(long firstIndex, long firstTerm, long lastIndex, Map<Long, ClassShapes> shapes)
            implements Input {}

    /** Somebody wants events. */
    public record Asked(GetEvents question) implements Input {}

    /** The log is to be compacted once all up to {@code index} is kept. */
    public record Awaited(long index, CompletableFuture<Void> done) implements Input {}

    /** Raft's answer. */
    record FromLog(Entries entries) implements Input {}

    /** For {@link EventHistory}, which runs as a part of this actor. */
    record ToHistory(Runnable step) implements Input {}

    private enum Tick implements Input {
        INSTANCE
    }

    private final FeedSetup setup;
    private final ValueCodec codec;
    private final int pageBytes;
    private final LargeMessages messages;
    private final TimerScheduler<Input> timers;
    private final ActorRef<Entries> entries;
    private final Optional<EventHistory> history;

    /** Raft answers in order. */
    private final Queue<Consumer<Entries>> asked = new ArrayDeque<>();

    private List<GetEvents> waiting = new ArrayList<>();
    private List<GetEvents> waitingForLong = new ArrayList<>();
    private Applied applied = new Applied(1, 0, 0, Map.of());

    private EventFeed(ActorContext<Input> context, TimerScheduler<Input> timers, FeedSetup setup) {
        super(context);
        this.setup = setup;
        this.codec = new ValueCodec(context.getSystem());
        this.pageBytes =
                MessageRoom.atMost(PAGE_BYTES, context.getSystem().settings().config());
        this.messages = LargeMessages.get(context.getSystem());
        this.entries = context.messageAdapter(Entries.class, FromLog::new);
        this.history = setup.keeping().isOn()
                ? Optional.of(new EventHistory(context, timers, setup.keeping(), setup.clock(), this::fromLog))
                : Optional.empty();
        this.timers = timers;
    }

    public static Behavior<Input> create(FeedSetup setup) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new EventFeed(context, timers, setup)));
    }

    @Override
    public Receive<Input> createReceive() {
        return newReceiveBuilder()
                .onMessage(Applied.class, this::onApplied)
                .onMessage(Asked.class, message -> onAsked(message.question()))
                .onMessage(FromLog.class, this::onLog)
                .onMessage(Awaited.class, this::onAwaited)
                .onMessage(ToHistory.class, message -> {
                    message.step().run();
                    return this;
                })
                .onMessageEquals(Tick.INSTANCE, this::onTick)
                .build();
    }

    private Behavior<Input> onApplied(Applied news) {
        applied = news;
        serveApplied(waitingForLong);
        serveApplied(waiting);
        history.ifPresent(kept -> kept.applied(news.firstIndex() - 1, news.lastIndex()));
        return this;
    }

    /** The others keep their age: a reader far beyond the end of a busy log must get its empty page, which shows it the history. */
    private void serveApplied(List<GetEvents> questions) {
        questions.removeIf(question -> {
            boolean isApplied = question.firstIndex() <= applied.lastIndex();
            if (isApplied) {
                onAsked(question);
            }
            return isApplied;
        });
    }

    private Behavior<Input> onAsked(GetEvents question) {
        if (question.firstIndex() > applied.lastIndex()) {
            waiting.add(question);
            tickLater();
        } else {
            fromLog(question.firstIndex(), page -> {
                if (page.firstIndex() > question.firstIndex() && history.isPresent()) {
                    history.get()
                            .find(
                                    question.firstIndex(),
                                    kept -> tell(
                                            question,
                                            kept.filter(found -> found.firstIndex() < page.firstIndex())
                                                    .map(found -> part(found, question.firstIndex()))
                                                    .orElse(page)));
                } else {
                    tell(question, page);
                }
            });
        }
        return this;
    }

    /** One event may be larger than a message. */
    private void tell(GetEvents question, EventPage page) {
        Object reply =
                question.wantsOrigin() ? new SourcedPage(page, setup.origin().get()) : page;
        messages.tell(question.replyTo().unsafeUpcast(), reply, page.events().length());
    }

    /** Has {@code reader} see a page from {@code index} on, or the first that the log still has; at most what is applied. */
    private void fromLog(long index, Consumer<EventPage> reader) {
        if (index > applied.lastIndex()) {
            reader.accept(EventPage.empty(index));
            return;
        }
        asked.add(answer -> {
            long legible = firstLegible(answer);
            if (legible > answer.firstIndex()) {
                fromLog(legible, reader);
                return;
            }
            try {
                reader.accept(
                        EventLayout.page(answer.firstIndex(), answer.batches(), applied.shapes(), codec, pageBytes));
            } catch (CodecException e) {
                throw new IllegalStateException("The committed entries " + answer.batches() + " can't be read", e);
            }
        });
        setup.raft().tell(new GetEntries(index, applied.lastIndex(), pageBytes, entries));
    }

    private EventPage part(EventPage kept, long firstIndex) {
        try {
            return EventLayout.part(kept, firstIndex, codec, pageBytes);
        } catch (CodecException e) {
            throw new IllegalStateException("The kept events from index " + kept.firstIndex() + " can't be read", e);
        }
    }

    /** Before a snapshot the log may have entries of which it is not known by whose classes they were written. */
    private long firstLegible(Entries answer) {
        long first = answer.firstIndex();
        for (EntryBatch batch : answer.batches()) {
            if (first >= applied.firstIndex() || batch.term() >= applied.firstTerm()) {
                break;
            }
            first = Math.min(batch.lastIndex() + 1, applied.firstIndex());
        }
        return first;
    }

    private Behavior<Input> onLog(FromLog answer) {
        asked.remove().accept(answer.entries());
        return this;
    }

    private Behavior<Input> onAwaited(Awaited awaited) {
        history.ifPresentOrElse(
                kept -> kept.await(awaited), () -> awaited.done().complete(null));
        return this;
    }

    private void tickLater() {
        if (!timers.isTimerActive(Tick.INSTANCE)) {
            timers.startSingleTimer(Tick.INSTANCE, PATIENCE);
        }
    }

    /** Who waits since before the last tick has waited long enough. */
    private Behavior<Input> onTick() {
        waitingForLong.forEach(question -> tell(question, EventPage.empty(question.firstIndex())));
        waitingForLong = waiting;
        waiting = new ArrayList<>();
        if (!waitingForLong.isEmpty()) {
            tickLater();
        }
        return this;
    }
}
