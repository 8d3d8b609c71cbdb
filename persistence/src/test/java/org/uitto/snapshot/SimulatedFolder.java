package org.uitto.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;

/**
 * A simulated folder. A crash preserves fsynced data and an arbitrary part of the rest. Each change is a step, and a
 * fault can be injected at any step.
 */
final class SimulatedFolder implements Directory {
    /** The unsynced changes that survive a crash. */
    enum Survivors {
        NOTHING,
        ALL,
        /** All directory changes, but no unsynced file contents. */
        NAMES_ONLY,
        SOME
    }

    /** The fault to inject at the chosen step. */
    enum Fault {
        /** The machine stops: that step and all later ones fail. */
        CRASH,
        /** That step fails; a write is half done. */
        IO_ERROR,
        /** That step fails as on a full disk, if it is a write; if not, it is done. */
        NO_SPACE
    }

    private final Map<String, Content> names = new TreeMap<>();
    private final Map<String, Content> durableNames = new TreeMap<>();
    private final List<Consumer<Map<String, Content>>> unforcedNames = new ArrayList<>();
    private final List<String> trace = new ArrayList<>();
    private long usableBytes = Long.MAX_VALUE / 2;
    private int steps;
    private int faultStep = Integer.MAX_VALUE;
    private Fault fault = Fault.CRASH;
    private boolean isLocked;

    private static final class Content {
        final ByteArrayOutputStream current = new ByteArrayOutputStream();
        int durableBytes;

        static Content of(byte[] bytes) {
            Content content = new Content();
            content.current.writeBytes(bytes);
            content.durableBytes = bytes.length;
            return content;
        }
    }

    /** Injects {@code kind} at the {@code step}th change from now. */
    void failAt(int step, Fault kind) {
        steps = 0;
        trace.clear();
        faultStep = step;
        fault = kind;
    }

    /** The changes since {@link #failAt}, in order. */
    List<String> trace() {
        return List.copyOf(trace);
    }

    void usableBytes(long bytes) {
        usableBytes = bytes;
    }

    private void step(String what) throws IOException {
        steps++;
        trace.add(what);
        boolean isDue = steps == faultStep && (fault != Fault.NO_SPACE || what.startsWith("write"));
        if (isDue || (steps > faultStep && fault == Fault.CRASH)) {
            throw new IOException(
                    fault == Fault.NO_SPACE ? "No space left on device" : "Simulated: " + fault + " at " + what);
        }
    }

    /** The disk after a restart of the machine. */
    SimulatedFolder afterCrash(Survivors survivors, Random random) {
        SimulatedFolder after = new SimulatedFolder();
        Map<String, Content> left = new TreeMap<>(durableNames);
        int kept = switch (survivors) {
            case NOTHING -> 0;
            case ALL, NAMES_ONLY -> unforcedNames.size();
            case SOME -> random.nextInt(unforcedNames.size() + 1);
        };
        unforcedNames.subList(0, kept).forEach(change -> change.accept(left));
        left.forEach((name, content) -> after.put(name, remains(content, survivors, random)));
        return after;
    }

    private static byte[] remains(Content content, Survivors survivors, Random random) {
        byte[] bytes = content.current.toByteArray();
        int unforced = bytes.length - content.durableBytes;
        return switch (survivors) {
            case ALL -> bytes;
            case NOTHING, NAMES_ONLY -> Arrays.copyOf(bytes, content.durableBytes);
            case SOME -> {
                // The length may be on the disk before the bytes are.
                byte[] some = Arrays.copyOf(bytes, content.durableBytes + random.nextInt(unforced + 1));
                for (int i = content.durableBytes; i < some.length; i++) {
                    some[i] = random.nextInt(4) == 0 ? 0 : some[i];
                }
                yield some;
            }
        };
    }

    /** Returns the disk after a process restart, which keeps the page cache. */
    SimulatedFolder afterKill() {
        isLocked = false;
        faultStep = Integer.MAX_VALUE;
        return this;
    }

    void put(String name, byte[] bytes) {
        Content content = Content.of(bytes);
        names.put(name, content);
        durableNames.put(name, content);
    }

    byte[] get(String name) {
        Content content = names.get(name);
        if (content == null) {
            throw new IllegalArgumentException("No file " + name);
        }
        return content.current.toByteArray();
    }

    void remove(String name) {
        names.remove(name);
        durableNames.remove(name);
    }

    /** The names of the snapshots, sorted. */
    List<String> snapshots() {
        return list().stream().filter(name -> name.endsWith(FileNames.SNAPSHOT)).toList();
    }

    @Override
    public String path() {
        return "simulated";
    }

    @Override
    public void lock() {
        if (isLocked) {
            throw new SnapshotRefusedException("in use");
        }
        isLocked = true;
    }

    @Override
    public List<String> list() {
        return List.copyOf(names.keySet());
    }

    @Override
    public DataFile create(String name, long sizeBytes, BooleanSupplier hurry) throws IOException {
        step("create " + name);
        Content content = new Content();
        change(map -> map.put(name, content));
        return new SimulatedFile(name, content);
    }

    @Override
    public DataFile open(String name) throws IOException {
        Content content = names.get(name);
        if (content == null) {
            throw new NoSuchFileException(name);
        }
        return new SimulatedFile(name, content);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        step("rename " + from);
        Content content = names.get(from);
        if (content == null) {
            throw new NoSuchFileException(from);
        }
        change(map -> {
            map.remove(from);
            map.put(to, content);
        });
    }

    @Override
    public void delete(String name) throws IOException {
        step("delete " + name);
        change(map -> map.remove(name));
    }

    private void change(Consumer<Map<String, Content>> change) {
        change.accept(names);
        unforcedNames.add(change);
    }

    @Override
    public void force() throws IOException {
        step("force folder");
        unforcedNames.forEach(change -> change.accept(durableNames));
        unforcedNames.clear();
    }

    @Override
    public long usableBytes() {
        return usableBytes;
    }

    @Override
    public void close() {
        isLocked = false;
    }

    /** A file that grows with each write: the store writes all bytes in order, so none are preallocated. */
    private final class SimulatedFile implements DataFile {
        private final String name;
        private final Content content;

        SimulatedFile(String name, Content content) {
            this.name = name;
            this.content = content;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public long sizeBytes() {
            return content.current.size();
        }

        @Override
        public void read(ByteBuffer target, long offset) throws IOException {
            if (offset + target.remaining() > sizeBytes()) {
                throw new EOFException(name + " ends at " + sizeBytes());
            }
            target.put(content.current.toByteArray(), (int) offset, target.remaining());
        }

        @Override
        public void write(ByteBuffer source, long offset) throws IOException {
            assertEquals(sizeBytes(), offset, "the offset of a write");
            byte[] bytes = new byte[source.remaining()];
            source.get(bytes);
            if (steps + 1 == faultStep) {
                content.current.write(bytes, 0, bytes.length / 2);
            }
            step("write " + name);
            content.current.writeBytes(bytes);
        }

        @Override
        public void force() throws IOException {
            step("force " + name);
            content.durableBytes = content.current.size();
        }

        @Override
        public void close() {}
    }
}
