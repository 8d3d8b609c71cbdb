package org.uitto.backup.internal;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;

/** Immutable objects in a directory, or below a prefix of a bucket. Every method blocks. Error messages contain no credentials. Thread-safe. */
public interface ObjectStore extends Closeable {
    /** Returns the size of each object whose name sorts after {@code after}. */
    SortedMap<String, Long> list(String after) throws IOException;

    /** Stores {@code content} atomically and durably. Does nothing if the object exists. */
    void create(String name, Path content) throws IOException;

    /** Like {@link #create(String, Path)}, and runs {@code onProgress} whenever a part of a large object is stored. */
    default void create(String name, Path content, Runnable onProgress) throws IOException {
        create(name, content);
    }

    /**
     * Returns {@code length} bytes of an object, or fewer at its end.
     *
     * @throws java.nio.file.NoSuchFileException if there is no such object
     */
    byte[] read(String name, long offset, int length) throws IOException;

    /** Deletes an object, if it exists. */
    void delete(String name) throws IOException;

    /** Deletes the remains of the interrupted calls of {@link #create} that started before {@code time}. */
    void deleteIncomplete(Instant time) throws IOException;

    /** Returns the URL of the server that the requests go to; empty for a directory. */
    default Optional<String> endpoint() {
        return Optional.empty();
    }

    @Override
    default void close() {}

    /**
     * Opens {@code s3://bucket/prefix} or a directory, without accessing it.
     *
     * @throws IllegalArgumentException if the location or a setting is invalid, or the S3 module is missing
     */
    static ObjectStore open(String location, Config config) {
        String normalized = BackupSettings.normalize(location);
        if (!normalized.startsWith(BackupSettings.S3)) {
            return new DirectoryStore(Path.of(normalized), BackupSettings.reserveBytes(config));
        }
        try {
            return Class.forName("org.uitto.s3.internal.S3Store")
                    .asSubclass(ObjectStore.class)
                    .getConstructor(String.class, Config.class)
                    .newInstance(normalized, config.getConfig("uitto.backup.s3"));
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(
                    normalized + " cannot be opened: "
                            + Objects.requireNonNull(e.getCause()).getMessage(),
                    e);
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new IllegalArgumentException(normalized + " needs the dependency org.uitto:uitto-s3. Add it.", e);
        }
    }
}
