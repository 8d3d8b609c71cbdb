package org.uitto.kryo.internal.jackson;

import com.typesafe.config.Config;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.Reflection;

/** The {@code ObjectMapper} of one of Pekko's Jackson serializers. Uses reflection, because Jackson is no dependency. Thread-safe. */
public record JacksonMapper(Serializer serializer, Object mapper) {
    static final String SETTINGS = "pekko.serialization.jackson";

    private static final String PACKAGE = "org.apache.pekko.serialization.jackson.";
    private static final String SERIALIZER = PACKAGE + "JacksonSerializer";
    private static final Set<String> SERIALIZERS =
            Set.of(PACKAGE + "JacksonJsonSerializer", PACKAGE + "JacksonCborSerializer");

    private static final short GZIP_MAGIC = 0x1F8B;
    private static final int LZ4_MAGIC = 0x87D96DF6;

    /** Returns whether {@code serializer} is one of Pekko's two. Another subclass of their base class may write anything. */
    public static boolean isUsedBy(Serializer serializer) {
        return SERIALIZERS.contains(serializer.getClass().getName());
    }

    /** Returns a manifest without the version of its migration. */
    static String classNameIn(String manifest) {
        int end = manifest.lastIndexOf('#');
        return end < 0 ? manifest : manifest.substring(0, end);
    }

    /** Returns the length that the bytes of a serializer had before it compressed them; 0 if it has not. */
    public static int lengthBeforeCompression(ByteBuffer bytes) {
        if (bytes.limit() < Long.BYTES) {
            return 0;
        } else if (bytes.getShort(0) == GZIP_MAGIC) {
            return Integer.reverseBytes(bytes.getInt(bytes.limit() - Integer.BYTES)); // RFC 1952, section 2.3.
        }
        return bytes.getInt(0) == LZ4_MAGIC ? bytes.getInt(Integer.BYTES) : 0;
    }

    /** Returns the mapper of {@code serializer}; empty if that is not Jackson's. */
    public static Optional<JacksonMapper> of(Serializer serializer) {
        return isUsedBy(serializer)
                ? Optional.of(new JacksonMapper(serializer, Reflection.get(serializer, SERIALIZER, "objectMapper")))
                : Optional.empty();
    }

    /** Returns the settings of this serializer, including those that all of them share. */
    public Config settings(ExtendedActorSystem system) {
        Config shared = system.settings().config().getConfig(SETTINGS);
        String name = (String) Reflection.get(serializer, SERIALIZER, "bindingName");
        return shared.hasPath(name) ? shared.getConfig(name).withFallback(shared) : shared;
    }

    /** Returns a function from {@code byte[]} to {@code Object} that reads what the serializer writes for the present version of a class. */
    MethodHandle readerFor(Class<?> type) {
        Method constructType = method("constructType", Type.class);
        try {
            MethodHandles.Lookup lookup = MethodHandles.publicLookup();
            // An ObjectReader would miss later changes of the mapper.
            MethodHandle read = lookup.unreflect(method("readValue", byte[].class, constructType.getReturnType()))
                    .bindTo(mapper);
            return MethodHandles.filterReturnValue(
                    lookup.unreflect(decompress()).bindTo(serializer),
                    MethodHandles.insertArguments(read, 1, Reflection.call(constructType, mapper, type)));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("This version of Pekko's Jackson serializer is not supported", e);
        }
    }

    /** Returns what the serializer has written as maps, lists, {@code JsonNode}s of single values, and null. */
    @Nullable
    Object readTree(byte[] bytes) {
        return readTree(bytes, UnaryOperator.identity());
    }

    /** @param transform changes the outermost {@code JsonNode} first */
    @Nullable
    Object readTree(byte[] bytes, UnaryOperator<Object> transform) {
        return toPlain(transform.apply(Reflection.call(
                method("readTree", byte[].class), mapper, Reflection.call(decompress(), serializer, (Object) bytes))));
    }

    /** Returns a {@code JsonNode} in the form of {@link #readTree}. */
    @Nullable
    Object toPlain(Object json) {
        Class<?> node = method("readTree", byte[].class).getReturnType();
        return new NodeMethods(
                        Reflection.method(node, "getNodeType"),
                        Reflection.method(node, "fieldNames"),
                        Reflection.method(node, "get", String.class))
                .toPlain(json);
    }

    private record NodeMethods(Method getNodeType, Method fieldNames, Method get) {
        @Nullable
        Object toPlain(Object node) {
            return switch (Reflection.call(getNodeType, node).toString()) {
                case "OBJECT" -> {
                    Map<Object, @Nullable Object> properties = new LinkedHashMap<>();
                    ((Iterator<?>) Reflection.call(fieldNames, node))
                            .forEachRemaining(name -> properties.put(name, toPlain(Reflection.call(get, node, name))));
                    yield properties;
                }
                case "ARRAY" -> {
                    List<@Nullable Object> elements = new ArrayList<>();
                    ((Iterable<?>) node).forEach(element -> elements.add(toPlain(element)));
                    yield elements;
                }
                case "NULL" -> null;
                default -> node;
            };
        }
    }

    private Method decompress() {
        return Reflection.method(serializer.getClass().getSuperclass(), "decompress", byte[].class);
    }

    Method method(String name, Class<?>... parameters) {
        return Reflection.method(mapper.getClass(), name, parameters);
    }
}
