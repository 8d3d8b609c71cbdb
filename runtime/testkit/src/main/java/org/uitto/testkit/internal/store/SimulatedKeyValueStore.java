package org.uitto.testkit.internal.store;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.uitto.store.internal.KeyValueStore;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreFile;
import org.uitto.store.internal.StoreView;

/** A store in memory. Like a log-structured one, it keeps old values in its files until they are purged. */
final class SimulatedKeyValueStore implements KeyValueStore {
    private static final String OLD_VALUES = "old";

    private final SimulatedStoreProvider provider;

    /** Replaced by each change, because views share it. */
    private NavigableMap<byte[], byte[]> values = new TreeMap<>(Arrays::compareUnsigned);

    private final NavigableMap<byte[], byte[]> oldValues = new TreeMap<>(Arrays::compareUnsigned);
    private Predicate<byte[]> isClipped = _ -> false;
    private boolean isClosed;
    private BooleanSupplier isCorrupt = () -> false;

    SimulatedKeyValueStore(SimulatedStoreProvider provider) {
        this.provider = provider;
    }

    void load(String folder, StoreFile file) {
        byte[] bytes = provider.files().read(folder, file.name(), 0, (int) file.sizeBytes());
        if (checksumOf(bytes) != file.crc32c()) {
            throw new StoreException(
                    StoreException.Kind.CORRUPT, folder + "/" + file.name() + " has a wrong checksum", null);
        }
        Input input = new Input(bytes);
        while (!input.end()) {
            (file.name().startsWith(OLD_VALUES) ? oldValues : values)
                    .put(input.readBytes(input.readInt()), input.readBytes(input.readInt()));
        }
    }

    private static int checksumOf(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return (int) checksum.getValue();
    }

    /** Makes reads fail while {@code condition} holds. */
    void corruptWhile(BooleanSupplier condition) {
        isCorrupt = condition;
    }

    private void requireOpen() {
        if (isClosed) {
            throw new StoreException(StoreException.Kind.CLOSED, "The store is closed", null);
        }
    }

    @Override
    public StoreView view() {
        return new View(values);
    }

    @Override
    public void write(Consumer<KeyValueStore.Batch> changes) {
        requireOpen();
        provider.requireWritable();
        values = new TreeMap<>(values);
        changes.accept(new KeyValueStore.Batch() {
            @Override
            public void put(byte[] key, byte[] value) {
                delete(key);
                values.put(key, value);
            }

            @Override
            public void delete(byte[] key) {
                Optional.ofNullable(values.remove(key)).ifPresent(old -> oldValues.putIfAbsent(key, old));
            }
        });
    }

    /** Writes a file for each first byte of a key, so that checkpoints have some files in common. */
    @Override
    public List<StoreFile> checkpoint(String folder) {
        requireOpen();
        provider.requireWritable();
        Map<String, Output> contents = new TreeMap<>(Map.of(OLD_VALUES, new Output(256, -1)));
        oldValues.forEach((key, value) -> add(contents, OLD_VALUES, key, value));
        values.forEach((key, value) -> add(contents, "keys" + key[0], key, value));
        provider.files().delete(folder);
        List<StoreFile> files = new ArrayList<>();
        contents.forEach((name, content) -> {
            byte[] bytes = content.toBytes();
            provider.files().append(folder, name, bytes);
            files.add(new StoreFile(name, bytes.length, checksumOf(bytes)));
        });
        provider.files().sync(folder);
        return files;
    }

    private static void add(Map<String, Output> files, String name, byte[] key, byte[] value) {
        Output file = files.computeIfAbsent(name, _ -> new Output(256, -1));
        for (byte[] bytes : List.of(key, value)) {
            file.writeInt(bytes.length);
            file.writeBytes(bytes);
        }
    }

    @Override
    public void deleteRange(byte[] from, byte[] until) {
        write(batch -> List.copyOf(values.subMap(from, until).keySet()).forEach(batch::delete));
    }

    @Override
    public void clip(byte[] from, byte[] until) {
        isClipped = key ->
                key[0] != SHARED && (Arrays.compareUnsigned(key, from) < 0 || Arrays.compareUnsigned(key, until) >= 0);
        write(batch -> values.keySet().stream().filter(isClipped).toList().forEach(batch::delete));
    }

    @Override
    public Runnable startPurge(List<byte[]> keys) {
        List<byte[]> purged = oldValues.keySet().stream()
                .filter(isClipped.or(key ->
                        keys.stream().anyMatch(prefix -> Arrays.equals(prefix, Arrays.copyOf(key, prefix.length)))))
                .toList();
        return () -> purged.forEach(oldValues::remove);
    }

    @Override
    public void close() {
        isClosed = true;
        provider.onClosed(this);
    }

    private final class View implements StoreView {
        private @Nullable NavigableMap<byte[], byte[]> contents;

        View(NavigableMap<byte[], byte[]> contents) {
            this.contents = contents;
        }

        private NavigableMap<byte[], byte[]> contents() {
            requireOpen();
            if (contents == null) {
                throw new StoreException(StoreException.Kind.CLOSED, "The view is closed", null);
            } else if (isCorrupt.getAsBoolean()) {
                throw new StoreException(StoreException.Kind.CORRUPT, "A block has a wrong checksum", null);
            }
            provider.requireWorking();
            return contents;
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            return contents().get(key);
        }

        @Override
        public List<byte @Nullable []> getAll(List<byte[]> keys) {
            List<byte @Nullable []> found = new ArrayList<>();
            keys.forEach(key -> found.add(get(key)));
            return found;
        }

        @Override
        public void scan(byte[] from, byte[] until, BiPredicate<byte[], byte[]> visitor) {
            var next = contents().ceilingEntry(from);
            while (next != null
                    && Arrays.compareUnsigned(next.getKey(), until) < 0
                    && visitor.test(next.getKey(), next.getValue())) {
                next = contents().higherEntry(next.getKey());
            }
        }

        @Override
        public void scanDescending(byte[] from, byte[] until, BiPredicate<byte[], byte[]> visitor) {
            var next = contents().lowerEntry(until);
            while (next != null
                    && Arrays.compareUnsigned(next.getKey(), from) >= 0
                    && visitor.test(next.getKey(), next.getValue())) {
                next = contents().lowerEntry(next.getKey());
            }
        }

        @Override
        public void close() {
            contents = null;
        }
    }
}
