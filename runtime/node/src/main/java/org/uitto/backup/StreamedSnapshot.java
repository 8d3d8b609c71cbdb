package org.uitto.backup;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Finds the removed fields of a snapshot whose chunks arrive once, in order. It keeps the header and the metadata, and skips the state between them. */
final class StreamedSnapshot {
    /** Always kept, because the position of the metadata is stored last if the state has 2 GiB or more. */
    private static final int TAIL_BYTES = 4 << 20;

    /** Stands for a field that no snapshot names, so the next backup does not continue this snapshot. */
    private static final List<Integer> UNKNOWN_FIELDS = List.of(0);

    private final long lengthBytes;
    private final NavigableMap<Long, byte[]> kept = new TreeMap<>();
    private long receivedBytes;
    private long nextAttemptBytes;

    /** The offset at which the last attempt to decode the snapshot lacked a byte. */
    private long neededOffset;

    StreamedSnapshot(long lengthBytes) {
        this.lengthBytes = lengthBytes;
    }

    void add(byte[] chunk) throws IOException {
        long offset = receivedBytes;
        receivedBytes += chunk.length;
        if (receivedBytes > lengthBytes - TAIL_BYTES) {
            kept.put(offset, chunk);
        } else if (receivedBytes > neededOffset) {
            kept.put(offset, chunk);
            if (receivedBytes >= nextAttemptBytes) {
                nextAttemptBytes = 2 * receivedBytes; // Each attempt decodes the header from its start.
                neededOffset = lengthBytes;
                removedFields();
            }
        }
    }

    /** Returns the hashes of the removed fields, after the last chunk has been added. */
    List<Integer> removedFields() throws IOException {
        return new RemoteSnapshot(lengthBytes, this::keptFrom).removedFields().orElse(UNKNOWN_FIELDS);
    }

    private byte[] keptFrom(long offset) {
        Map.Entry<Long, byte[]> chunk = kept.floorEntry(offset);
        if (chunk == null || offset - chunk.getKey() >= chunk.getValue().length) {
            neededOffset = offset;
            return new byte[0];
        }
        return Arrays.copyOfRange(chunk.getValue(), (int) (offset - chunk.getKey()), chunk.getValue().length);
    }
}
