package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.function.ThrowingSupplier;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.VersionDifferences;

/** Compiles releases of the Jackson class {@code Account}, and reads the data of one with the next. */
abstract class JacksonReleasesFixture {
    private final Map<String, Class<?>> compiled = new HashMap<>();
    final List<org.apache.pekko.actor.ActorSystem> systems = new ArrayList<>();

    @TempDir
    Path folder = Path.of("");

    @AfterEach
    void terminateSystems() {
        systems.forEach(system -> system.terminate());
    }

    String read(StoredValue value, KryoCodec codec) throws KryoSerializationException {
        return value.value(codec, new VersionDifferences()).toString();
    }

    static void assertRefused(StoredValue value, KryoCodec codec, String reason) {
        String error = ""
                + assertThrows(
                        KryoSerializationException.class, () -> value.value(codec, VersionDifferences.ofUnconverted()));
        assertTrue(error.contains(reason), error);
    }

    StoredValue store(KryoCodec codec, String source, String json) throws KryoSerializationException {
        return StoredValue.of(codec.rest(parse(json, compile(source))));
    }

    KryoCodec release(String source, KryoCodec... earlier) {
        var system = org.apache.pekko.actor.ActorSystem.create(
                "release",
                ConfigFactory.parseString(
                        migrationOf(compile(source)) + "pekko.actor.serialization-bindings.Account = jackson-json"),
                compile(source).getClassLoader());
        systems.add(system);
        Stream.of(earlier)
                .forEach(each ->
                        KryoCodec.get(system).versions().restore(each.versions().toBytes()));
        return KryoCodec.get(system);
    }

    static String migrationOf(Class<?> type) {
        return type.getResource("Account$Migration.class") == null
                ? ""
                : "pekko.serialization.jackson.migrations.Account = \"Account$Migration\"\n";
    }

    Class<?> compile(String source) {
        return compiled.computeIfAbsent(source, _ -> {
            try {
                Path classes = Files.createTempDirectory(folder, "release");
                Path file = Files.writeString(
                        classes.resolve("Account.java"),
                        "import java.util.*; import com.fasterxml.jackson.annotation.*; import org.uitto.kryo.*; "
                                + "import com.fasterxml.jackson.databind.*; import com.fasterxml.jackson.databind.node.*; "
                                + source);
                assertEquals(
                        0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", file.toString()));
                return new URLClassLoader(
                                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())
                        .loadClass("Account");
            } catch (IOException | ClassNotFoundException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    static Object parse(String json, Class<?> type) {
        try {
            return new ObjectMapper()
                    .disable(com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .readValue(json.replace('\'', '"'), type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static <T> T withClass(Class<?> type, ThrowingSupplier<T> action) {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(type.getClassLoader());
        try {
            return assertDoesNotThrow(action);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
