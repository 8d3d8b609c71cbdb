package org.uitto.testkit.internal.support;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreFiles;

/** The checkpoint folders on a simulated disk. In a crash, a file that is not synced keeps a prefix of its bytes, or disappears. */
public final class SimulatedStoreFiles implements StoreFiles {
    /** By path. The arrays never change. */
    private final NavigableMap<String, byte[]> files = new TreeMap<>();

    /** The durable length of each file that has changed since its last sync; -1 if it is new. */
    private final NavigableMap<String, Integer> unsynced = new TreeMap<>();

    /** The unsynced files that are links to durable ones, and so need only their names synced. */
    private final Set<String> durableLinks = new HashSet<>();

    public NavigableMap<String, byte[]> byPath() {
        return files;
    }

    /** Returns a view of the paths in a folder. The character after the slash is the digit 0. */
    private static <V> Map<String, V> below(NavigableMap<String, V> paths, String folder) {
        return paths.subMap(folder + "/", folder + "0");
    }

    @Override
    public List<String> list(String folder) {
        return below(files, folder).keySet().stream()
                .map(path -> path.substring(folder.length() + 1).split("/", 2)[0])
                .distinct()
                .sorted()
                .toList();
    }

    @Override
    public long size(String folder, String name) {
        byte[] file = files.get(folder + "/" + name);
        return file == null ? -1 : file.length;
    }

    @Override
    public byte[] read(String folder, String name, long offset, int length) {
        byte[] file = files.get(folder + "/" + name);
        if (file == null || file.length < offset + length) {
            throw new StoreException(
                    StoreException.Kind.CORRUPT, folder + "/" + name + " is missing or too short", null);
        }
        return Arrays.copyOfRange(file, (int) offset, (int) offset + length);
    }

    @Override
    public void append(String folder, String name, byte[] bytes) {
        durableLinks.remove(folder + "/" + name);
        unsynced.putIfAbsent(folder + "/" + name, (int) size(folder, name));
        files.merge(
                folder + "/" + name,
                bytes,
                (start, end) -> ByteBuffer.allocate(start.length + end.length)
                        .put(start)
                        .put(end)
                        .array());
    }

    @Override
    public void link(String fromFolder, String name, String toFolder, String toName) {
        byte[] bytes = read(fromFolder, name, 0, (int) size(fromFolder, name));
        delete(toFolder + "/" + toName);
        append(toFolder, toName, bytes);
        if (!unsynced.containsKey(fromFolder + "/" + name)) {
            durableLinks.add(toFolder + "/" + toName);
        }
    }

    @Override
    public void sync(String folder) {
        below(unsynced, folder).clear();
    }

    @Override
    public void syncEntries(String folder) {
        below(unsynced, folder).keySet().removeIf(durableLinks::remove);
    }

    @Override
    public void delete(String path) {
        for (NavigableMap<String, ?> paths : List.of(files, unsynced)) {
            paths.remove(path);
            below(paths, path).clear();
        }
    }

    public boolean isSynced(String folder) {
        return below(unsynced, folder).isEmpty();
    }

    public void crash(RandomGenerator random) {
        unsynced.forEach((path, durable) -> files.computeIfPresent(
                path,
                (_, bytes) -> durable < 0 && random.nextBoolean()
                        ? null
                        : Arrays.copyOf(bytes, random.nextInt(Math.max(0, durable), bytes.length + 1))));
        unsynced.clear();
    }
}
