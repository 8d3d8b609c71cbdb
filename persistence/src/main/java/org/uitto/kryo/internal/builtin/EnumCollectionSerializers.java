package org.uitto.kryo.internal.builtin;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.EnumMap;
import java.util.EnumSet;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.io.CollectionSizeCodec;

/**
 * The serializers of EnumSet and EnumMap: the id of the enum class, then the elements or entries as in other
 * collections.
 */
@SuppressWarnings({"rawtypes", "unchecked"})
public final class EnumCollectionSerializers {
    private EnumCollectionSerializers() {}

    /** Serializes an EnumSet. */
    public static final class OfSet extends Serializer<EnumSet> {
        private final CollectionElementCodec elements;

        public OfSet(CollectionSizeCodec limits) {
            this.elements = new CollectionElementCodec(limits);
        }

        @Override
        public void write(Kryo kryo, Output output, EnumSet set) {
            EnumSet<?> constants = set.isEmpty() ? EnumSet.complementOf(set) : set;
            if (constants.isEmpty()) {
                throw new KryoException("An EnumSet of an enum without constants cannot be written.");
            }
            kryo.writeClass(output, constants.iterator().next().getDeclaringClass());
            elements.write(kryo, output, set.size(), set);
        }

        @Override
        public EnumSet read(Kryo kryo, Input input, Class<? extends EnumSet> type) {
            EnumSet set = EnumSet.noneOf((Class) readEnumClass(kryo, input));
            set.addAll(elements.read(kryo, input));
            return set;
        }
    }

    /** Serializes an EnumMap. */
    public static final class OfMap extends Serializer<EnumMap> {
        private final CollectionSizeCodec limits;

        public OfMap(CollectionSizeCodec limits) {
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, EnumMap map) {
            Class<?> keyType = map.isEmpty()
                    ? KeyTypeFinder.keyTypeOf(map)
                    : ((Enum<?>) map.keySet().iterator().next()).getDeclaringClass();
            kryo.writeClass(output, keyType);
            MapSerializer.writeEntries(kryo, output, map.entrySet(), limits);
        }

        @Override
        public EnumMap read(Kryo kryo, Input input, Class<? extends EnumMap> type) {
            EnumMap map = new EnumMap((Class) readEnumClass(kryo, input));
            MapSerializer.readEntries(kryo, input, map, limits);
            return map;
        }
    }

    private static Class<?> readEnumClass(Kryo kryo, Input input) {
        Registration registration = kryo.readClass(input);
        if (registration == null || !registration.getType().isEnum()) {
            throw new KryoException("The element class of an EnumSet or EnumMap is not an enum: " + registration);
        }
        return registration.getType();
    }

    /**
     * Finds the key type of an empty EnumMap, which has no accessor, by observing its Java serialization and discarding
     * the bytes.
     */
    private static final class KeyTypeFinder extends ObjectOutputStream {
        private @Nullable Class<?> keyType;

        private KeyTypeFinder() throws IOException {
            super(OutputStream.nullOutputStream());
        }

        static Class<?> keyTypeOf(EnumMap emptyMap) {
            try (KeyTypeFinder finder = new KeyTypeFinder()) {
                finder.writeObject(emptyMap);
                if (finder.keyType != null) {
                    return finder.keyType;
                }
            } catch (IOException e) {
                throw new KryoException("The key type of an empty EnumMap could not be found.", e);
            }
            throw new KryoException("The key type of an empty EnumMap could not be found.");
        }

        @Override
        protected void annotateClass(Class<?> type) {
            if (type.isEnum()) {
                keyType = type;
            }
        }
    }
}
