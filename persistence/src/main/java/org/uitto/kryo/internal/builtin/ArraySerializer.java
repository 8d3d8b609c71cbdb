package org.uitto.kryo.internal.builtin;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.lang.reflect.Array;
import java.util.Arrays;
import java.util.List;
import org.uitto.kryo.internal.io.CollectionSizeCodec;

/** Serializes an array of objects as an {@link CollectionElementCodec}. */
public final class ArraySerializer extends Serializer<Object[]> {
    private final Class<?> componentType;
    private final CollectionElementCodec elements;

    public ArraySerializer(Class<?> arrayType, CollectionSizeCodec limits) {
        this.componentType = arrayType.getComponentType();
        this.elements = new CollectionElementCodec(limits);
    }

    @Override
    public void write(Kryo kryo, Output output, Object[] array) {
        elements.write(kryo, output, array.length, Arrays.asList(array));
    }

    @Override
    public Object[] read(Kryo kryo, Input input, Class<? extends Object[]> type) {
        List<Object> read = elements.read(kryo, input);
        return read.toArray((Object[]) Array.newInstance(componentType, read.size()));
    }
}
