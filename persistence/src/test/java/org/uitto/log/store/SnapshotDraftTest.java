package org.uitto.log.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.log.store.SnapshotNodes.GROUP;
import static org.uitto.log.store.SnapshotNodes.at;
import static org.uitto.log.store.SnapshotNodes.bytes;

import java.util.Arrays;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.store.SnapshotNotice.Loaded;
import org.uitto.log.store.SnapshotNotice.NotSaved;
import org.uitto.log.store.SnapshotNotice.Saved;
import org.uitto.log.store.SnapshotStorage.Load;
import org.uitto.log.store.SnapshotStorage.Save;
import org.uitto.log.store.SnapshotStorage.Use;

/** Tests snapshots that are streamed to disk while they are serialized. */
@Timeout(120)
@SuppressWarnings("NullAway.Init") // Set before each test.
class SnapshotDraftTest {
    private SnapshotNodes nodes;

    @BeforeEach
    void start(TestInfo test) {
        nodes = SnapshotNodes.scripted(SnapshotNodes.scriptOf(test));
        nodes.start("a");
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    /** Writes {@code all} on a new thread, the first {@code frontBytes} last. */
    private static CompletableFuture<Void> produce(SnapshotDraft draft, byte[] all, int frontBytes, int chunkBytes) {
        return CompletableFuture.runAsync(
                () -> {
                    draft.leaveRoom(frontBytes);
                    for (int at = frontBytes; at < all.length; at += chunkBytes) {
                        draft.add(ByteString.fromArray(all, at, Math.min(chunkBytes, all.length - at)));
                    }
                    draft.finish(Arrays.copyOf(all, frontBytes));
                },
                task -> new Thread(task).start());
    }

    @Test
    void roundTripsWithAnyPrefixChunkAndBufferSize() throws Exception {
        SplittableRandom random = new SplittableRandom(1);
        for (int index = 1; index <= 300; index++) {
            byte[] all = bytes(index, random.nextInt(120));
            SnapshotDraft draft = new SnapshotDraft(1 + random.nextInt(60));
            CompletableFuture<Void> made =
                    produce(draft, all, random.nextInt(Math.min(all.length, 35) + 1), 1 + random.nextInt(30));
            draft.ready().toCompletableFuture().get();

            nodes.tell("a", new Save(at(index), GROUP, draft));

            StoredSnapshot stored = nodes.next(Saved.class).snapshot();
            made.get();
            assertEquals(SnapshotNodes.info(index, all), stored.info());
            nodes.tell("a", new Use(stored));
            nodes.tell("a", new Load(stored));
            assertEquals(
                    ByteString.fromArray(all),
                    ByteString.fromArray(
                            SnapshotNodes.all(nodes.next(Loaded.class).bytes())));
        }
    }

    @Test
    void producerBlocksOnAFullBufferUntilAbandoned() throws Exception {
        SnapshotDraft draft = new SnapshotDraft(100);
        CompletableFuture<Void> made = produce(draft, bytes(1, 1000), 0, 10);

        draft.ready().toCompletableFuture().get();
        draft.abandon();

        assertInstanceOf(
                CancellationException.class,
                assertThrows(ExecutionException.class, made::get).getCause());
        assertEquals(100, draft.lengthBytes());
    }

    @Test
    void failedProducerDoesNotBlockTheNextSnapshot() {
        SnapshotDraft draft = new SnapshotDraft(100);
        draft.add(ByteString.fromArray(bytes(1, 35)));
        nodes.tell("a", new Save(at(1), GROUP, draft));

        draft.fail(new IllegalStateException("a class has no id"));

        assertTrue(nodes.next(NotSaved.class).reason().contains("a class has no id"));
        nodes.keep("a", 2, bytes(2, 35));
    }

    @Test
    void producerIsCancelledIfTheStorageIsBusyOrStopped() {
        SnapshotDraft first = new SnapshotDraft(100);
        SnapshotDraft second = new SnapshotDraft(100);
        nodes.tell("a", new Save(at(1), GROUP, first));
        nodes.tell("a", new Save(at(2), GROUP, second));
        assertEquals(at(2), nodes.next(NotSaved.class).position());

        nodes.stop("a");

        for (SnapshotDraft draft : new SnapshotDraft[] {first, second}) {
            assertThrows(CancellationException.class, () -> draft.add(ByteString.fromArray(new byte[200])));
            assertEquals(Optional.empty(), draft.failure());
        }
    }
}
