package org.uitto.replicated.internal.session;

import com.esotericsoftware.kryo.io.Input;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/** Reads the timestamps of commands from log entries. */
public final class CommandTimestampReader {
    private CommandTimestampReader() {}

    /**
     * Returns the group's time at which the last command in {@code batches} was handled; empty if there is no command.
     */
    public static Optional<Instant> last(List<EntryBatch> batches) {
        long[] last = {0};
        for (EntryBatch batch : batches) {
            batch.payloads().forEach((kind, array, offset, length) -> {
                if (kind == EntryKind.EVENTS) {
                    last[0] = Math.max(last[0], timeMillis(new Input(array, offset, length)));
                }
            });
        }
        return last[0] == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(last[0]));
    }

    private static long timeMillis(Input entry) {
        try {
            return CommandEntry.readTimeMillis(entry);
        } catch (CodecException _) {
            return 0; // Written by a version with another format. Nothing depends on the time.
        }
    }
}
