package org.uitto.log.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.uitto.log.store.SnapshotNodes.CHUNK_BYTES;
import static org.uitto.log.store.SnapshotNodes.PART_BYTES;
import static org.uitto.log.store.SnapshotNodes.bytes;
import static org.uitto.log.store.SnapshotNodes.node;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.store.ScriptedSnapshotStore.Kind;
import org.uitto.log.store.SnapshotNodes.Action;
import org.uitto.log.store.SnapshotNodes.Notified;
import org.uitto.log.store.SnapshotNodes.Sent;
import org.uitto.log.store.SnapshotNotice.Fetched;
import org.uitto.log.store.SnapshotTransfer.Chunk;
import org.uitto.log.store.SnapshotTransfer.FetchChunk;

/** Tests transfers that are interrupted by a restart, a disk failure or corruption. */
class SnapshotTransferFaultTest extends SnapshotTransferScenario {
    private static final int CHUNKS_A_PART = PART_BYTES / CHUNK_BYTES + 1;

    /** Repeats the offer until a fetch starts at offset 0; the transfer in progress must end first. */
    private void assertFetchRestarts(String source) {
        Action action = nodes.poll();
        while (action == null) {
            fetch(source);
            action = nodes.poll();
        }
        assertEquals(new Sent(node(source), new FetchChunk(node("c"), INFO, 0)), action);
        script.recover();
        nodes.deliver((Sent) action);
        assertFetched(nodes.run(Fetched.class));
    }

    @Test
    @DisplayName("D13 a node that stops during a transfer keeps its current snapshot, and restarts the transfer")
    void crashDuringATransferKeepsTheCurrentSnapshot() {
        byte[] older = bytes(3, 25);
        StoredSnapshot kept = nodes.keep("c", 3, older);
        nodes.keep("a", 7, STATE);
        fetch("a");
        nodes.takeChunks("a", 2 * CHUNKS_A_PART);
        assertEquals(
                new FetchChunk(node("c"), INFO, 2 * PART_BYTES),
                nodes.next(Sent.class).message());
        assertEquals(2, script.parts(SnapshotNodes.slotId("c", 1 - kept.slot())).size(), "half of it is stored");

        assertLoads(kept, older);
        fetch("a");

        Fetched fetched = nodes.run(Fetched.class);
        assertFetched(fetched);
        assertLoads(fetched.snapshot(), STATE);
    }

    @Test
    @DisplayName("D13 a store failure during a transfer keeps the current snapshot, and the transfer restarts")
    void storeFailureDuringATransferKeepsTheCurrentSnapshot() {
        byte[] older = bytes(3, 25);
        StoredSnapshot kept = nodes.keep("c", 3, older);
        nodes.keep("a", 7, STATE);
        fetch("a");
        nodes.takeChunks("a", CHUNKS_A_PART);
        Sent request = nodes.next(Sent.class); // So the first part is stored.
        script.fail(Kind.SAVE);
        nodes.deliver(request);
        nodes.deliver(nodes.next(Sent.class));
        nodes.takeChunks("a", CHUNKS_A_PART - 1);

        assertFetchRestarts("a");
        assertLoads(kept, older);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    @DisplayName("H5 a part that is corrupt at the source is never delivered; another node has an intact copy")
    void partCorruptAtTheSourceIsNeverDelivered(long part) {
        StoredSnapshot damaged = nodes.keep("a", 7, STATE);
        nodes.keep("b", 7, STATE);
        script.parts(SnapshotNodes.slotId("a", damaged.slot()))
                .computeIfPresent(part, (_, bytes) -> new byte[bytes.length]);
        fetch("a");

        // All chunks are sent, because the corruption is detected only at the end.
        Action action = nodes.poll();
        int offset = 0;
        while (offset < STATE.length || action != null) {
            if (action instanceof Sent sent) {
                nodes.deliver(sent);
                offset = sent.message() instanceof Chunk chunk
                        ? Math.toIntExact(chunk.offset()) + chunk.bytes().length()
                        : offset;
            }
            assertFalse(action instanceof Notified, "the bytes are not those of the snapshot");
            action = nodes.poll();
        }
        assertFetchRestarts("b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @DisplayName(
            "H5 a part that is missing or truncated at the source ends the transfer; another node has an intact copy")
    void partMissingAtTheSourceEndsTheTransfer(boolean isLost) {
        StoredSnapshot damaged = nodes.keep("a", 7, STATE);
        nodes.keep("b", 7, STATE);
        var parts = script.parts(SnapshotNodes.slotId("a", damaged.slot()));
        parts.computeIfPresent(2L, (_, _) -> isLost ? null : new byte[0]);
        fetch("a");
        Sent sent = nodes.next(Sent.class);
        while (!(sent.message() instanceof Chunk chunk && chunk.bytes().isEmpty())) {
            nodes.deliver(sent);
            sent = nodes.next(Sent.class);
        }
        nodes.deliver(sent);

        fetch("b");

        assertFetched(nodes.run(Fetched.class));
    }
}
