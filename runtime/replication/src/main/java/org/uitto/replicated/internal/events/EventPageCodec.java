package org.uitto.replicated.internal.events;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.replicated.internal.codec.PartFrame;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.codec.ValueVersions;
import org.uitto.replicated.internal.events.EntityEventFile.StoredCommand;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.session.CommandEntry;

/**
 * Encodes committed events in an {@link EventPage}: without the replies and other data of the log, and with the schemas
 * of their classes, so that each page is self-contained.
 *
 * <p>Layout, repeated to the end: length of the schemas (varint), schemas, number of commands (varint); then for each
 * command its index, its time, the length of its events (varints), and the events as {@link ValueCodec} writes them.
 * {@link EventPage#upTo} and {@link PageOutline} rely on this layout.
 */
final class EventPageCodec {
    /** That of {@code EntityEvent.Divided}, which precedes all other events of its group. */
    private static final String FIRST_EVENT_MANIFEST = "231";

    private EventPageCodec() {}

    /** Receives the events of one command. */
    interface Visitor {
        /** The events are the bytes of {@code input} up to {@code end}. */
        void command(long index, long timeMillis, Input input, int end, ClassShapes schemas) throws CodecException;
    }

    /** Selects the commands that a page omits, before their events are copied. */
    interface Filter {
        /** The events are the remaining bytes of {@code events}, whose position it may change. */
        boolean omits(long index, long timeMillis, Input events) throws CodecException;
    }

    /**
     * Builds a page from consecutive entries: as many as fit, but at least the events of one command.
     *
     * @param firstIndex the first index of the page, even if there is no entry
     * @param schemas the schemas by term. The events of a term without schemas are assumed to match the classes of
     *     {@code codec}, whose schemas are stored with them because the classes may change later
     * @param maxBytes the maximum size of the page
     */
    static EventPage page(
            long firstIndex, List<EntryBatch> batches, Map<Long, ClassShapes> schemas, ValueCodec codec, int maxBytes)
            throws CodecException {
        return page(firstIndex, batches, schemas, codec, maxBytes, (_, _, _) -> false);
    }

    static EventPage page(
            long firstIndex,
            List<EntryBatch> batches,
            Map<Long, ClassShapes> schemas,
            ValueCodec codec,
            int maxBytes,
            Filter filter)
            throws CodecException {
        PageBuilder page = new PageBuilder(firstIndex, codec, maxBytes);
        for (EntryBatch batch : batches) {
            page.enterTerm(batch.term(), schemas.getOrDefault(batch.term(), ClassShapes.NONE));
            batch.payloads().forEach((kind, array, offset, length) -> page.add(kind, array, offset, length, filter));
        }
        return page.build();
    }

    /** Builds one page. The schemas are written once per term, however many batches the term has. */
    private static final class PageBuilder {
        private static final int MAX_HEADER_BYTES = 3 * 9;
        private static final byte[] ROWS_MANIFEST = written(Integer.toString(RowsChanged.KRYO_ID));

        private final long firstIndex;
        private final ValueCodec codec;
        private final int maxBytes;
        private final Output output = new Output(1024, -1);
        private final Output commands = new Output(1024, -1);
        private final Input entry = new Input();
        private ClassShapes schemas = ClassShapes.NONE;
        private boolean hasLoggedSchemas;
        private int count;
        private long term;
        private long index;
        private long timeMillis;
        private boolean isFull;

        PageBuilder(long firstIndex, ValueCodec codec, int maxBytes) {
            this.firstIndex = firstIndex;
            this.codec = codec;
            this.maxBytes = maxBytes;
            this.index = firstIndex - 1;
        }

        private static byte[] written(String text) {
            Output output = new Output(16, -1);
            output.writeString(text);
            return output.toBytes();
        }

        void enterTerm(long newTerm, ClassShapes newSchemas) {
            if (newTerm != term) {
                endTerm();
                term = newTerm;
                schemas = newSchemas;
                hasLoggedSchemas = !schemas.isEmpty();
            }
        }

        void add(EntryKind kind, byte[] array, int offset, int length, Filter filter) throws CodecException {
            if (!isFull && kind == EntryKind.EVENTS) {
                entry.setBuffer(array, offset, length);
                long commandMillis = CommandEntry.readTimeMillis(entry);
                int begin = entry.position();
                int eventBytes = endOfOwnEvents() - begin;
                entry.setBuffer(array, begin, eventBytes);
                if (eventBytes > 0 && filter.omits(index + 1, commandMillis, entry)) {
                    timeMillis = commandMillis;
                } else if (eventBytes > 0) {
                    entry.setPosition(begin);
                    if (!hasLoggedSchemas) {
                        schemas = schemas.and(new ValueVersions(codec).localSchemas(entry));
                    }
                    isFull = !fits(eventBytes);
                    if (!isFull) {
                        write(index + 1, commandMillis, array, begin, eventBytes);
                    }
                }
            }
            if (!isFull) {
                index++;
            }
        }

        /** Returns where the row changes of the entry start. They hold the data of other entities, which an erasure would not find here. */
        private int endOfOwnEvents() throws CodecException {
            while (!entry.end()) {
                int start = entry.position();
                int end = PartFrame.isNext(entry) ? PartFrame.skipHeader(entry) : codec.positionAfter(entry, 1);
                if (entry.readInt() == codec.kryoIdentifier() && isNext(entry, ROWS_MANIFEST)) {
                    return start;
                }
                entry.setPosition(end);
            }
            return entry.position();
        }

        private void write(long commandIndex, long commandMillis, byte[] array, int begin, int eventBytes) {
            count++;
            timeMillis = commandMillis;
            commands.writeVarLong(commandIndex, true);
            commands.writeVarLong(commandMillis, true);
            commands.writeVarInt(eventBytes, true);
            commands.writeBytes(array, begin, eventBytes);
        }

        /** Copies a command from another page, unless it precedes the start of this one. */
        void copy(long commandIndex, long commandMillis, Input input, int end, ClassShapes commandSchemas) {
            if (!commandSchemas.equals(schemas)) {
                endTerm();
                schemas = commandSchemas;
            }
            int eventBytes = end - input.position();
            isFull |= !fits(eventBytes);
            if (commandIndex >= firstIndex && !isFull) {
                write(commandIndex, commandMillis, input.getBuffer(), input.position(), eventBytes);
                index = commandIndex;
            }
        }

        /** Builds the page, extended to the end of {@code page} unless it is full. */
        EventPage buildUpToEndOf(EventPage page) {
            index = isFull ? index : page.lastIndex();
            return build();
        }

        private boolean fits(int eventBytes) {
            int writtenBytes = output.position() + commands.position();
            return writtenBytes == 0
                    || (long) writtenBytes + schemas.lengthBytes() + eventBytes + 2 * MAX_HEADER_BYTES <= maxBytes;
        }

        private void endTerm() {
            if (count > 0) {
                output.writeVarInt(schemas.lengthBytes(), true);
                schemas.write(output);
                output.writeVarInt(count, true);
                output.writeBytes(commands.getBuffer(), 0, commands.position());
                commands.reset();
                count = 0;
            }
        }

        EventPage build() {
            endTerm();
            return new EventPage(firstIndex, index, timeMillis, ByteString.fromArrayUnsafe(output.toBytes()));
        }
    }

    /**
     * Returns the part of {@code page} from {@code firstIndex} that fits into {@code maxBytes}, but at least the events
     * of one command. A stored page may date from a larger maximum message size.
     */
    static EventPage part(EventPage page, long firstIndex, ValueCodec codec, int maxBytes) throws CodecException {
        if (page.events().length() <= maxBytes) {
            return page;
        }
        PageBuilder part = new PageBuilder(Math.max(firstIndex, page.firstIndex()), codec, maxBytes);
        read(page, codec, part::copy);
        return part.buildUpToEndOf(page);
    }

    /** Returns a page with as many of {@code commands} as fit, and with the whole range of {@code empty} if all do. */
    static EventPage filled(EventPage empty, List<StoredCommand> commands, ValueCodec codec, int maxBytes) {
        PageBuilder page = new PageBuilder(empty.firstIndex(), codec, maxBytes);
        for (StoredCommand command : commands) {
            Input events = new Input(command.events().toArrayUnsafe());
            page.copy(command.index(), command.timeMillis(), events, events.limit(), command.schemas());
        }
        return page.buildUpToEndOf(empty);
    }

    /**
     * Extends a page to the start of the log if it starts with the first event of an entity type. Before Uitto 0.8, the pages that precede
     * that event expired at once.
     */
    static EventPage extendedIfFirst(EventPage page, ValueCodec codec) {
        if (page.firstIndex() == 1 || page.events().isEmpty()) {
            return page;
        }
        Input input = new Input(page.events().toArrayUnsafe());
        input.skip(input.readVarInt(true)); // The schemas.
        input.readVarInt(true); // The number of commands.
        input.readVarLong(true); // The first one's index, time and length.
        input.readVarLong(true);
        boolean isFirst = input.readVarInt(true) > Integer.BYTES
                && input.readInt() == codec.kryoIdentifier()
                && FIRST_EVENT_MANIFEST.equals(input.readString());
        return isFirst ? page.from(1) : page;
    }

    /** Computes the new events of a command. */
    interface Rewriter {
        /** The events are the bytes of {@code input} up to {@code end}. Returns null to keep them, and no bytes to remove the command. */
        byte @Nullable [] apply(long index, Input input, int end, ClassShapes schemas) throws CodecException;
    }

    /** Returns {@code page} with the commands that {@code rewriter} returns. Its range and its time stay the same. */
    static EventPage rewrite(EventPage page, ValueCodec codec, Rewriter rewriter) throws CodecException {
        PageBuilder rest = new PageBuilder(page.firstIndex(), codec, Integer.MAX_VALUE);
        read(page, codec, (index, timeMillis, input, end, schemas) -> {
            int start = input.position();
            byte[] events = rewriter.apply(index, input, end, schemas);
            input.setPosition(start);
            if (events == null) {
                rest.copy(index, timeMillis, input, end, schemas);
            } else if (events.length > 0) {
                rest.copy(index, timeMillis, new Input(events), events.length, schemas);
            }
        });
        return new EventPage(
                page.firstIndex(),
                page.lastIndex(),
                page.timeMillis(),
                rest.build().events());
    }

    /** Returns whether {@code input} continues with these bytes. Keeps its position. */
    static boolean isNext(Input input, byte[] bytes) {
        int end = input.position() + bytes.length;
        return end <= input.limit() && Arrays.equals(input.getBuffer(), input.position(), end, bytes, 0, bytes.length);
    }

    /** Passes each command on a page to {@code visitor}, in order. */
    static void read(EventPage page, ValueCodec codec, Visitor visitor) throws CodecException {
        Input input = new Input(page.events().toArrayUnsafe());
        try {
            while (!input.end()) {
                int schemaBytes = input.readVarInt(true);
                ClassShapes schemas = codec.readSchemas(input.getBuffer(), input.position(), schemaBytes);
                input.skip(schemaBytes);
                for (int left = input.readVarInt(true); left > 0; left--) {
                    long index = input.readVarLong(true);
                    long timeMillis = input.readVarLong(true);
                    int eventBytes = input.readVarInt(true);
                    int end = input.position() + eventBytes;
                    visitor.command(index, timeMillis, input, end, schemas);
                    input.setPosition(end);
                }
            }
        } catch (KryoException | IndexOutOfBoundsException | NegativeArraySizeException e) {
            throw new CodecException("An event page is corrupt: " + e.getMessage(), e);
        }
    }
}
