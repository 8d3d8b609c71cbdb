package org.uitto.replicated.internal.state;

import com.esotericsoftware.kryo.io.Input;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.log.EntryMetadata;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;
import org.uitto.log.internal.LineageFormat;
import org.uitto.replicated.internal.codec.PartFrame;
import org.uitto.replicated.internal.codec.PerTermEventSchemas;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.Parts;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.UnreadEvent;
import org.uitto.replicated.internal.release.UnknownDataTracker;
import org.uitto.replicated.internal.release.UnknownDataTracker.Extent;
import org.uitto.replicated.internal.release.VersionObserver;
import org.uitto.replicated.internal.session.CommandEntry;

/**
 * Reads the events of one log entry at a time, and records what this node's classes cannot represent during a rolling
 * update. Not thread-safe.
 */
final class LogEventReader<Event, State> {
    private static final byte[] NO_BYTES = {};

    /**
     * Comparing an event costs its serialization, so it ends after this many of one leader have shown no difference.
     */
    private static final int COMPARED_EVENTS = 1_000;

    final ValueCodec codec;
    final VersionListener stateListener = listener(
            (className, isNewer) -> this.versions.onOtherStateVersion(className, isNewer), this::comparesState);
    VersionObserver versions = new VersionObserver() {};
    UnknownDataTracker skipped = new UnknownDataTracker();

    /**
     * The last index of the log at startup. Entries up to it may have been written with other versions of the classes.
     */
    long replayEndsAtIndex;

    private final StateMachine<?, Event, State> machine;
    private final EntityAddressing entities;
    private final Consumer<Omission> omissionListener;
    private final Input entry = new Input();
    private final VersionListener eventListener = listener(this::onOtherEventVersion, this::comparesEvent);

    /** Null unless the log is shared. */
    private final @Nullable Parts<State> shared;

    private long eventIndex;
    private long eventTerm;
    private long eventsToCompare;

    /** An event that is deserialized ahead of its turn, and the position after it in its entry. */
    private record Decoded<Event>(Optional<Event> event, int endPosition) {}

    private final Queue<Decoded<Event>> decoded = new ArrayDeque<>();

    LogEventReader(
            StateMachine<?, Event, State> machine,
            EntityAddressing entities,
            ValueCodec codec,
            Consumer<Omission> omissionListener) {
        this.machine = machine;
        this.entities = entities;
        this.codec = codec;
        this.omissionListener = omissionListener;
        this.shared = machine.parts();
    }

    /** Starts to read the entry of a command, and returns its header. */
    CommandEntry open(byte[] array, int offset, int length) throws CodecException {
        entry.setBuffer(array, offset, length);
        return CommandEntry.read(entry);
    }

    /** Returns whether the open entry has another event. */
    boolean hasNext() {
        return !entry.end();
    }

    /** Reads the next event ahead of its turn, and keeps it for {@link #next}. */
    void decodeAhead(PerTermEventSchemas writtenAs, long atIndex) throws CodecException {
        decoded.add(new Decoded<>(decode(writtenAs, atIndex), entry.position()));
    }

    List<Event> decodedEvents() {
        List<Event> events = new ArrayList<>(decoded.size());
        decoded.forEach(each -> each.event().ifPresent(events::add));
        return events;
    }

    void forgetDecoded() {
        decoded.clear();
    }

    /** Returns the next event of the open entry; empty if it is skipped. */
    Optional<Event> next(PerTermEventSchemas writtenAs, long atIndex) throws CodecException {
        Decoded<Event> ahead = decoded.poll();
        if (ahead == null) {
            return decode(writtenAs, atIndex);
        }
        entry.setPosition(ahead.endPosition());
        return ahead.event();
    }

    /** Reads the next event; empty if it comes from a newer version of the application. */
    @SuppressWarnings("unchecked")
    private Optional<Event> decode(PerTermEventSchemas writtenAs, long atIndex) throws CodecException {
        int start = entry.position();
        eventIndex = atIndex;
        eventsToCompare = writtenAs.term() == eventTerm ? eventsToCompare - 1 : COMPARED_EVENTS;
        eventTerm = writtenAs.term();
        if (shared != null && PartFrame.isNext(entry)) {
            return Optional.of((Event) decodeFrame(shared, writtenAs.schemas()));
        }
        try {
            return Optional.of((Event) codec.read(entry, writtenAs.schemas(), eventListener));
        } catch (CodecException e) {
            Optional<Object> placeholder = placeholder(entry, start, writtenAs.schemas());
            if (placeholder.isEmpty()) {
                skip(Extent.EVENTS, unknownIn(e, atIndex));
            }
            return (Optional<Event>) placeholder;
        }
    }

    /** Reads the next event of a shared log. That of a part that does not run stays serialized. */
    private InPart decodeFrame(Parts<State> parts, ClassShapes writtenAs) throws CodecException {
        PartFrame frame = PartFrame.enter(entry);
        if (parts.isRunning(frame.part())) {
            return new InPart(frame.part(), decodeOfPart(frame.part(), entry, writtenAs));
        }
        byte[] bytes = entry.readBytes(frame.end() - frame.start());
        return new InPart(frame.part(), new UnreadEvent(bytes, writtenAs, eventIndex, outlineOf(bytes, writtenAs)));
    }

    private @Nullable Object outlineOf(byte[] event, ClassShapes writtenAs) {
        Input input = new Input(event);
        input.setPosition(event.length);
        Optional<Object> outline = placeholder(input, 0, writtenAs);
        try {
            return outline.isPresent() ? outline.get() : codec.read(new Input(event), writtenAs, ReadMode.PLAIN);
        } catch (CodecException _) {
            return null; // An event that erases data has no value of the application.
        }
    }

    /** Deserializes an event of a part that was suspended. */
    Object decode(String ofPart, UnreadEvent event) throws CodecException {
        eventIndex = event.index();
        // Kryo changes a string's last byte while it reads, and a snapshot may be writing the array.
        return decodeOfPart(ofPart, new Input(event.bytes().clone()), event.schemas());
    }

    /** An event of a newer release fails only its entity, because a replica that skipped it could serve no part. */
    private Object decodeOfPart(String ofPart, Input from, ClassShapes writtenAs) throws CodecException {
        int start = from.position();

        try {
            return codec.read(from, writtenAs, eventListener);
        } catch (CodecException e) {
            return placeholder(from, start, writtenAs)
                    .orElseThrow(() -> new CodecException(ofPart + ": " + e.getMessage(), e));
        }
    }

    /** Offers the state machine the unreadable value between {@code start} and the position of {@code from}. */
    private Optional<Object> placeholder(Input from, int start, ClassShapes writtenAs) {
        return codec.readKryoValue(from, start, (manifest, value) -> entities.placeholder(manifest, value, writtenAs));
    }

    /**
     * Returns what this node's classes lack to read a value, or rethrows the failure. A value that a running leader has
     * written is valid for its classes, so any rejection here counts as a version mismatch. A value from before this
     * node started was rejected by newer classes, which is an error.
     */
    Omission unknownIn(CodecException failure, long atIndex) throws CodecException {
        Optional<Omission> unknown = failure.unknown();
        if (unknown.isEmpty() && failure.isRefusal() && atIndex > replayEndsAtIndex) {
            return Omission.ofAnything(String.valueOf(failure.getMessage()));
        }
        return unknown.orElseThrow(() -> failure);
    }

    private void onOtherEventVersion(String className, boolean isNewer) {
        eventsToCompare = COMPARED_EVENTS;
        versions.onOtherEventVersion(className, isNewer, eventIndex);
    }

    private boolean comparesEvent() {
        return eventIndex <= replayEndsAtIndex || eventsToCompare > 0;
    }

    /** A store writes each entity again in any case, and compares that. */
    private boolean comparesState() {
        return machine.store() == null;
    }

    private VersionListener listener(BiConsumer<String, Boolean> otherVersions, BooleanSupplier compares) {
        return new VersionListener() {
            @Override
            public boolean comparesValues() {
                return compares.getAsBoolean();
            }

            @Override
            public boolean keepsBytes() {
                return true;
            }

            @Override
            public void onOtherVersion(String className, boolean isNewer) {
                otherVersions.accept(className, isNewer);
            }
        };
    }

    void skip(Extent extent, Omission omission) {
        if (skipped.record(extent, omission)) {
            omissionListener.accept(omission);
        }
    }

    /**
     * Applies an event. After an event was skipped, later events that fail because they depend on it are skipped too.
     */
    State after(State before, Optional<Event> event) {
        try {
            return event.isEmpty() || skipped.isStateless() ? before : machine.apply(before, List.of(event.get()));
        } catch (Throwable e) {
            if (!skipped.isBehind()) {
                throw e;
            }
            skip(
                    Extent.EVENTS,
                    Omission.ofAnything(
                            "events that depend on those (" + ApplicationExceptionPolicy.describe(e) + ")"));
            return before;
        }
    }

    /** Returns the schemas in the metadata of a no-op entry. */
    ClassShapes schemasIn(byte[] array, int offset, int length) throws CodecException {
        byte[] schemaBytes = length == 0
                ? NO_BYTES
                : metadata(array, offset, length)
                        .get(EntryMetadata.CLASS_SCHEMAS)
                        .orElse(NO_BYTES);
        return codec.readSchemas(schemaBytes, 0, schemaBytes.length);
    }

    /** See {@link CommittedState#entityOf}. */
    Optional<String> entityOf(Input events, ClassShapes writtenAs, ValueCodec reader) {
        int start = events.position();
        Optional<Object> event;
        try {
            event = Optional.of(reader.read(events, writtenAs, ReadMode.PLAIN));
        } catch (CodecException _) {
            event = placeholder(events, start, writtenAs);
        }
        return event.map(read -> entities.subjectOf(read).entityId()).filter(id -> !id.isEmpty());
    }

    static Lineage lineageAfter(Lineage before, long term, long atIndex, byte[] array, int offset, int length)
            throws CodecException {
        return length == 0
                ? before
                : LineageFormat.after(before, new LogPosition(term, atIndex), metadata(array, offset, length));
    }

    static EntryMetadata metadata(byte[] array, int offset, int length) throws CodecException {
        try {
            return EntryMetadata.ofBytes(array, offset, length);
        } catch (IllegalArgumentException e) {
            throw new CodecException(String.valueOf(e.getMessage()), e);
        }
    }
}
