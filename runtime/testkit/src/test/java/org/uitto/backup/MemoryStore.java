package org.uitto.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.ObjectStore;

/** A bucket in memory, which can be full or away. */
final class MemoryStore implements ObjectStore {
    private final NavigableMap<String, byte[]> objects = new TreeMap<>();
    private final NavigableMap<String, Long> sizes = new TreeMap<>();
    private long storedBytes;
    long quotaBytes = Long.MAX_VALUE;
    long uploadedBytes;
    boolean isAway;
    Runnable beforeUpload = () -> {};
    Runnable afterRead = () -> {};

    private void connect() throws IOException {
        if (isAway) {
            throw new IOException("Connection refused.");
        }
    }

    @Override
    public SortedMap<String, Long> list(String after) throws IOException {
        connect();
        return sizes.tailMap(after, false);
    }

    @Override
    public void create(String name, Path content) throws IOException {
        beforeUpload.run();
        connect();
        byte[] bytes = Files.readAllBytes(content);
        if (storedBytes + bytes.length > quotaBytes) {
            throw new IOException("Quota exceeded.");
        } else if (objects.putIfAbsent(name, bytes) == null) {
            sizes.put(name, (long) bytes.length);
            storedBytes += bytes.length;
            uploadedBytes += bytes.length;
        }
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        connect();
        byte[] bytes = bytesOf(name);
        afterRead.run();
        return Arrays.copyOfRange(bytes, (int) offset, (int) Math.min(bytes.length, offset + length));
    }

    @Override
    public void delete(String name) throws IOException {
        connect();
        objects.remove(name);
        storedBytes -= Objects.requireNonNullElse(sizes.remove(name), 0L);
    }

    @Override
    public void deleteIncomplete(Instant time) throws IOException {
        connect();
    }

    byte[] bytesOf(String name) throws NoSuchFileException {
        return Optional.ofNullable(objects.get(name)).orElseThrow(() -> new NoSuchFileException(name));
    }

    long storedBytes() {
        return storedBytes;
    }

    List<RestorePoint> points() {
        return RestorePoint.among(objects.keySet());
    }

    RestorePoint newest() {
        return RestorePoint.parse(objects.headMap(BackupSettings.OWNER).lastKey())
                .orElseThrow();
    }

    RestorePoint newestFull() {
        return RestorePoint.parse(objects.tailMap(RestorePoint.prefixOf(newest().fullSequence()))
                        .firstKey())
                .orElseThrow();
    }

    void corrupt(RestorePoint point) throws IOException {
        bytesOf(point.name())[(int) point.bytes() / 2] ^= 1;
    }

    long countObjectsWith(String text) {
        return objects.values().stream()
                .filter(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains(text))
                .count();
    }
}
