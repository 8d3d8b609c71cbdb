package org.uitto.journal.segment;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A simulated directory of preallocated files. As on Linux, a failed fsync marks the unwritten pages as clean. */
final class SimulatedDirectory extends CrashableDirectory<SimulatedDirectory.Content> {
    private static final int SECTOR_BYTES = 16;

    /** The unsynced changes that survive a crash. */
    enum Survivors {
        NOTHING,
        ALL,
        /** The first changes, the last of them torn. */
        SOME_IN_ORDER,
        /** Any sectors. */
        SOME_IN_ANY_ORDER
    }

    private long capacityBytes = Long.MAX_VALUE / 2;
    private Consumer<BooleanSupplier> whileCreating = _ -> {};
    private Action beforeForce = () -> {};

    /** A concurrent operation on the disk. */
    @FunctionalInterface
    interface Action {
        void run() throws IOException;
    }

    static final class Content {
        byte[] current;
        byte[] durable;
        final List<Change> unforced = new ArrayList<>();

        Content(byte[] bytes) {
            current = bytes;
            durable = bytes.clone();
        }
    }

    static final class Change {
        final int offset;
        final byte[] bytes;

        Change(int offset, byte[] bytes) {
            this.offset = offset;
            this.bytes = bytes;
        }
    }

    SimulatedDirectory() {
        super(JournalRefusedException::new);
    }

    /** Runs {@code action} during each file creation. Its argument reports whether a writer is waiting for the file. */
    void whileCreating(Consumer<BooleanSupplier> action) {
        whileCreating = action;
    }

    /** Runs {@code action} once, before the next fsync of a file. */
    void beforeForce(Action action) {
        beforeForce = action;
    }

    long capacity() {
        return capacityBytes;
    }

    void capacity(long bytes) {
        capacityBytes = bytes;
    }

    /** The disk after a restart of the machine. */
    SimulatedDirectory afterCrash(Survivors survivors, Random random) {
        SimulatedDirectory after = new SimulatedDirectory();
        int ops = unforcedCount();
        int kept = switch (survivors) {
            case NOTHING -> 0;
            case ALL -> ops;
            case SOME_IN_ORDER, SOME_IN_ANY_ORDER -> random.nextInt(ops + 1);
        };
        namesAfterCrash(kept).forEach((name, content) -> after.put(name, remains(content, survivors, random)));
        return after;
    }

    /** Returns the disk after a process restart, which keeps the page cache. */
    SimulatedDirectory afterKill() {
        restartProcess();
        return this;
    }

    private static byte[] remains(Content content, Survivors survivors, Random random) {
        byte[] bytes = content.durable.clone();
        int whole = switch (survivors) {
            case NOTHING -> 0;
            case ALL -> content.unforced.size();
            case SOME_IN_ORDER -> random.nextInt(content.unforced.size() + 1);
            case SOME_IN_ANY_ORDER -> 0;
        };
        for (int i = 0; i < content.unforced.size(); i++) {
            Change change = content.unforced.get(i);
            if (i < whole) {
                System.arraycopy(change.bytes, 0, bytes, change.offset, change.bytes.length);
            } else if (i == whole && survivors == Survivors.SOME_IN_ORDER) {
                System.arraycopy(change.bytes, 0, bytes, change.offset, random.nextInt(change.bytes.length + 1));
            } else if (survivors == Survivors.SOME_IN_ANY_ORDER) {
                for (int at = 0; at < change.bytes.length; at += SECTOR_BYTES) {
                    if (random.nextBoolean()) {
                        int length = Math.min(SECTOR_BYTES, change.bytes.length - at);
                        System.arraycopy(change.bytes, at, bytes, change.offset + at, length);
                    }
                }
            }
        }
        return bytes;
    }

    /** A copy of what is there, all of it durable. */
    SimulatedDirectory copy() {
        SimulatedDirectory copy = new SimulatedDirectory();
        names.forEach((name, content) -> copy.put(name, content.current.clone()));
        return copy;
    }

    void put(String name, byte[] bytes) {
        putDurably(name, new Content(bytes));
    }

    byte[] get(String name) {
        Content content = names.get(name);
        if (content == null) {
            throw new IllegalArgumentException("No file " + name);
        }
        return content.current;
    }

    @Override
    public DataFile create(String name, long sizeBytes, BooleanSupplier hurry) throws IOException {
        step("create " + name);
        whileCreating.accept(hurry);
        if (usableBytes() < sizeBytes) {
            throw new IOException("No space left on device");
        }
        Content content = new Content(new byte[(int) sizeBytes]);
        change(map -> map.put(name, content));
        return new SimulatedFile(name, content);
    }

    @Override
    public DataFile open(String name) throws IOException {
        return new SimulatedFile(name, contentOf(name));
    }

    @Override
    public long usableBytes() {
        return capacityBytes
                - names.values().stream()
                        .mapToLong(content -> content.current.length)
                        .sum();
    }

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
            return content.current.length;
        }

        @Override
        public void read(ByteBuffer target, long offset) throws IOException {
            if (offset + target.remaining() > content.current.length) {
                throw new EOFException(name + " ends at " + content.current.length);
            }
            target.put(content.current, (int) offset, target.remaining());
        }

        @Override
        public void write(ByteBuffer source, long offset) throws IOException {
            byte[] bytes = new byte[source.remaining()];
            source.get(bytes);
            Change change = new Change((int) offset, bytes);
            if (isFaultNext()) {
                // The write that fails may still have done something.
                content.unforced.add(new Change((int) offset, Arrays.copyOf(bytes, bytes.length)));
            }
            step("write " + name);
            System.arraycopy(bytes, 0, content.current, (int) offset, bytes.length);
            content.unforced.add(change);
        }

        @Override
        public void force() throws IOException {
            Action action = beforeForce;
            beforeForce = () -> {};
            action.run();
            if (isFaultNext() && fault == Fault.IO_ERROR) {
                content.unforced.clear();
            }
            step("force " + name);
            content.durable = content.current.clone();
            content.unforced.clear();
        }

        @Override
        public void close() {}
    }
}
