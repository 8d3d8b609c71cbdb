package org.uitto.replicated.internal.events;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.PartFrame;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/**
 * The serialized events of one command on a page, with their entities. Only those of a transaction have several. Where some of these are left out, {@linkplain PartFrame#writeBlanks blanks}
 * keep the offsets of the others.
 */
final class CommandEvents {
    /** Stands for the events that belong to no entity. */
    static final String NO_ENTITY = "";

    /**
     * One event, some blanks, or the mark of a gap.
     *
     * @param part null unless the log is shared
     * @param count the number of events that it stands for
     */
    private record Item(String entity, @Nullable String part, int count, boolean isBlank, int start, int end) {}

    private final byte[] buffer;
    private final List<Item> items = new ArrayList<>(2);

    /** Reads the events from the position of {@code input} up to {@code end}. */
    CommandEvents(Input input, int end, ClassShapes schemas, ErasedEventFilter.EntityReader entities, ValueCodec codec)
            throws CodecException {
        this.buffer = input.getBuffer();
        while (input.position() < end) {
            int start = input.position();
            PartFrame frame = end - start >= Integer.BYTES && PartFrame.isNext(input) ? PartFrame.enter(input) : null;
            int blankCount = frame == null ? 0 : frame.blankCount(input);
            input.setPosition(start);
            String entity = blankCount > 0
                    ? NO_ENTITY
                    : entities.entityOf(input, schemas, codec).orElse(NO_ENTITY);
            if (frame == null && !entity.isEmpty()) { // Without a shared log, the whole command is that entity's.
                items.add(new Item(entity, null, 1, false, start, end));
                return;
            }
            input.setPosition(frame == null ? input.position() : frame.end());
            items.add(new Item(
                    entity,
                    frame == null ? null : frame.part(),
                    Math.max(1, blankCount),
                    blankCount > 0,
                    start,
                    input.position()));
        }
    }

    /** Returns the events without those of the selected entities: null if there are none, and no bytes if nothing else is left. */
    byte @Nullable [] without(Predicate<String> isRemoved) {
        Predicate<Item> isSelected = item -> !item.entity.isEmpty() && isRemoved.test(item.entity);
        if (items.stream().noneMatch(isSelected)) {
            return null;
        } else if (items.stream().allMatch(item -> item.part == null || item.isBlank || isSelected.test(item))) {
            return new byte[0];
        }
        Output output = new Output(256, -1);
        for (Item item : items) {
            if (isSelected.test(item)) {
                PartFrame.writeBlanks(output, Objects.requireNonNull(item.part), 1);
            } else {
                copy(item, output);
            }
        }
        return output.toBytes();
    }

    /** Returns what the reader of each entity needs. All readers need the events of {@link #NO_ENTITY}, which follow their own. */
    Map<String, byte[]> byEntity() {
        Item last = items.getLast();
        if (last.part == null) {
            return Map.of(last.entity, Arrays.copyOfRange(buffer, items.getFirst().start, last.end));
        }
        Map<String, Selection> selections = new LinkedHashMap<>();
        Map<@Nullable String, Integer> counts = new HashMap<>();
        Output ofNoEntity = new Output(16, -1);
        for (Item item : items) {
            int position = counts.merge(item.part, item.count, Integer::sum) - item.count;
            if (!item.entity.isEmpty()) {
                selections
                        .computeIfAbsent(item.entity, _ -> new Selection(Objects.requireNonNull(item.part)))
                        .add(item, position);
            } else if (!item.isBlank) {
                copy(item, ofNoEntity);
            }
        }
        Map<String, byte[]> all = new LinkedHashMap<>();
        selections.forEach((entity, own) -> all.put(entity, own.build(Objects.requireNonNull(counts.get(own.part)))));
        if (ofNoEntity.position() > 0) {
            all.put(NO_ENTITY, ofNoEntity.toBytes());
        }
        return Collections.unmodifiableMap(all);
    }

    private void copy(Item item, Output output) {
        output.writeBytes(buffer, item.start, item.end - item.start);
    }

    /** The events of one entity, between blanks for the other events of its part. */
    private final class Selection {
        private final String part;
        private final Output output = new Output(64, -1);
        private int count;

        Selection(String part) {
            this.part = part;
        }

        void add(Item item, int position) {
            fillUpTo(position);
            copy(item, output);
            count++;
        }

        private void fillUpTo(int position) {
            if (position > count) {
                PartFrame.writeBlanks(output, part, position - count);
                count = position;
            }
        }

        byte[] build(int countOfPart) {
            fillUpTo(countOfPart);
            return output.toBytes();
        }
    }
}
