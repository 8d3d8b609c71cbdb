package org.uitto.replicated.internal.events;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.pekko.util.ByteString;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.PartFrame;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.events.EntityEventFile.StoredCommand;

/**
 * Builds one page of a shared log's history from consecutive pages of the log, without the events of the parts that retain none. An empty {@link PartFrame} stays in place of the
 * last such event of each part, so that a reader finds the gap, even if a later release retains the part's events. Not thread-safe.
 */
public final class RetainedPartPage {
    private final Predicate<String> retains;
    private final ValueCodec codec;
    private final TreeMap<Long, StoredCommand> kept = new TreeMap<>();

    /** For each part, the last command all of whose events were dropped, without them. */
    private final Map<String, StoredCommand> dropped = new HashMap<>();

    private final Output events = new Output(256, -1);
    private final Set<String> droppedParts = new LinkedHashSet<>();
    private long firstIndex;
    private long lastIndex;
    private long timeMillis;
    private int lengthBytes;

    RetainedPartPage(Predicate<String> retains, ValueCodec codec) {
        this.retains = retains;
        this.codec = codec;
    }

    /** Returns {@code page} without the events of the parts that retain none. */
    static EventPage of(EventPage page, Predicate<String> retains, ValueCodec codec) {
        if (page.events().isEmpty()) {
            return page;
        }
        RetainedPartPage retained = new RetainedPartPage(retains, codec);
        retained.add(page);
        return retained.build();
    }

    /**
     * Like {@link EventPage#upTo}, for a page of any history. An empty frame after {@code index} may stand for earlier events too,
     * so it moves to the last entry that can have had one.
     */
    public static EventPage upTo(EventPage page, long index) {
        EventPage head = page.upTo(index);
        Set<String> parts = new LinkedHashSet<>();
        Set<Long> commands = new HashSet<>();
        for (Input input = new Input(page.events().toArrayUnsafe()); index < page.lastIndex() && !input.end(); ) {
            input.skip(input.readVarInt(true)); // The schemas.
            for (int left = input.readVarInt(true); left > 0; left--) {
                long commandIndex = input.readVarLong(true);
                input.readVarLong(true); // The time.
                Input events = new Input(input.readBytes(input.readVarInt(true)));
                commands.add(commandIndex);
                if (commandIndex > index) {
                    addEmptyFrames(events, parts);
                }
            }
        }
        long free = index;
        while (commands.contains(free)) {
            free--;
        }
        if (parts.isEmpty() || free < page.firstIndex()) {
            return head;
        }
        EventPage before = head.upTo(free);
        ByteString after = free < index ? head.withoutBefore(free + 1).events() : ByteString.emptyByteString();
        return new EventPage(
                head.firstIndex(),
                index,
                head.timeMillis(),
                before.events()
                        .concat(sectionOf(parts, free, before.timeMillis()))
                        .concat(after));
    }

    private static void addEmptyFrames(Input events, Set<String> parts) {
        try {
            while (!events.end() && PartFrame.isNext(events)) {
                PartFrame frame = PartFrame.enter(events);
                if (frame.isEmpty()) {
                    parts.add(frame.part());
                }
                events.setPosition(frame.end());
            }
        } catch (CodecException e) {
            throw new IllegalStateException("A page of events is corrupt", e);
        }
    }

    /** Returns a section with one command, which has an empty frame for each of {@code parts}; see {@link EventPageCodec}. */
    private static ByteString sectionOf(Set<String> parts, long index, long timeMillis) {
        Output frames = new Output(64, -1);
        parts.forEach(part -> PartFrame.begin(frames, part));
        Output section = new Output(64, -1);
        section.writeVarInt(ClassShapes.NONE.lengthBytes(), true);
        ClassShapes.NONE.write(section);
        section.writeVarInt(1, true);
        section.writeVarLong(index, true);
        section.writeVarLong(timeMillis, true);
        section.writeVarInt(frames.position(), true);
        section.writeBytes(frames.toBytes());
        return ByteString.fromArrayUnsafe(section.toBytes());
    }

    /** Adds a page, unless it does not continue the earlier ones. Returns whether it has added any entry. */
    boolean add(EventPage page) {
        if (firstIndex > 0 && page.firstIndex() != lastIndex + 1) {
            return false;
        }
        firstIndex = firstIndex > 0 ? firstIndex : page.firstIndex();
        lastIndex = page.lastIndex();
        timeMillis = Math.max(timeMillis, page.timeMillis());
        PartPages.forEachCommand(page, codec, this::add);
        return page.lastIndex() >= page.firstIndex();
    }

    private void add(long index, long commandMillis, Input input, int end, ClassShapes schemas) throws CodecException {
        events.reset();
        droppedParts.clear();
        while (input.position() < end) {
            int start = input.position();
            PartFrame frame = PartFrame.isNext(input) ? PartFrame.enter(input) : null;
            input.setPosition(frame == null ? codec.positionAfter(input, 1) : frame.end());
            if (frame == null || retains.test(frame.part())) {
                events.writeBytes(input.getBuffer(), start, input.position() - start);
            } else {
                droppedParts.add(frame.part());
            }
        }
        boolean hasEvents = events.position() > 0;
        droppedParts.forEach(part -> PartFrame.begin(events, part));
        StoredCommand command = new StoredCommand(
                index,
                commandMillis,
                hasEvents ? schemas : ClassShapes.NONE,
                ByteString.fromArrayUnsafe(events.toBytes()));
        if (hasEvents) {
            kept.put(index, command);
            lengthBytes += events.position();
        } else {
            droppedParts.forEach(part -> dropped.put(part, command));
        }
    }

    /** Returns the size of the retained events. */
    int lengthBytes() {
        return lengthBytes;
    }

    long lastIndex() {
        return lastIndex;
    }

    EventPage build() {
        for (StoredCommand command : dropped.values()) {
            // With the schemas of its neighbor, it starts no new section.
            Map.Entry<Long, StoredCommand> before = kept.floorEntry(command.index());
            kept.put(
                    command.index(),
                    new StoredCommand(
                            command.index(),
                            command.timeMillis(),
                            before == null
                                    ? ClassShapes.NONE
                                    : before.getValue().schemas(),
                            command.events()));
        }
        EventPage page = EventPageCodec.filled(
                new EventPage(firstIndex, lastIndex, 0, ByteString.emptyByteString()),
                List.copyOf(kept.values()),
                codec,
                Integer.MAX_VALUE);
        return new EventPage(firstIndex, lastIndex, timeMillis, page.events());
    }
}
