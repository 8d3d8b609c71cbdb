package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.function.Consumer;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/** Compares the versions of the classes in stored values with those of this node. Not thread-safe. */
public record ValueVersions(ValueCodec codec) {
    /** Returns the classes of which a stored reply holds another version, whether or not this node can read it. */
    public List<String> otherVersions(byte[] reply) {
        try {
            Input input = new Input(
                    reply.clone()); // Kryo changes a string's last byte while it reads, and other threads share the
            // array.
            return otherVersions(input, codec.schemasAfter(input, 1));
        } catch (CodecException _) {
            return List.of(); // It holds no value.
        }
    }

    /** Reads the next value, and returns the classes of which it holds another version, or what this node lacks to read it. */
    public List<String> otherVersions(Input input, ClassShapes writtenAs) throws CodecException {
        return otherVersions(input, writtenAs, _ -> {});
    }

    /** Also passes the value to {@code reader}, if this node can read it. */
    public List<String> otherVersions(Input input, ClassShapes writtenAs, Consumer<Object> reader)
            throws CodecException {
        int end = codec.positionAfter(input, 1);
        VersionDifferences differences = VersionDifferences.comparingValues();
        try {
            reader.accept(codec.read(input, writtenAs, differences));
        } catch (CodecException e) {
            e.unknown().ifPresent(omission -> differences.onOtherVersion(omission.text(), false));
        }
        input.setPosition(end);
        return differences.classNames();
    }

    /** Returns the schemas of this node's classes for all readable Kryo values in {@code input}. */
    public ClassShapes localSchemas(Input input) throws CodecException {
        Output buffer = new Output(256, -1);
        ClassShapes found = ClassShapes.NONE;
        while (!input.end()) {
            int start = input.position();
            int serializerId = input.readInt();
            boolean hasSchemas = serializerId == codec.kryoIdentifier() || serializerId == PartFrame.SERIALIZER_ID;
            input.setPosition(start);
            if (hasSchemas) {
                try {
                    buffer.reset();
                    codec.append(codec.read(input), buffer);
                } catch (CodecException e) {
                    codec.system()
                            .log()
                            .debug(
                                    "Skipping a stored value while collecting the schemas of its classes, because this node"
                                            + " cannot deserialize it",
                                    e);
                }
                found = found.and(codec.takeSchemas());
            } else {
                input.setPosition(codec.positionAfter(input, 1));
            }
        }
        return found;
    }
}
