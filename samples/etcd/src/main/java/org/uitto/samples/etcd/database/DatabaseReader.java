package org.uitto.samples.etcd.database;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the buckets of a file in bbolt format. It trusts no number in the file: the time to read a bucket is linear in the file's size, and
 * only one entry is in memory at a time.
 */
public final class DatabaseReader {
    private static final int META_BYTES = 80;
    private static final int BUCKET_HEADER_BYTES = 16;
    private static final int MIN_PAGE_BYTES = 512;
    private static final int MAX_DEPTH = 32;

    /** Random access to the bytes of a file. */
    public interface Source {
        /** Fills {@code target} with the bytes from {@code position} on. */
        void read(long position, byte[] target) throws IOException;
    }

    /** Receives the entries of a bucket. */
    public interface Visitor {
        /** Receives one entry. */
        void visit(DatabaseFile.Entry entry) throws IOException;
    }

    /** The bytes of the file from {@code start} to {@code end}, exclusive. */
    private record Extent(long start, long end) {}

    private interface LeafVisitor {
        void visit(Extent key, Extent value) throws IOException;
    }

    private final Source source;
    private final long fileBytes;
    private final int maxEntryBytes;
    private final long pageBytes;
    private final long rootPage;

    /**
     * Reads the meta pages.
     *
     * @param maxEntryBytes the largest key with its value that the caller accepts
     * @throws InvalidSnapshotException if they are not valid
     */
    public DatabaseReader(Source source, long fileBytes, int maxEntryBytes) throws IOException {
        this.source = source;
        this.fileBytes = fileBytes;
        this.maxEntryBytes = maxEntryBytes;
        ByteBuffer first = read(0, META_BYTES);
        this.pageBytes = first.getInt(24);
        if (!isMeta(first) || pageBytes < MIN_PAGE_BYTES) {
            throw new InvalidSnapshotException("it is not an etcd database");
        }
        ByteBuffer second = read(pageBytes, META_BYTES);
        this.rootPage = (isMeta(second) && second.getLong(64) > first.getLong(64) ? second : first).getLong(32);
    }

    private static boolean isMeta(ByteBuffer page) {
        byte[] summed = new byte[72];
        page.get(0, summed);
        return page.getInt(16) == DatabaseFile.MAGIC
                && page.getInt(20) == DatabaseFile.VERSION
                && page.getLong(summed.length) == DatabaseFile.fnv1a(summed, DatabaseFile.HEADER_BYTES, summed.length);
    }

    /**
     * Passes the entries of a bucket to {@code visitor}, in the order of the file.
     *
     * @return whether the bucket exists
     * @throws InvalidSnapshotException if the file is corrupt or an entry is too large
     */
    public boolean forEach(String bucket, Visitor visitor) throws IOException {
        ByteString name = ByteString.copyFromUtf8(bucket);
        List<Extent> found = new ArrayList<>();
        Traversal traversal = new Traversal();
        traversal.visit(page(rootPage), 0, (key, value) -> {
            if (found.isEmpty()
                    && key.end() - key.start() == name.size()
                    && bytes(key).equals(name)) {
                found.add(value);
            }
        });
        if (found.isEmpty()) {
            return false;
        }
        new Traversal().visit(rootOf(found.getFirst()), 0, (key, value) -> {
            long size = value.end() - key.start();
            if (size > maxEntryBytes) {
                throw new InvalidSnapshotException(
                        "bucket " + bucket + " has an entry of " + size + " bytes, and the limit is " + maxEntryBytes
                                + " bytes. Delete the largest keys in etcd, compact it, and save a new snapshot");
            }
            ByteString both = bytes(new Extent(key.start(), value.end()));
            int keyBytes = (int) (key.end() - key.start());
            visitor.visit(new DatabaseFile.Entry(both.substring(0, keyBytes), both.substring(keyBytes)));
        });
        return true;
    }

    /** A small bucket has root 0, and its only page follows the header. */
    private Extent rootOf(Extent bucket) throws IOException {
        long root = read(bucket.start(), BUCKET_HEADER_BYTES).getLong();
        return root == 0 ? new Extent(bucket.start() + BUCKET_HEADER_BYTES, bucket.end()) : page(root);
    }

    /** Returns a page with its overflow pages. */
    private Extent page(long number) throws IOException {
        require(number >= 0 && number < fileBytes / pageBytes, "a page number is out of range", 0);
        long start = number * pageBytes;
        long pages = 1
                + Integer.toUnsignedLong(read(start, DatabaseFile.HEADER_BYTES).getInt(12));
        require(pages <= (fileBytes - start) / pageBytes, "a page extends beyond the end of the file", start);
        return new Extent(start, start + pages * pageBytes);
    }

    /** One pass over a tree. A valid tree uses no byte twice, which rules out cycles. */
    private final class Traversal {
        private long bytesLeft = fileBytes;

        void visit(Extent page, int depth, LeafVisitor visitor) throws IOException {
            bytesLeft -= page.end() - page.start();
            require(bytesLeft >= 0 && depth < MAX_DEPTH, "the pages do not form a tree", page.start());
            ByteBuffer header = read(page.start(), DatabaseFile.HEADER_BYTES);
            int kind = header.getShort(8);
            int tableBytes = Short.toUnsignedInt(header.getShort(10)) * DatabaseFile.ELEMENT_BYTES;
            long table = page.start() + DatabaseFile.HEADER_BYTES;
            require(
                    kind == DatabaseFile.LEAF || kind == DatabaseFile.BRANCH,
                    "a page has an unknown type",
                    page.start());
            require(table + tableBytes <= page.end(), "a page has too many elements", page.start());
            ByteBuffer elements = read(table, tableBytes);
            long used = table + tableBytes;
            for (int at = 0; at < tableBytes; at += DatabaseFile.ELEMENT_BYTES) {
                if (kind == DatabaseFile.BRANCH) {
                    visit(page(elements.getLong(at + 8)), depth + 1, visitor);
                    continue;
                }
                long key = table + at + Integer.toUnsignedLong(elements.getInt(at + 4));
                long value = key + Integer.toUnsignedLong(elements.getInt(at + 8));
                long end = value + Integer.toUnsignedLong(elements.getInt(at + 12));
                require(key >= used && end <= page.end(), "an entry overlaps another or leaves its page", page.start());
                used = end;
                visitor.visit(new Extent(key, value), new Extent(value, end));
            }
        }
    }

    private ByteString bytes(Extent extent) throws IOException {
        return ByteString.copyFrom(read(extent.start(), (int) (extent.end() - extent.start())));
    }

    private ByteBuffer read(long position, int length) throws IOException {
        require(position + length <= fileBytes, "it ends too early", fileBytes);
        byte[] bytes = new byte[length];
        source.read(position, bytes);
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static void require(boolean condition, String fault, long position) {
        if (!condition) {
            throw new InvalidSnapshotException("it is corrupt: " + fault + " (offset " + position + ")");
        }
    }
}
