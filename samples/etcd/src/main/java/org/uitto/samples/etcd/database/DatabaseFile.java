package org.uitto.samples.etcd.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Writes a file in bbolt format, which etcd uses for its database: one B+ tree per bucket, and two meta pages that
 * point to the root. The file is never held in memory; its pages are generated in order on demand.
 */
public final class DatabaseFile {
    private static final int PAGE_BYTES = 4096;
    static final int HEADER_BYTES = 16;
    static final int ELEMENT_BYTES = 16;

    static final int BRANCH = 1;
    static final int LEAF = 2;
    private static final int META = 4;
    private static final int FREE_PAGES = 16;

    static final int MAGIC = 0xED0CDAED;
    static final int VERSION = 2;
    private static final long FIRST_AFTER_META = 2;

    private final List<Bucket> buckets;
    private final FileLayout layout;

    /** @param buckets in the order of their names */
    public DatabaseFile(List<Bucket> buckets) {
        this.buckets = buckets;
        this.layout = writeTrees(_ -> {}); // A dry run, because the meta pages depend on the pages that follow them.
    }

    /**
     * A named set of entries.
     *
     * @param entries supplies all entries in key order; may be called repeatedly
     */
    public record Bucket(String name, Supplier<Iterator<Entry>> entries) {}

    /** A key with its value. */
    public record Entry(ByteString key, ByteString value) {}

    /** The root page of the bucket tree, and the total page count. */
    private record FileLayout(long root, long pages) {}

    /**
     * An element of a page.
     *
     * @param isBucket whether {@code value} points to the root of a bucket
     * @param child in a branch page, the page whose first key is {@code key}
     */
    private record Element(boolean isBucket, long child, ByteString key, ByteString value) {
        static Element of(Entry entry) {
            return new Element(false, 0, entry.key(), entry.value());
        }

        static Element child(long page, ByteString firstKey) {
            return new Element(false, page, firstKey, ByteString.EMPTY);
        }

        static Element bucket(String name, long root) {
            // The root page is followed by a sequence counter that etcd does not use.
            ByteBuffer where =
                    littleEndian(new byte[16]).putLong(root).putLong(0).flip();
            return new Element(true, 0, ByteString.copyFrom(name, UTF_8), ByteString.copyFrom(where));
        }

        int bytes() {
            return ELEMENT_BYTES + key.size() + value.size();
        }
    }

    private static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the size of the file. */
    public long bytes() {
        return layout.pages() * PAGE_BYTES;
    }

    /** Generates the file's pages in order. */
    public void writeTo(Consumer<byte[]> pages) {
        pages.accept(meta(0));
        pages.accept(meta(1));
        writeTrees(pages);
    }

    /**
     * Builds a meta page. bbolt keeps two so that one is intact while it writes the other; the higher transaction id
     * wins.
     */
    private byte[] meta(int number) {
        byte[] bytes = new byte[PAGE_BYTES];
        ByteBuffer page = littleEndian(bytes);
        page.putLong(number).putInt(META).putInt(0);
        page.putInt(MAGIC).putInt(VERSION).putInt(PAGE_BYTES).putInt(0);
        page.putLong(layout.root()).putLong(0);
        page.putLong(FIRST_AFTER_META).putLong(layout.pages()).putLong(number);
        page.putLong(fnv1a(bytes, HEADER_BYTES, page.position()));
        return bytes;
    }

    static long fnv1a(byte[] bytes, int start, int end) {
        long hash = 0xcbf29ce484222325L;
        for (int i = start; i < end; i++) {
            hash = (hash ^ (bytes[i] & 0xff)) * 0x100000001b3L;
        }
        return hash;
    }

    private FileLayout writeTrees(Consumer<byte[]> target) {
        Pages pages = new Pages(target);
        pages.write(FREE_PAGES, List.of());
        List<Element> roots = new ArrayList<>();
        for (Bucket bucket : buckets) {
            roots.add(Element.bucket(
                    bucket.name(), pages.writeTree(bucket.entries().get())));
        }
        long root = pages.write(LEAF, roots);
        return new FileLayout(root, pages.next);
    }

    /** Writes consecutive pages. */
    private static final class Pages {
        private final Consumer<byte[]> target;
        private long next = FIRST_AFTER_META;

        Pages(Consumer<byte[]> target) {
            this.target = target;
        }

        /** Writes a tree and returns its root page, which is written last. */
        long writeTree(Iterator<Entry> entries) {
            List<Element> level = writeLevel(LEAF, Iterators.transform(entries, Element::of));
            while (level.size() > 1) {
                level = writeLevel(BRANCH, level.iterator());
            }
            return level.getFirst().child();
        }

        /** Fills pages with {@code elements}, and returns a branch element for each page. */
        private List<Element> writeLevel(int kind, Iterator<Element> elements) {
            List<Element> written = new ArrayList<>();
            List<Element> page = new ArrayList<>();
            int bytes = HEADER_BYTES;
            while (elements.hasNext()) {
                Element element = elements.next();
                if (!page.isEmpty() && bytes + element.bytes() > PAGE_BYTES) {
                    written.add(Element.child(write(kind, page), page.getFirst().key()));
                    page.clear();
                    bytes = HEADER_BYTES;
                }
                page.add(element);
                bytes += element.bytes();
            }
            if (!page.isEmpty() || written.isEmpty()) {
                ByteString first =
                        page.isEmpty() ? ByteString.EMPTY : page.getFirst().key();
                written.add(Element.child(write(kind, page), first));
            }
            return written;
        }

        /** Writes a page, with overflow pages if needed, and returns its number. */
        long write(int kind, List<Element> elements) {
            int used = HEADER_BYTES + elements.stream().mapToInt(Element::bytes).sum();
            int count = (used + PAGE_BYTES - 1) / PAGE_BYTES;
            byte[] bytes = new byte[count * PAGE_BYTES];
            ByteBuffer page = littleEndian(bytes);
            page.putLong(next)
                    .putShort((short) kind)
                    .putShort((short) elements.size())
                    .putInt(count - 1);
            int data = elements.size() * ELEMENT_BYTES; // The offset of the data, relative to its element.
            for (Element element : elements) {
                if (kind == BRANCH) {
                    page.putInt(data).putInt(element.key().size()).putLong(element.child());
                } else {
                    page.putInt(element.isBucket() ? 1 : 0).putInt(data);
                    page.putInt(element.key().size()).putInt(element.value().size());
                }
                data += element.bytes() - 2 * ELEMENT_BYTES;
            }
            for (Element element : elements) {
                element.key().copyTo(page);
                element.value().copyTo(page);
            }
            target.accept(bytes);
            next += count;
            return next - count;
        }
    }
}
