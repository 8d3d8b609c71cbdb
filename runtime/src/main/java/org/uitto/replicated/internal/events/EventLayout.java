package org.uitto.replicated.internal.events;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.Map;
import org.apache.pekko.util.ByteString;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.log.internal.EntryBatch;
import org.uitto.log.internal.EntryKind;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.session.CommandEntry;

/**
 * How committed events stand on an {@link EventPage}: without the replies and whatever else the log has beside them, and with the shapes of
 * their classes, so that each page can be read by itself.
 *
 * <p>Layout, repeated to the end: length of the shapes (varint), shapes, number of commands (varint); then for each command its index, its
 * time, the length of its events (varints), and these as {@link ValueCodec} writes them. {@link EventPage#upTo} relies on it.
 */
final class EventLayout {
    private EventLayout() {}

    /** Sees the events of one command. */
    interface Visitor {
        /** The events are what {@code input} holds up to {@code end}. */
        void command(long index, long timeMillis, Input input, int end, ClassShapes shapes) throws CodecException;
    }

    /**
     * The events of consecutive entries, as many as there is room for, but those of one command at least.
     *
     * @param firstIndex where the page begins, also if there is no entry
     * @param shapes by the terms of the entries; a term that has none is missing. Its events are taken for written by classes like those of
     *     {@code codec}, and are given the shapes of these, since later ones may be others
     * @param maxBytes how large the page may be
     */
    static EventPage page(
            long firstIndex, List<EntryBatch> batches, Map<Long, ClassShapes> shapes, ValueCodec codec, int maxBytes)
            throws CodecException {
        Writing page = new Writing(firstIndex, codec, maxBytes);
        for (EntryBatch batch : batches) {
            page.enter(batch.term(), shapes.getOrDefault(batch.term(), ClassShapes.NONE));
            batch.payloads().forEach(page::add);
        }
        return page.ended();
    }

    /** A page that is being written. The shapes stand once before all commands of a term, however many batches these came in. */
    private static final class Writing {
        private static final int MAX_HEADER_BYTES = 3 * 9;

        private final long firstIndex;
        private final ValueCodec codec;
        private final int maxBytes;
        private final Output output = new Output(1024, -1);
        private final Output commands = new Output(1024, -1);
        private final Input entry = new Input();
        private ClassShapes shapes = ClassShapes.NONE;
        private boolean areSaid;
        private int count;
        private long term;
        private long index;
        private long timeMillis;
        private boolean isFull;

        Writing(long firstIndex, ValueCodec codec, int maxBytes) {
            this.firstIndex = firstIndex;
            this.codec = codec;
            this.maxBytes = maxBytes;
            this.index = firstIndex - 1;
        }

        void enter(long newTerm, ClassShapes newShapes) {
            if (newTerm != term) {
                endTerm();
                term = newTerm;
                shapes = newShapes;
                areSaid = !shapes.isEmpty();
            }
        }

        void add(EntryKind kind, byte[] array, int offset, int length) throws CodecException {
            if (!isFull && kind == EntryKind.EVENTS) {
                entry.setBuffer(array, offset, length);
                CommandEntry command = CommandEntry.read(entry);
                int begin = entry.position();
                int eventBytes = offset + length - begin;
                if (!areSaid) {
                    shapes = shapes.and(codec.ownShapes(entry));
                }
                isFull = eventBytes > 0 && !hasRoomFor(eventBytes);
                if (eventBytes > 0 && !isFull) {
                    write(index + 1, command.timeMillis(), array, begin, eventBytes);
                }
            }
            if (!isFull) {
                index++;
            }
        }

        private void write(long commandIndex, long commandMillis, byte[] array, int begin, int eventBytes) {
            count++;
            timeMillis = commandMillis;
            commands.writeVarLong(commandIndex, true);
            commands.writeVarLong(commandMillis, true);
            commands.writeVarInt(eventBytes, true);
            commands.writeBytes(array, begin, eventBytes);
        }

        /** Takes a command over from another page, unless it is before the beginning of this one. */
        void copy(long commandIndex, long commandMillis, Input input, int end, ClassShapes itsShapes) {
            if (!itsShapes.equals(shapes)) {
                endTerm();
                shapes = itsShapes;
            }
            int eventBytes = end - input.position();
            isFull |= !hasRoomFor(eventBytes);
            if (commandIndex >= firstIndex && !isFull) {
                write(commandIndex, commandMillis, input.getBuffer(), input.position(), eventBytes);
                index = commandIndex;
            }
        }

        /** With all that {@code page} has left, unless that was too much. */
        EventPage endedWith(EventPage page) {
            index = isFull ? index : page.lastIndex();
            return ended();
        }

        private boolean hasRoomFor(int eventBytes) {
            int writtenBytes = output.position() + commands.position();
            return writtenBytes == 0
                    || (long) writtenBytes + shapes.lengthBytes() + eventBytes + 2 * MAX_HEADER_BYTES <= maxBytes;
        }

        private void endTerm() {
            if (count > 0) {
                output.writeVarInt(shapes.lengthBytes(), true);
                shapes.write(output);
                output.writeVarInt(count, true);
                output.writeBytes(commands.getBuffer(), 0, commands.position());
                commands.reset();
                count = 0;
            }
        }

        EventPage ended() {
            endTerm();
            return new EventPage(firstIndex, index, timeMillis, ByteString.fromArrayUnsafe(output.toBytes()));
        }
    }

    /**
     * What {@code page} has from {@code firstIndex} on, or as much of that as there is room for, but the events of one command at least: it
     * may have been written when messages could be larger.
     */
    static EventPage part(EventPage page, long firstIndex, ValueCodec codec, int maxBytes) throws CodecException {
        if (page.events().length() <= maxBytes) {
            return page;
        }
        Writing part = new Writing(Math.max(firstIndex, page.firstIndex()), codec, maxBytes);
        read(page, codec, part::copy);
        return part.endedWith(page);
    }

    /** Shows each command on a page to {@code visitor}, in order. */
    static void read(EventPage page, ValueCodec codec, Visitor visitor) throws CodecException {
        Input input = new Input(page.events().toArrayUnsafe());
        try {
            while (!input.end()) {
                int shapesBytes = input.readVarInt(true);
                ClassShapes shapes = codec.shapes(input.getBuffer(), input.position(), shapesBytes);
                input.skip(shapesBytes);
                for (int left = input.readVarInt(true); left > 0; left--) {
                    long index = input.readVarLong(true);
                    long timeMillis = input.readVarLong(true);
                    int eventBytes = input.readVarInt(true);
                    int end = input.position() + eventBytes;
                    visitor.command(index, timeMillis, input, end, shapes);
                    input.setPosition(end);
                }
            }
        } catch (KryoException | IndexOutOfBoundsException | NegativeArraySizeException e) {
            throw new CodecException("A page of events is damaged: " + e.getMessage(), e);
        }
    }
}
