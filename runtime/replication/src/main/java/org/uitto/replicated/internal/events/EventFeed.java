package org.uitto.replicated.internal.events;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.MessageRoom;
import org.uitto.kryo.internal.release.VersionExchange;
import org.uitto.log.EntryBatch;
import org.uitto.logging.internal.RateLimitedLogger;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.part.EventlessRanges;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.MoveBoundaries;
import org.uitto.replicated.internal.protocol.EventPageSenderInfo;
import org.uitto.replicated.internal.protocol.EventPageWithSender;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEntityEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetPartEvents;
import org.uitto.replicated.internal.protocol.VersionRequest;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.Entries;
import org.uitto.role.internal.RaftInput.GetEntries;

/**
 * Serves the committed events of one replica: from the log while it has them, and otherwise from the
 * {@link EventHistory}. Readers pull page by page, so a slow reader costs nothing. A request at the end of the log is
 * held until new events arrive (long polling). A failure in serving a request goes to its reader, and does not stop this actor.
 */
public final class EventFeed extends AbstractBehavior<EventFeed.Input> {
    /**
     * The maximum page size, unless the maximum message size is smaller. A page is one remote message and one journal
     * event.
     */
    static final int PAGE_BYTES = 128 * 1024;

    /** The time after which a held request gets an empty page, which shows the reader that this replica is alive. */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

    /** The time for which a reader waits whose part of a shared log has no new events. Otherwise each commit of another part would cost it a page. */
    private static final Duration IDLE_PART_DELAY = Duration.ofMillis(50);

    /** The parameters of an {@link EventFeed}. */
    public record FeedSetup(
            ActorRef<RaftInput> raft,
            EventRetention retention,
            LongSupplier clock,
            Supplier<EventPageSenderInfo> origin,
            ErasedEventFilter.EntityReader entities,
            @Nullable SharedLog sharedLog,
            EventlessRanges eventless,
            MoveBoundaries moves) {
        /** Creates the parameters for a group that is not a shared log. */
        public FeedSetup(
                ActorRef<RaftInput> raft,
                EventRetention retention,
                LongSupplier clock,
                Supplier<EventPageSenderInfo> origin,
                ErasedEventFilter.EntityReader entities) {
            this(raft, retention, clock, origin, entities, null, new EventlessRanges(), new MoveBoundaries());
        }
    }

    /** The messages of this actor. */
    public sealed interface Input extends NoSerializationVerificationNeeded {}

    /**
     * The range of entries that the replica has applied.
     *
     * @param firstIndex the first index that it has applied since it started
     * @param firstTerm the first term whose entries are readable even if they precede {@code firstIndex}
     * @param schemas the schemas of the events, by term
     */
    public record Applied(long firstIndex, long firstTerm, long lastIndex, Map<Long, ClassShapes> schemas)
            implements Input {}

    /** A reader's request. */
    public record ReadRequest(GetEvents request) implements Input {}

    /** A request for the events of one entity. */
    public record EntityReadRequest(GetEntityEvents request) implements Input {}

    /** A request for the events of one part of a shared log. */
    public record PartReadRequest(GetPartEvents request) implements Input {}

    /**
     * A request that is being served.
     *
     * @param part the part of a shared log whose events it wants; null for all events
     * @param firstIndex the first index that may have such an event
     */
    record Reader(GetEvents request, @Nullable String part, long firstIndex) {
        Reader(GetEvents request) {
            this(request, null, request.firstIndex());
        }
    }

    /** The reply of the {@link EntityEventIndex} to a reader. */
    record Filtered(Reader reader, EventPage page) implements Input {}

    /** The {@link EntityEventIndex} cannot serve a reader. */
    record Failed(Reader reader, Throwable cause) implements Input {}

    /** Completes {@code done} when all events up to {@code index} are retained, so that the log can be compacted. */
    public record AwaitRetained(long index, CompletableFuture<Void> done) implements Input {}

    /** A request for the {@link HistoryPurge}, which defines them. Its future fails if the history is unavailable. */
    public sealed interface PurgeRequest extends Input
            permits HistoryPurge.SetFilter,
                    HistoryPurge.Retain,
                    HistoryPurge.Rewrite,
                    HistoryPurge.GetMark,
                    HistoryPurge.SetMark,
                    HistoryPurge.Purged {}

    /** Raft's reply with log entries. */
    record LogEntries(Entries entries) implements Input {}

    /** A task of the {@link EventHistory}, which runs inside this actor. */
    record HistoryTask(Runnable step) implements Input {}

    private interface EntryReader {
        void read(Entries entries) throws CodecException;
    }

    private enum Tick implements Input {
        INSTANCE,
        IDLE_PARTS
    }

    private final FeedSetup setup;
    private final ValueCodec codec;
    private final int pageBytes;
    private final LargeMessages messages;
    private final TimerScheduler<Input> timers;
    private final ActorRef<Entries> entries;
    private final HistoryPurge purge;
    private final InferredPages inferred;
    private final Logger failureLog;
    private Optional<EventHistory> history = Optional.empty();
    private Optional<ActorRef<EntityEventIndex.Input>> entityIndex = Optional.empty();

    /** The callbacks of pending log reads. Raft replies in order. */
    private final Queue<Consumer<Entries>> pendingReads = new ArrayDeque<>();

    private List<Reader> waiting = new ArrayList<>();
    private List<Reader> expiring = new ArrayList<>();
    private final List<Reader> ofIdleParts = new ArrayList<>();
    private Applied applied = new Applied(1, 0, 0, Map.of());

    private EventFeed(ActorContext<Input> context, TimerScheduler<Input> timers, FeedSetup setup) {
        super(context);
        context.setLoggerName(EventFeed.class); // Otherwise the first timer names the logger after a class of Pekko.
        this.setup = setup;
        this.codec = new ValueCodec(context.getSystem());
        this.pageBytes =
                MessageRoom.atMost(PAGE_BYTES, context.getSystem().settings().config());
        this.messages = LargeMessages.get(context.getSystem());
        this.entries = context.messageAdapter(Entries.class, LogEntries::new);
        this.timers = timers;
        this.inferred = new InferredPages(setup.eventless(), setup.moves(), codec);
        this.failureLog = RateLimitedLogger.of(context.getSystem()).on(LoggerFactory.getLogger(EventFeed.class));
        this.purge =
                new HistoryPurge(context.getSystem(), codec, setup.retention().isOn(), setup.sharedLog());
        if (setup.retention().isOn()) {
            openHistory();
        }
    }

    private EventHistory openHistory() {
        if (history.isEmpty()) {
            history = Optional.of(
                    new EventHistory(getContext(), timers, setup.retention(), setup.clock(), this::readRetained));
        }
        return history.get();
    }

    public static Behavior<Input> create(FeedSetup setup) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new EventFeed(context, timers, setup)));
    }

    @Override
    public Receive<Input> createReceive() {
        return newReceiveBuilder().onAnyMessage(this::onInput).build();
    }

    private Behavior<Input> onInput(Input input) {
        return switch (input) {
            case Applied message -> onApplied(message);
            case ReadRequest(var request) -> onRequest(new Reader(request));
            case EntityReadRequest(var request) ->
                onEntityRequest(new Reader(request.unfiltered()), request.entityId());
            case PartReadRequest(var request) -> onPartRequest(request);
            case Filtered filtered -> {
                reply(filtered.reader(), filtered.page());
                yield this;
            }
            case Failed failed -> {
                fail(failed.reader(), ApplicationExceptionPolicy.contain(failed.cause()));
                yield this;
            }
            case LogEntries entries -> onLog(entries);
            case AwaitRetained request -> onAwaitRetained(request);
            case HistoryTask task -> {
                task.step().run();
                yield this;
            }
            case PurgeRequest request -> {
                purge.handle(request, openHistory(), applied.lastIndex());
                if (request instanceof HistoryPurge.SetFilter) {
                    entityIndex.ifPresent(index -> index.tell(new EntityEventIndex.Clear()));
                }
                yield this;
            }
            case Tick.INSTANCE -> onTick();
            case Tick.IDLE_PARTS -> onIdlePartsDue();
        };
    }

    private SharedLog sharedLog() {
        return Objects.requireNonNull(setup.sharedLog());
    }

    private Behavior<Input> onPartRequest(GetPartEvents request) {
        long firstIndex = Math.max(request.firstIndex(), sharedLog().firstIndexOf(request.part()));
        long nextIndex = Math.min(setup.eventless().nextIndexOf(request.part(), firstIndex), applied.lastIndex());
        Reader reader = new Reader(
                new GetEvents(request.firstIndex(), request.replyTo(), true, request.versions()),
                request.part(),
                Math.max(firstIndex, nextIndex));
        // The index has only the events that the history retains.
        if (request.entityId().isEmpty() || !sharedLog().retains(request.part())) {
            return onRequest(reader);
        }
        serve(reader, () -> onEntityRequest(reader, InPart.keyOf(request.part(), request.entityId())));
        return this;
    }

    private boolean isOfIdlePart(Reader reader) {
        return reader.part() != null
                && setup.eventless().nextIndexOf(reader.part(), reader.firstIndex()) > applied.lastIndex();
    }

    private Behavior<Input> onIdlePartsDue() {
        ofIdleParts.forEach(
                reader -> reply(reader, InferredPages.withoutEvents(reader.firstIndex(), applied.lastIndex())));
        ofIdleParts.clear();
        return this;
    }

    private Behavior<Input> onEntityRequest(Reader reader, String entityId) {
        if (entityIndex.isEmpty()) {
            entityIndex = Optional.of(getContext()
                    .spawn(
                            EntityEventIndex.create(getContext().getSelf(), setup, pageBytes),
                            "index",
                            DispatcherSelector.blocking()));
            getContext().watchWith(entityIndex.get(), new HistoryTask(() -> entityIndex = Optional.empty()));
        }
        entityIndex.get().tell(new EntityEventIndex.Read(reader, entityId));
        return this;
    }

    private Behavior<Input> onApplied(Applied update) {
        applied = update;
        serveApplied(ofIdleParts);
        serveApplied(expiring);
        serveApplied(waiting);
        if (setup.retention().isOn()) {
            openHistory().applied(update.firstIndex() - 1, update.lastIndex());
        }
        return this;
    }

    /**
     * Other requests keep their age: a reader far beyond the end of a busy log must get its empty page, which shows it
     * the history.
     */
    @SuppressWarnings("ReferenceEquality")
    private void serveApplied(List<Reader> requests) {
        requests.removeIf(request -> {
            boolean isApplied = requests == ofIdleParts
                    ? request.firstIndex() > applied.lastIndex() || !isOfIdlePart(request)
                    : request.firstIndex() <= applied.lastIndex();
            if (isApplied) {
                onRequest(request);
            }
            return isApplied;
        });
    }

    private Behavior<Input> onRequest(Reader reader) {
        serve(reader, () -> read(reader));
        return this;
    }

    private void read(Reader reader) {
        Optional<EventPage> ofMove = inferred.ofMove(reader.part(), reader.firstIndex(), applied.lastIndex());
        if (reader.firstIndex() > applied.lastIndex()) {
            waiting.add(reader);
            scheduleTick();
        } else if (ofMove.isPresent()) {
            reply(reader, ofMove.get());
        } else if (isOfIdlePart(reader)) {
            ofIdleParts.add(reader);
            if (!timers.isTimerActive(Tick.IDLE_PARTS)) {
                timers.startSingleTimer(Tick.IDLE_PARTS, IDLE_PART_DELAY);
            }
        } else {
            readLog(reader.firstIndex(), page -> onLogPage(reader, page), step -> serve(reader, step));
        }
    }

    private void onLogPage(Reader reader, EventPage page) {
        if (page.firstIndex() <= reader.firstIndex() || history.isEmpty()) {
            reply(reader, page);
            return;
        }
        history.get()
                .find(
                        reader.firstIndex(),
                        retained -> serve(
                                reader,
                                () -> reply(
                                        reader,
                                        retained.filter(found -> found.firstIndex() < page.firstIndex())
                                                .map(found -> part(found, reader.firstIndex()))
                                                .filter(found -> !hasDiscarded(reader, found))
                                                .orElse(page))));
    }

    /** Runs a step of serving {@code reader}, which alone is affected if it throws. */
    private void serve(Reader reader, Runnable step) {
        try {
            step.run();
        } catch (Throwable e) {
            fail(reader, ApplicationExceptionPolicy.contain(e));
        }
    }

    private void fail(Reader reader, Throwable cause) {
        failureLog.warn(
                "Cannot serve a reader of the events of {} from log index {}. It tries the other replicas.",
                setup.retention().persistenceId(),
                reader.firstIndex(),
                cause);
        String reason = ApplicationExceptionPolicy.describe(cause);
        reader.request().replyTo().unsafeUpcast().tell(StatusReply.error(reason));
    }

    /** Returns whether a retained page lacks events of a part that retains none. Its reader then learns of the whole gap at once. */
    private boolean hasDiscarded(Reader reader, EventPage retained) {
        return reader.part() != null
                && !sharedLog().retains(reader.part())
                && PartPages.select(retained, reader.part(), reader.firstIndex(), codec)
                                .firstIndex()
                        > reader.firstIndex();
    }

    private void reply(Reader reader, EventPage page) {
        serve(reader, () -> send(reader, purge.visible(acrossGap(reader, page))));
    }

    /** Replaces a page that starts too late for a stream, if the stream has missed nothing. Backups and checks of the history see the gap. */
    private EventPage acrossGap(Reader reader, EventPage page) {
        return page.firstIndex() > reader.firstIndex()
                        && setup.sharedLog() == null
                        && reader.request().wantsOrigin()
                ? inferred.ofOwnLog(reader.firstIndex(), applied.lastIndex()).orElse(page)
                : page;
    }

    /** Uses chunking, because a single event may be larger than a message. */
    private void send(Reader reader, EventPage visible) {
        GetEvents request = reader.request();
        EventPage page = visible;
        if (reader.part() != null) {
            page = PartPages.select(page, reader.part(), reader.firstIndex(), codec);
            page = page.firstIndex() <= reader.firstIndex()
                    ? page.from(Math.min(page.firstIndex(), request.firstIndex()))
                    : page;
        } else if (setup.sharedLog()
                != null) { // A backup or a peer copies the history, which may still be in the log here.
            page = RetainedPartPage.of(page, sharedLog()::retains, codec);
        }
        long hash = 0;
        ByteString versions = ByteString.emptyByteString();
        if (request.versions() != VersionRequest.NONE && page.events().nonEmpty()) {
            VersionExchange.Exported own =
                    KryoCodec.get(codec.system()).versions().exchange().export();
            hash = own.hash();
            versions = request.versions() == VersionRequest.CONTENT ? own.bytes() : versions;
        }
        Object reply = request.wantsOrigin()
                ? new EventPageWithSender(page, setup.origin().get(), hash, versions)
                : page;
        messages.tell(request.replyTo().unsafeUpcast(), reply, page.events().length() + versions.length());
    }

    /**
     * Passes {@code reader} a page of applied entries that starts at {@code index}, or at the first entry that the log
     * still has.
     *
     * @param steps runs the steps that follow a reply of Raft
     */
    private void readLog(long index, Consumer<EventPage> reader, Executor steps) {
        readEntries(
                index,
                result -> reader.accept(EventPageCodec.page(
                        result.firstIndex(), result.batches(), applied.schemas(), codec, pageBytes)),
                steps);
    }

    private void readEntries(long index, EntryReader reader, Executor steps) {
        if (index > applied.lastIndex()) {
            pass(new Entries(index, List.of()), reader);
            return;
        }
        setup.raft().tell(new GetEntries(index, applied.lastIndex(), pageBytes, entries));
        pendingReads.add(result -> steps.execute(() -> {
            long readable = firstReadable(result);
            if (readable > result.firstIndex()) {
                readEntries(readable, reader, steps);
            } else {
                pass(result, reader);
            }
        }));
    }

    private static void pass(Entries result, EntryReader reader) {
        try {
            reader.read(result);
        } catch (CodecException e) {
            throw new IllegalStateException(
                    "Cannot deserialize the events in the committed log entries from index " + result.firstIndex(), e);
        }
    }

    /** Like {@link #readLog}, with only the events that are retained. */
    private void readRetained(long index, Consumer<EventPage> reader) {
        if (setup.sharedLog() == null) {
            readLog(index, reader, Runnable::run);
        } else {
            readRetained(index, applied.lastIndex(), new RetainedPartPage(sharedLog()::retains, codec), reader);
        }
    }

    /** Joins pages, because each has a remainder of the parts that retain nothing. */
    private void readRetained(long index, long lastIndex, RetainedPartPage retained, Consumer<EventPage> reader) {
        readEntries(
                index,
                result -> {
                    if (retained.add(result, applied.schemas(), pageBytes)
                            && retained.lastIndex() < lastIndex
                            && retained.lengthBytes() < pageBytes / 4) {
                        readRetained(retained.lastIndex() + 1, lastIndex, retained, reader);
                    } else {
                        reader.accept(retained.build());
                    }
                },
                Runnable::run);
    }

    private EventPage part(EventPage retained, long firstIndex) {
        try {
            return EventPageCodec.part(EventPageCodec.extendedIfFirst(retained, codec), firstIndex, codec, pageBytes);
        } catch (CodecException e) {
            throw new IllegalStateException(
                    "Cannot deserialize the retained events from log index " + retained.firstIndex(), e);
        }
    }

    /** Returns the first readable index. The schemas of entries before a snapshot may be unknown. */
    private long firstReadable(Entries result) {
        long first = result.firstIndex();
        for (EntryBatch batch : result.batches()) {
            if (first >= applied.firstIndex() || batch.term() >= applied.firstTerm()) {
                break;
            }
            first = Math.min(batch.lastIndex() + 1, applied.firstIndex());
        }
        return first;
    }

    private Behavior<Input> onLog(LogEntries result) {
        pendingReads.remove().accept(result.entries());
        return this;
    }

    private Behavior<Input> onAwaitRetained(AwaitRetained awaited) {
        history.ifPresentOrElse(
                retained -> retained.await(awaited), () -> awaited.done().complete(null));
        return this;
    }

    private void scheduleTick() {
        if (!timers.isTimerActive(Tick.INSTANCE)) {
            timers.startSingleTimer(Tick.INSTANCE, POLL_TIMEOUT);
        }
    }

    /** Times out the requests that were already waiting at the previous tick. */
    private Behavior<Input> onTick() {
        expiring.forEach(request -> reply(request, EventPage.empty(request.firstIndex())));
        expiring = waiting;
        waiting = new ArrayList<>();
        if (!expiring.isEmpty()) {
            scheduleTick();
        }
        return this;
    }
}
