package org.uitto.kryo.internal.builtin;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.uitto.kryo.internal.io.CollectionSizeCodec;

/**
 * Serializes a sequence of objects: the count, then each object with its class. Shared by arrays, collections and maps.
 */
record CollectionElementCodec(CollectionSizeCodec limits) {
    /**
     * The maximum initial capacity, so that the false counts of nested collections cannot add up to a large allocation.
     */
    private static final int MAX_INITIAL_CAPACITY = 64;

    void write(Kryo kryo, Output output, int count, Iterable<?> elements) {
        limits.writeCount(output, count);
        int written = 0;
        for (Object element : elements) {
            writeElement(kryo, output, element, written);
            written++;
        }
        if (written != count) {
            throw new KryoException("A collection changed its size from " + count + " to " + written
                    + " elements while it was being serialized. Messages must not change once they are sent.");
        }
    }

    List<Object> read(Kryo kryo, Input input) {
        int count = limits.readCount(input, 1);
        List<Object> elements = new ArrayList<>(Math.min(count, MAX_INITIAL_CAPACITY));
        for (int i = 0; i < count; i++) {
            elements.add(readElement(kryo, input, i));
        }
        return elements;
    }

    static void writeElement(Kryo kryo, Output output, Object element, int index) {
        try {
            kryo.writeClassAndObject(output, element);
        } catch (KryoException e) {
            e.addTrace("element " + index);
            throw e;
        }
    }

    static Object readElement(Kryo kryo, Input input, int index) {
        try {
            return kryo.readClassAndObject(input);
        } catch (KryoException e) {
            e.addTrace("element " + index);
            throw e;
        }
    }
}
