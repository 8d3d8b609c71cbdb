package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.Map;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.release.UnknownTypeException;
import org.uitto.kryo.internal.schema.ConstantNames;

/** Serializes the cases without parameters of a Scala 3 enum by name, and an {@code Enumeration} object as an empty name. */
final class ScalaConstantSerializer extends ImmutableSerializer<Object> {
    private final Class<?> type;
    private final int id;
    private final Map<String, Object> byName;

    /** @param id the id of the class */
    ScalaConstantSerializer(Class<?> type, int id) {
        this.type = type;
        this.id = id;
        this.byName = ScalaClasses.constantsOf(type);
    }

    @Override
    public void write(Kryo kryo, Output output, Object constant) {
        output.writeString(ScalaClasses.nameOf(constant));
    }

    @Override
    public Object read(Kryo kryo, Input input, Class<?> same) {
        String name = input.readString();
        Object constant = byName.get(name);
        if (constant == null) {
            throw new UnknownTypeException(
                    Omission.ofPart(id, type, String.valueOf(name)),
                    EnumByNameSerializer.describeUnknown(type, String.valueOf(name), new ConstantNames(Map.of())));
        }
        return constant;
    }
}
