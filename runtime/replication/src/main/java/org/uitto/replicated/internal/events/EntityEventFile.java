package org.uitto.replicated.internal.events;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.folder.internal.PrivateFolders;
import org.uitto.kryo.ClassShapes;

/**
 * A temporary file with the serialized events of commands, linked by entity. Nothing on the heap grows with it. Blocks; not thread-safe.
 *
 * <p>The entities form a digital search tree on the hashes of their ids, which never needs rebalancing. A node has the hash, the offsets of
 * its first and last command and of the one before the latest read, and its children. A command has the offset of the entity's next one, its
 * index, its time, the number of its schemas, the length of its events, and the events. All numbers have 8 bytes, and offset 0 means none.
 */
final class EntityEventFile implements AutoCloseable {
    private static final int HASH = 0;
    private static final int HEAD = 1;
    private static final int TAIL = 2;
    private static final int CURSOR = 3;
    private static final int CHILDREN = 4;
    private static final int BITS_PER_LEVEL = 3;
    private static final int FAN_OUT = 1 << BITS_PER_LEVEL;

    private static final int NEXT = 0;
    private static final int INDEX = 1;
    private static final int TIME = 2;
    private static final int SCHEMAS = 3;
    private static final int LENGTH = 4;
    private static final int HEADER_FIELDS = 5;

    /** The events of one command. */
    record StoredCommand(long index, long timeMillis, ClassShapes schemas, ByteString events) {}

    private final FileChannel file;

    /** The distinct schemas, which change only with the application's classes. */
    private final List<ClassShapes> schemas = new ArrayList<>();

    private long endOffset;

    /** On POSIX systems, the file has no name once it is open, so that it does not outlive a crash. */
    EntityEventFile(Path directory) throws IOException {
        this.file = FileChannel.open(
                Files.createTempFile(PrivateFolders.create(directory), "uitto-events-", ".index"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Adds a command, whose index must be higher than those before. */
    void add(String entityId, StoredCommand command) throws IOException {
        if (!schemas.contains(command.schemas())) {
            schemas.add(command.schemas());
        }
        Fields node = Objects.requireNonNull(nodeOf(entityId, true));
        int lengthBytes = command.events().length();
        long offset = append(ByteBuffer.allocate(HEADER_FIELDS * Long.BYTES + lengthBytes)
                .putLong(0)
                .putLong(command.index())
                .putLong(command.timeMillis())
                .putLong(schemas.indexOf(command.schemas()))
                .putLong(lengthBytes)
                .put(command.events().toArrayUnsafe()));
        if (node.get(TAIL) == 0) {
            set(node.offset(), HEAD, offset);
        } else {
            set(node.get(TAIL), NEXT, offset);
        }
        set(node.offset(), TAIL, offset);
    }

    /**
     * Returns the commands of an entity from {@code firstIndex} on: all, or more than fit into a page of {@code maxBytes}. Those of an
     * entity with the same hash are included.
     */
    List<StoredCommand> read(String entityId, long firstIndex, int maxBytes) throws IOException {
        List<StoredCommand> found = new ArrayList<>();
        Fields node = nodeOf(entityId, false);
        if (node == null) {
            return found;
        }
        long cursor = node.get(CURSOR);
        long offset = cursor != 0 && fields(cursor, HEADER_FIELDS).get(INDEX) < firstIndex ? cursor : node.get(HEAD);
        long totalBytes = 0;
        while (offset != 0 && (totalBytes <= maxBytes || found.size() < 2)) {
            Fields header = fields(offset, HEADER_FIELDS);
            if (header.get(INDEX) < firstIndex) {
                cursor = offset;
            } else {
                byte[] events = bytes(offset + HEADER_FIELDS * Long.BYTES, (int) header.get(LENGTH))
                        .array();
                found.add(new StoredCommand(
                        header.get(INDEX),
                        header.get(TIME),
                        schemas.get((int) header.get(SCHEMAS)),
                        ByteString.fromArrayUnsafe(events)));
                totalBytes += events.length;
            }
            offset = header.get(NEXT);
        }
        set(node.offset(), CURSOR, cursor);
        return found;
    }

    private @Nullable Fields nodeOf(String entityId, boolean creates) throws IOException {
        UUID digest = UUID.nameUUIDFromBytes(entityId.getBytes(StandardCharsets.UTF_8));
        long hash = digest.getMostSignificantBits() ^ digest.getLeastSignificantBits();
        if (endOffset == 0) {
            appendNode(hash);
        }
        Fields node = fields(0, CHILDREN + FAN_OUT);
        for (long path = hash; node.get(HASH) != hash; path >>>= BITS_PER_LEVEL) {
            int field = CHILDREN + (int) (path & (FAN_OUT - 1));
            long child = node.get(field);
            if (child == 0 && !creates) {
                return null;
            } else if (child == 0) {
                child = appendNode(hash);
                set(node.offset(), field, child);
            }
            node = fields(child, CHILDREN + FAN_OUT);
        }
        return node;
    }

    private long appendNode(long hash) throws IOException {
        return append(ByteBuffer.allocate((CHILDREN + FAN_OUT) * Long.BYTES).putLong(hash));
    }

    /** A node or the header of a command, as it was read. */
    private record Fields(long offset, ByteBuffer bytes) {
        long get(int field) {
            return bytes.getLong(field * Long.BYTES);
        }
    }

    private Fields fields(long offset, int count) throws IOException {
        return new Fields(offset, bytes(offset, count * Long.BYTES));
    }

    private ByteBuffer bytes(long offset, int lengthBytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(lengthBytes);
        while (buffer.hasRemaining()) {
            if (file.read(buffer, offset + buffer.position()) < 0) {
                throw new EOFException("The index file is truncated at byte " + file.size());
            }
        }
        return buffer;
    }

    private void set(long offset, int field, long value) throws IOException {
        write(
                offset + (long) field * Long.BYTES,
                ByteBuffer.allocate(Long.BYTES).putLong(value));
    }

    private long append(ByteBuffer buffer) throws IOException {
        long offset = endOffset;
        write(offset, buffer);
        endOffset += buffer.capacity();
        return offset;
    }

    private void write(long offset, ByteBuffer buffer) throws IOException {
        buffer.rewind();
        while (buffer.hasRemaining()) {
            file.write(buffer, offset + buffer.position());
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
