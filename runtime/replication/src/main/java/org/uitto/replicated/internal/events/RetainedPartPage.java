package org.uitto.replicated.internal.events;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.util.ByteString;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.PartFrame;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.events.EntityEventFile.StoredCommand;
import org.uitto.role.internal.RaftInput.Entries;

/**
 * Builds one page of a shared log's history from consecutive pages of the log, without the events of the parts that retain none. An empty {@link PartFrame} stays in place of the
 * last such event of each part, so that a reader finds the gap, even if a later release retains the part's events. Not thread-safe.
 */
public final class RetainedPartPage {
    private static final class Part {
        final String name;

        /** The start of each of its frames, up to the end of the name. */
        final byte[] header;

        final boolean isRetained;

        /** The last command that has lost all its events, and had one of this part; 0 if there is none. */
        long omittedIndex;

        long omittedMillis;

        Part(String name, byte[] header, boolean isRetained) {
            this.name = name;
            this.header = header;
            this.isRetained = isRetained;
        }
    }

    private final Predicate<String> retains;
    private final ValueCodec codec;
    private final TreeMap<Long, StoredCommand> kept = new TreeMap<>();

    private final List<Part> parts = new ArrayList<>();
    private final Output events = new Output(256, -1);

    /** The parts whose events the present command loses. */
    private final List<Part> dropped = new ArrayList<>();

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

    /** Adds the entries that a page of {@code maxBytes} takes, like {@link #add(EventPage)}. Commands without a retained event are not copied. */
    boolean add(Entries entries, Map<Long, ClassShapes> schemas, int maxBytes) throws CodecException {
        return isContinuedAt(entries.firstIndex())
                && add(EventPageCodec.page(
                        entries.firstIndex(),
                        entries.batches(),
                        schemas,
                        codec,
                        maxBytes,
                        (index, millis, input) -> omits(index, millis, input, input.limit())));
    }

    /** Adds a page, unless it does not continue the earlier ones. Returns whether it has added any entry. */
    boolean add(EventPage page) {
        if (!isContinuedAt(page.firstIndex())) {
            return false;
        }
        firstIndex = firstIndex > 0 ? firstIndex : page.firstIndex();
        lastIndex = page.lastIndex();
        timeMillis = Math.max(timeMillis, page.timeMillis());
        PartPages.forEachCommand(page, codec, this::add);
        return page.lastIndex() >= page.firstIndex();
    }

    private boolean isContinuedAt(long index) {
        return firstIndex == 0 || index == lastIndex + 1;
    }

    /** Returns whether a command has no retained event, and then records the gap in its parts. Moves {@code input}. */
    private boolean omits(long index, long commandMillis, Input input, int end) throws CodecException {
        dropped.clear();
        while (input.position() < end) {
            if (passEvent(input)) {
                return false;
            }
        }
        for (int i = 0; i < dropped.size(); i++) {
            dropped.get(i).omittedIndex = index;
            dropped.get(i).omittedMillis = commandMillis;
        }
        return true;
    }

    /** Moves {@code input} past an event, and returns whether that is retained. Otherwise adds its part to {@link #dropped}. */
    private boolean passEvent(Input input) throws CodecException {
        if (!PartFrame.isNext(input)) {
            input.setPosition(codec.positionAfter(input, 1));
            return true;
        }
        Part part = partAt(input);
        input.setPosition(PartFrame.skipHeader(input));
        if (!part.isRetained && !dropped.contains(part)) {
            dropped.add(part);
        }
        return part.isRetained;
    }

    /** Returns the part of the next frame. It compares bytes, because a string for each event would be most of the cost. */
    private Part partAt(Input input) throws CodecException {
        for (int i = 0; i < parts.size(); i++) {
            if (EventPageCodec.isNext(input, parts.get(i).header)) {
                if (i > 0) { // Frequent parts move to the front.
                    Collections.swap(parts, i, i - 1);
                }
                return parts.get(Math.max(0, i - 1));
            }
        }
        int start = input.position();
        PartFrame frame = PartFrame.enter(input);
        input.setPosition(start);
        byte[] header = Arrays.copyOfRange(input.getBuffer(), start, frame.start() - Integer.BYTES);
        parts.add(new Part(frame.part(), header, retains.test(frame.part())));
        return parts.getLast();
    }

    private void add(long index, long commandMillis, Input input, int end, ClassShapes schemas) throws CodecException {
        int first = input.position();
        if (omits(index, commandMillis, input, end)) {
            return;
        }
        input.setPosition(first);
        events.reset();
        while (input.position() < end) {
            int start = input.position();
            if (passEvent(input)) {
                events.writeBytes(input.getBuffer(), start, input.position() - start);
            }
        }
        dropped.forEach(part -> PartFrame.begin(events, part.name));
        kept.put(index, new StoredCommand(index, commandMillis, schemas, ByteString.fromArrayUnsafe(events.toBytes())));
        lengthBytes += events.position();
    }

    /** Returns the size of the retained events. */
    int lengthBytes() {
        return lengthBytes;
    }

    long lastIndex() {
        return lastIndex;
    }

    private void addGaps(long index, List<Part> omitted) {
        events.reset();
        omitted.forEach(part -> PartFrame.begin(events, part.name));
        // With the schemas of its neighbor, it starts no new section.
        Map.Entry<Long, StoredCommand> before = kept.floorEntry(index);
        kept.put(
                index,
                new StoredCommand(
                        index,
                        omitted.getFirst().omittedMillis,
                        before == null ? ClassShapes.NONE : before.getValue().schemas(),
                        ByteString.fromArrayUnsafe(events.toBytes())));
    }

    EventPage build() {
        parts.stream()
                .filter(part -> part.omittedIndex > 0)
                .sorted(Comparator.comparing(part -> part.name))
                .collect(Collectors.groupingBy(part -> part.omittedIndex, TreeMap::new, Collectors.toList()))
                .forEach(this::addGaps);
        EventPage page = EventPageCodec.filled(
                new EventPage(firstIndex, lastIndex, 0, ByteString.emptyByteString()),
                List.copyOf(kept.values()),
                codec,
                Integer.MAX_VALUE);
        return new EventPage(firstIndex, lastIndex, timeMillis, page.events());
    }
}
