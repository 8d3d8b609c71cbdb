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
 * The layouts of values of the JDK that an application may register, whose fields are not accessible and which have no layout of
 * Kryo's.
 */
public final class JdkLayouts {
    private static final Class<?> IMMUTABLE_ENTRY = Map.entry(1, 1).getClass();

    private JdkLayouts() {}

    /** The layout of objects of {@code type}, or null if there is none here. */
    public static @Nullable Serializer<?> of(Class<?> type) {
        if (type == URI.class) {
            return text(URI::toString, URI::create);
        } else if (type == File.class) {
            return text(File::getPath, File::new);
        } else if (type == Pattern.class) {
            return new InlineLayout<Pattern>(
                    (output, pattern) -> {
                        output.writeString(pattern.pattern());
                        output.writeVarInt(pattern.flags(), true);
                    },
                    input -> {
                        String pattern = read(input);
                        return Pattern.compile(pattern, input.readVarInt(true));
                    });
        } else if (type == IMMUTABLE_ENTRY) {
            return new EntryLayout(Map::entry);
        } else if (type == AbstractMap.SimpleImmutableEntry.class) {
            return new EntryLayout(AbstractMap.SimpleImmutableEntry::new);
        } else if (type == AbstractMap.SimpleEntry.class) {
            return new EntryLayout(AbstractMap.SimpleEntry::new);
        }
        return null;
    }

    private static <T> InlineLayout<T> text(Function<T, String> toText, Function<String, T> ofText) {
        return new InlineLayout<>(
                (output, value) -> output.writeString(toText.apply(value)), input -> ofText.apply(read(input)));
    }

    private static String read(Input input) {
        String text = input.readString();
        if (text == null) {
            throw new KryoException("A value has no text.");
        }
        return text;
    }

    /** An entry of a map: its key and its value, both with their class. */
    private static final class EntryLayout extends ImmutableSerializer<Map.Entry<?, ?>> {
        private final BiFunction<Object, Object, Map.Entry<?, ?>> maker;

        EntryLayout(BiFunction<Object, Object, Map.Entry<?, ?>> maker) {
            this.maker = maker;
        }

        @Override
        public void write(Kryo kryo, Output output, Map.Entry<?, ?> entry) {
            kryo.writeClassAndObject(output, entry.getKey());
            kryo.writeClassAndObject(output, entry.getValue());
        }

        @Override
        public Map.Entry<?, ?> read(Kryo kryo, Input input, Class<? extends Map.Entry<?, ?>> type) {
            Object key = kryo.readClassAndObject(input);
            return maker.apply(key, kryo.readClassAndObject(input));
        }
    }
}
