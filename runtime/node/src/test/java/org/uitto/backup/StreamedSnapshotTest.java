package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.esotericsoftware.kryo.io.Output;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.log.EntryMetadata;
import org.uitto.replicated.internal.release.UnknownDataTracker;

class StreamedSnapshotTest {
    private static final int CHUNK_BYTES = 100_000;
    private static final byte[] METADATA = EntryMetadata.NONE
            .with(
                    EntryMetadata.OMISSIONS,
                    UnknownDataTracker.toBytes(
                            List.of(new Omission(1000, "credit", "credit of Account (declared with @Removed)"))))
            .toBytes();

    @ParameterizedTest
    @CsvSource({"1, 0", "1, 300000", "99990, 20000000", "5000000, 100000", "1000000, 20000000", "1, 2200000000"})
    void findsTheRemovedFieldsAfterAHeaderAndAStateOfAnySize(int headerBytes, long stateBytes) throws IOException {
        boolean hasLengthAtTheEnd = stateBytes > Integer.MAX_VALUE;
        byte[] header = header(headerBytes, hasLengthAtTheEnd ? -1 : (int) stateBytes);
        byte[] end = hasLengthAtTheEnd
                ? ByteBuffer.allocate(Long.BYTES).putLong(stateBytes).array()
                : new byte[0];
        StreamedSnapshot snapshot = new StreamedSnapshot(header.length + stateBytes + METADATA.length + end.length);

        add(snapshot, header);
        for (long added = 0; added < stateBytes; added += CHUNK_BYTES) {
            snapshot.add(new byte[CHUNK_BYTES]);
        }
        add(snapshot, METADATA);
        add(snapshot, end);

        assertEquals(List.of("1000:credit".hashCode()), snapshot.removedFields());
    }

    private static byte[] header(int manifestBytes, int stateBytes) {
        Output header = new Output(64, -1);
        header.writeBytes(new byte[] {1, 0, 0}); // No sessions.
        header.writeInt(7);
        header.writeString("m".repeat(manifestBytes));
        header.writeInt(stateBytes);
        return header.toBytes();
    }

    private static void add(StreamedSnapshot snapshot, byte[] bytes) throws IOException {
        for (int offset = 0; offset < bytes.length; offset += CHUNK_BYTES) {
            snapshot.add(Arrays.copyOfRange(bytes, offset, Math.min(bytes.length, offset + CHUNK_BYTES)));
        }
    }
}
