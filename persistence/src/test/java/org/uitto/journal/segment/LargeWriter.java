package org.uitto.journal.segment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A process that writes and reads 40 MB of events under a direct memory limit. */
final class LargeWriter {
    private static final int PIECE_BYTES = 10_000_000;

    private LargeWriter() {}

    public static void main(String[] args) throws IOException {
        StoreSettings settings = new StoreSettings("", new UUID(1, 2), 1 << 20, 0);
        List<String> warnings = new ArrayList<>();
        try (SegmentStore store =
                SegmentStore.open(new FileDirectory(Path.of(args[0])), settings, Runnable::run, warnings::add)) {
            byte[] piece = new byte[PIECE_BYTES];
            piece[1] = 1;
            long next = store.highestSequenceNr("a") + 1;
            for (EventWrite write : List.of(
                    new EventWrite("a", next, next + 3, List.of(piece, piece, piece, piece)),
                    new EventWrite("a", next + 4, next + 4, List.of(new byte[] {7})))) {
                Optional<JournalException> refused = store.append(write);
                store.commit();
                refused.ifPresent(System.out::println);
            }
            try (Replay replay = store.replay("a", 1, Long.MAX_VALUE)) {
                for (Optional<StoredEvents> read = replay.next(); read.isPresent(); read = replay.next()) {
                    StoredEvents events = read.get();
                    int bytes = events.payload().remaining();
                    System.out.println(events.firstSequenceNr() + ": " + bytes + " bytes"
                            + (bytes > 1 && events.payload().get(3 * PIECE_BYTES + 1) != 1 ? ", damaged" : ""));
                }
            }
        }
    }
}
