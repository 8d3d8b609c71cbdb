package org.uitto.kryo.internal.jackson;

import java.lang.invoke.MethodHandle;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import scala.util.Failure;

/**
 * Caches what Pekko's Jackson serializers determine again for each value: the manifest of a class, and the class of a manifest. Other
 * serializers are always called. Thread-safe.
 */
public final class JacksonCache {
    private record Manifest(Serializer serializer, String text) {}

    private final Map<Class<?>, Manifest> manifests = new ConcurrentHashMap<>();

    /** By serializer id and manifest. */
    private final Map<Integer, Map<String, MethodHandle>> readers = new ConcurrentHashMap<>();

    /** Returns the manifest with which {@code serializer} writes {@code value}. */
    public String manifestOf(Serializer serializer, Object value) {
        Manifest known = manifests.get(value.getClass());
        if (known != null && known.serializer.equals(serializer)) {
            return known.text;
        }
        String manifest = Serializers.manifestFor(serializer, value);
        if (JacksonMapper.isUsedBy(serializer)) {
            manifests.put(value.getClass(), new Manifest(serializer, manifest));
        }
        return manifest;
    }

    /** Deserializes a value. Once Pekko has allowed a manifest, and it names the present version of its class, only the mapper is called. */
    public @Nullable Object read(Serialization serialization, int serializerId, String manifest, byte[] bytes) {
        MethodHandle reader = readers.getOrDefault(serializerId, Map.of()).get(manifest);
        if (reader != null) {
            return Serialization$.MODULE$.withTransportInformation(serialization.system(), () -> read(reader, bytes));
        }
        Object value = serialization.deserialize(bytes, serializerId, manifest).get();
        String className = JacksonMapper.classNameIn(manifest);
        // Pekko does not pass the singletons of Scala to Jackson.
        if (value != null && className.equals(value.getClass().getName()) && !className.endsWith("$")) {
            JacksonMapper.of(serialization.serializerByIdentity().apply(serializerId))
                    .filter(mapper -> manifest.equals(manifestOf(mapper.serializer(), value)))
                    .ifPresent(mapper -> readers.computeIfAbsent(serializerId, _ -> new ConcurrentHashMap<>())
                            .put(manifest, mapper.readerFor(value.getClass())));
        }
        return value;
    }

    private static @Nullable Object read(MethodHandle reader, byte[] bytes) {
        try {
            return (Object) reader.invokeExact(bytes);
        } catch (Throwable e) {
            return new Failure<>(ApplicationExceptionPolicy.contain(e)).get(); // Throws even a checked exception.
        }
    }
}
