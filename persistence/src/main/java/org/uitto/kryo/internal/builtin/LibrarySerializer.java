package org.uitto.kryo.internal.builtin;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.uitto.kryo.internal.CollectionContents;
import org.uitto.kryo.internal.ThirdPartyCollectionType;
import org.uitto.kryo.internal.io.CollectionSizeCodec;

/**
 * Serializes every {@link ThirdPartyCollectionType} under one built-in id: its tag, whether it is a map, its comparator with its class (null
 * for none), and then its items as {@link CollectionSerializer} or {@link MapSerializer} writes them.
 */
public final class LibrarySerializer extends Serializer<Object> {
    public static final int ID = 84;

    private static final Map<Integer, ThirdPartyCollectionType> BY_TAG = ThirdPartyCollectionType.all().stream()
            .collect(Collectors.toUnmodifiableMap(ThirdPartyCollectionType::tag, type -> type));

    private final CollectionElementCodec elements;

    public LibrarySerializer(CollectionSizeCodec limits) {
        this.elements = new CollectionElementCodec(limits);
    }

    @Override
    public void write(Kryo kryo, Output output, Object original) {
        Object value = ThirdPartyCollectionType.asRead(original);
        ThirdPartyCollectionType type = Objects.requireNonNull(ThirdPartyCollectionType.of(value.getClass()));
        CollectionContents contents = type.contents(value);
        output.writeVarInt(type.tag(), true);
        output.writeBoolean(contents.isMap());
        kryo.writeClassAndObject(output, contents.comparator());
        List<Object> items = contents.toList();
        if (!contents.isOrdered() && items.size() > 1) {
            elements.limits().writeCount(output, items.size());
            if (contents.isMap()) {
                CanonicalOrder.writeEntries(kryo, output, items);
            } else {
                CanonicalOrder.writeElements(kryo, output, items);
            }
        } else if (contents.isMap()) {
            MapSerializer.writeEntries(kryo, output, items, elements.limits());
        } else {
            elements.write(kryo, output, items.size(), items);
        }
    }

    @Override
    public Object read(Kryo kryo, Input input, Class<?> registered) {
        int tag = input.readVarInt(true);
        ThirdPartyCollectionType type = BY_TAG.get(tag);
        if (type == null || type.form().isMap() != input.readBoolean()) {
            throw new KryoException("Unknown type of library collection " + tag
                    + ": the data is corrupt or was written by a newer version of Uitto.");
        }
        Object comparator = kryo.readClassAndObject(input);
        List<Object> items = type.form().isMap() ? readEntries(kryo, input) : elements.read(kryo, input);
        return type.factory().create(new ThirdPartyCollectionType.Parts(kryo.getClassLoader(), comparator, items));
    }

    private List<Object> readEntries(Kryo kryo, Input input) {
        Map<Object, Object> map = new LinkedHashMap<>();
        MapSerializer.readEntries(kryo, input, map, elements.limits());
        return new ArrayList<>(map.entrySet());
    }
}
