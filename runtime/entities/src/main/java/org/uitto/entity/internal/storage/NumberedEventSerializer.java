package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.uitto.entity.records.RecordBehavior.Changed;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.ValueCapture;
import org.uitto.replicated.internal.codec.NumberedEvent;

/**
 * Serializes a {@link NumberedEvent}. Layout: twice the sequence number, plus 1 if there is other metadata (varint); if so, the number of
 * tags (varint), the tags, the manifest and the persistence id (strings); then the event with its class.
 */
public final class NumberedEventSerializer extends ImmutableSerializer<NumberedEvent> {
    /** The objects around the value in the event of a record: a {@link Changed} and its {@code Optional}. */
    public static final int VALUE_DEPTH = 2;

    private final KryoLimits limits;

    public NumberedEventSerializer(KryoLimits limits) {
        this.limits = limits;
    }

    @Override
    public void write(Kryo kryo, Output output, NumberedEvent numbered) {
        writeMetadata(output, numbered, limits);
        RestingValue bytes = numbered.bytes();
        if (bytes == null) {
            RestingValue value = numbered.value();
            RestingValue.write(kryo, output, value == null ? numbered.event() : new Changed<>(Optional.of(value)));
        } else {
            bytes.write(kryo, output);
        }
    }

    @Override
    public NumberedEvent read(Kryo kryo, Input input, Class<? extends NumberedEvent> type) {
        kryo.setMaxDepth(limits.maxDepth() + kryo.getDepth()); // As when it was written.
        try {
            ValueCapture.begin(kryo, Changed.class, VALUE_DEPTH);
            NumberedEvent event = read(input, () -> kryo.readClassAndObject(input));
            RestingValue value = ValueCapture.end(kryo, input);
            return value == null ? event : event.withValue(value);
        } finally {
            kryo.setMaxDepth(limits.maxDepth());
        }
    }

    static void writeMetadata(Output output, NumberedEvent numbered, KryoLimits limits) {
        boolean hasMore = !numbered.tags().isEmpty()
                || !numbered.manifest().isEmpty()
                || !numbered.persistenceId().isEmpty();
        output.writeVarLong(2 * numbered.sequenceNr() + (hasMore ? 1 : 0), true);
        if (hasMore) {
            limits.writeCount(output, numbered.tags().size());
            numbered.tags().forEach(output::writeString);
            output.writeString(numbered.manifest());
            output.writeString(numbered.persistenceId());
        }
    }

    /** Reads the metadata, and then the event with {@code event}. */
    public static NumberedEvent read(Input input, Supplier<Object> event) {
        long header = input.readVarLong(true);
        if (header % 2 == 0) {
            return NumberedEvent.of(header >>> 1, event.get());
        }
        List<String> tags = new ArrayList<>();
        for (int left = input.readVarInt(true); left > 0; left--) {
            tags.add(readString(input));
        }
        return new NumberedEvent(header >>> 1, List.copyOf(tags), readString(input), readString(input), event.get());
    }

    private static String readString(Input input) {
        String text = input.readString();
        if (text == null) {
            throw new KryoException("The metadata of an entity event is corrupt.");
        }
        return text;
    }
}
