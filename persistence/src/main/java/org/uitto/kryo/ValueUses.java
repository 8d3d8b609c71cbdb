package org.uitto.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.serialization.Serializer;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.release.Uses;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.ConstantNames;
import org.uitto.kryo.internal.schema.Incompatibility;
import org.uitto.kryo.internal.schema.RegisteredType;

/**
 * Finds the uses of a value by walking its bytes as a reader without its classes would, and compares them by the rules of the reader.
 *
 * <p>Layout of a description: the class id (varint), the part (string), and the class's schema if it has one.
 */
record ValueUses(KryoCodec codec) implements Uses {

    @Override
    public void collect(Object value, Set<Use> found) {
        Serializer delegate = codec.bindings().delegateFor(value);
        if (delegate != null) {
            found.add(new Use(DelegatingSerializer.ID, codec.bindings().describeClass(delegate, value)));
            return;
        }
        KryoContext context = codec.borrow();
        try {
            RestingValue serialized = RestingValue.of(context.kryo, value, context.output);
            context.input.setBuffer(context.output.getBuffer(), 0, serialized.lengthBytes());
            context.kryo.readContext().begin(serialized.shapes(), null);
            new UnknownValueSkipper(codec.limits(), context.kryo.readContext(), (id, part) -> {
                        if (id >= RegisteredType.FIRST_USER_ID) {
                            found.add(new Use(id, part));
                        }
                    })
                    .skipObject(context.kryo, context.input);
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e); // Writing it fails in the same way, and reports that.
        } finally {
            codec.release(context);
        }
    }

    @Override
    public byte[] describe(Use use) {
        Output output = new Output(256, -1);
        output.writeVarInt(use.classId(), true);
        output.writeString(use.part());
        Optional.ofNullable(codec.schemas().local(use.classId())).ifPresent(schema -> schema.write(output));
        return output.toBytes();
    }

    @Override
    public Optional<String> obstacleTo(byte[] described) {
        Input input = new Input(described);
        int id = input.readVarInt(true);
        String part = Objects.requireNonNull(input.readString());
        if (id == DelegatingSerializer.ID) {
            return codec.bindings().obstacleToClass(part);
        } else if (input.end()) {
            return codec.knows(id)
                    ? Optional.empty()
                    : Optional.of(KryoFailures.describeUnknown(id, null, codec.registrations()));
        }
        ClassSchema written = ClassSchema.read(input);
        return codec.incompatibilities(List.of(written)).stream()
                .filter(found -> refuses(found, part))
                .map(Incompatibility::text)
                .findFirst()
                .or(() -> written.form() == ClassSchema.Form.CONSTANT && !part.isEmpty()
                        ? unknownConstant(written, part)
                        : Optional.empty());
    }

    /** Whether a number fits a narrower field depends on the value, so that is left to the reader. */
    private static boolean refuses(Incompatibility found, String part) {
        return switch (found.kind()) {
            case UNREADABLE, UNKNOWN_CLASS, DROPPED_FIELD -> true;
            case UNKNOWN_FIELD -> found.part().equals(part);
            case SOME_VALUES -> false;
        };
    }

    private Optional<String> unknownConstant(ClassSchema written, String name) {
        Class<?> type = Objects.requireNonNull(codec.schemas().classOf(written.id()));
        ConstantNames writer = ConstantNames.in(written);
        return EnumByNameSerializer.namesOf(type).resolve(name, writer).isPresent()
                ? Optional.empty()
                : Optional.of(EnumByNameSerializer.describeUnknown(type, name, writer));
    }
}
