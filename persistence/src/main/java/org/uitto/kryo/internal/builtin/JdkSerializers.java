package org.uitto.kryo.internal.builtin;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.io.File;
import java.net.URI;
import java.util.AbstractMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serializers for JDK classes that an application may register, but whose fields are inaccessible and for which Kryo
 * has no serializer.
 */
public final class JdkSerializers {
    private static final Class<?> IMMUTABLE_ENTRY = Map.entry(1, 1).getClass();

    private JdkSerializers() {}

    /** Returns the serializer of {@code type}, or null if this class has none. */
    public static @Nullable Serializer<?> of(Class<?> type) {
        if (type == URI.class) {
            return text(URI::toString, URI::create);
        } else if (type == File.class) {
            return text(File::getPath, File::new);
        } else if (type == Pattern.class) {
            return new LeafValueSerializer<Pattern>(
                    (output, pattern) -> {
                        output.writeString(pattern.pattern());
                        output.writeVarInt(pattern.flags(), true);
                    },
                    input -> {
                        String pattern = read(input);
                        return Pattern.compile(pattern, input.readVarInt(true));
                    });
        } else if (type == IMMUTABLE_ENTRY) {
            return new EntrySerializer(Map::entry);
        } else if (type == AbstractMap.SimpleImmutableEntry.class) {
            return new EntrySerializer(AbstractMap.SimpleImmutableEntry::new);
        } else if (type == AbstractMap.SimpleEntry.class) {
            return new EntrySerializer(AbstractMap.SimpleEntry::new);
        }
        return null;
    }

    private static <T> LeafValueSerializer<T> text(Function<T, String> toText, Function<String, T> ofText) {
        return new LeafValueSerializer<>(
                (output, value) -> output.writeString(toText.apply(value)), input -> ofText.apply(read(input)));
    }

    private static String read(Input input) {
        String text = input.readString();
        if (text == null) {
            throw new KryoException("Cannot deserialize a JDK value from its string form: the string is null.");
        }
        return text;
    }

    /** Serializes a map entry: its key and its value, each with its class. */
    private static final class EntrySerializer extends ImmutableSerializer<Map.Entry<?, ?>> {
        private final BiFunction<Object, Object, Map.Entry<?, ?>> factory;

        EntrySerializer(BiFunction<Object, Object, Map.Entry<?, ?>> factory) {
            this.factory = factory;
        }

        @Override
        public void write(Kryo kryo, Output output, Map.Entry<?, ?> entry) {
            kryo.writeClassAndObject(output, entry.getKey());
            kryo.writeClassAndObject(output, entry.getValue());
        }

        @Override
        public Map.Entry<?, ?> read(Kryo kryo, Input input, Class<? extends Map.Entry<?, ?>> type) {
            Object key = kryo.readClassAndObject(input);
            return factory.apply(key, kryo.readClassAndObject(input));
        }
    }
}
