package org.uitto.journal.query.internal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.uitto.journal.EncodedEvent;
import org.uitto.journal.segment.EventWrite;
import org.uitto.journal.segment.RecordLocation;
import org.uitto.journal.segment.StoredEvents;
import org.uitto.journal.segment.VarLong;

/**
 * Encodes and decodes consecutive index entries as one record, whose sequence numbers are their offsets. The record holds
 * one event, a byte array, so that every version of the journal and its tools can read it.
 *
 * <p>Layout: version (1 byte), then varints per entry: the difference to the previous offset, the persistence id (text), the
 * sequence number, the segment, offset and length of its record, the number of tags and each tag (text). A text is its
 * 0-based number in the page; at its first occurrence, its length in bytes and its UTF-8 follow.
 */
final class IndexPage {
    private static final byte VERSION = 1;
    private static final int MAX_VARINT_BYTES = 10;

    private final Map<String, Integer> texts = new HashMap<>();
    private ByteBuffer bytes = ByteBuffer.allocate(256).put(VERSION);

    private IndexPage() {}

    /** Encodes at least one entry, in ascending order of offsets. */
    static EventWrite encode(String indexId, List<IndexEntry> entries) {
        IndexPage page = new IndexPage();
        long first = entries.getFirst().offset();
        long previous = first;
        for (IndexEntry entry : entries) {
            page.put(entry.offset() - previous);
            page.put(entry.persistenceId());
            page.put(entry.sequenceNr());
            page.put(entry.location().segment());
            page.put(entry.location().offset());
            page.put(entry.location().length());
            page.put(entry.tags().size());
            entry.tags().forEach(page::put);
            previous = entry.offset();
        }
        EncodedEvent.Content content = EncodedEvent.Content.ofBytes(page.bytes.flip());
        return new EncodedEvent(first, System.currentTimeMillis(), "", "", "", Optional.empty(), content)
                .toWrite(indexId, previous);
    }

    private void put(long number) {
        VarLong.put(ensureCapacity(MAX_VARINT_BYTES), number);
    }

    private void put(String text) {
        Integer known = texts.putIfAbsent(text, texts.size());
        put(known == null ? texts.size() - 1 : known);
        if (known == null) {
            byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
            put(utf8.length);
            ensureCapacity(utf8.length).put(utf8);
        }
    }

    private ByteBuffer ensureCapacity(int count) {
        if (bytes.remaining() < count) {
            bytes = ByteBuffer.allocate(2 * bytes.capacity() + count).put(bytes.flip());
        }
        return bytes;
    }

    /**
     * Decodes a page.
     *
     * @throws IllegalStateException if a newer version of Uitto wrote it
     */
    static List<IndexEntry> decode(String indexId, StoredEvents page) {
        List<IndexEntry> entries = new ArrayList<>();
        EncodedEvent.readAll(indexId, page.firstSequenceNr(), page.payload(), event -> {
            ByteBuffer source = event.payload().bytes();
            if (source.get() != VERSION) {
                throw new IllegalStateException("The query index \"" + indexId
                        + "\" was written by a newer version of Uitto: update this node.");
            }
            List<String> texts = new ArrayList<>();
            long offset = page.firstSequenceNr();
            while (source.hasRemaining()) {
                offset += VarLong.get(source);
                entries.add(entry(offset, source, texts));
            }
        });
        return entries;
    }

    private static IndexEntry entry(long offset, ByteBuffer source, List<String> texts) {
        String persistenceId = text(source, texts);
        long sequenceNr = VarLong.get(source);
        RecordLocation location =
                new RecordLocation(VarLong.get(source), (int) VarLong.get(source), (int) VarLong.get(source));
        String[] tags = new String[(int) VarLong.get(source)];
        for (int i = 0; i < tags.length; i++) {
            tags[i] = text(source, texts);
        }
        return new IndexEntry(offset, persistenceId, sequenceNr, Set.of(tags), location);
    }

    private static String text(ByteBuffer source, List<String> texts) {
        int number = (int) VarLong.get(source);
        if (number == texts.size()) {
            byte[] utf8 = new byte[(int) VarLong.get(source)];
            source.get(utf8);
            texts.add(new String(utf8, StandardCharsets.UTF_8));
        }
        return texts.get(number);
    }
}
