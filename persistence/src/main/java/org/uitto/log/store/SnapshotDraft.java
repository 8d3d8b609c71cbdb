package org.uitto.log.store;

import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Configuration;
import org.uitto.log.LogPosition;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.log.internal.SnapshotSum;
import org.uitto.log.store.SnapshotTask.NumberedPart;

/**
 * The bytes of a snapshot between the thread that makes them and the {@link SnapshotStorage}. Only so many are in memory: then their maker
 * waits for the disk. The front, which may say how many follow, is made last, and so the parts that hold it are stored last. Thread-safe.
 */
@InternalApi
public final class SnapshotDraft {
    private final int bufferBytes;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final SnapshotSum behindFront = new SnapshotSum();

    /** Until the draft is finished only its length counts. */
    private byte[] front = {};
    /** The first bytes behind the front, which share a part with it. */
    private ByteString besideFront = ByteString.emptyByteString();
    /** What is made, and not taken yet. */
    private ByteString waiting = ByteString.emptyByteString();

    private int takenFrontParts;
    private int takenLaterParts;
    private boolean isFinished;
    private boolean isAbandoned;
    private @Nullable Throwable failure;

    /** Tells the storage that there is news; null unless it waits for some. */
    private @Nullable Runnable wakesStorage;

    /** @param bufferBytes about how many bytes may wait for the disk */
    public SnapshotDraft(int bufferBytes) {
        this.bufferBytes = bufferBytes;
    }

    /** One that is finished. */
    public static SnapshotDraft of(ByteString bytes) {
        SnapshotDraft draft = new SnapshotDraft(Integer.MAX_VALUE);
        draft.add(bytes);
        draft.finish(new byte[0]);
        return draft;
    }

    /** Done when it is time to give this to the storage: it is finished, or its maker waits. Fails if the maker does before that. */
    public CompletionStage<Void> ready() {
        return ready;
    }

    /** The front will have so many bytes. Said before any are added. */
    public synchronized void leaveRoom(int frontBytes) {
        front = new byte[frontBytes];
    }

    /**
     * The next bytes behind the front. Waits while too many are not stored yet.
     *
     * @throws CancellationException if nobody wants them any more
     */
    public synchronized void add(ByteString bytes) {
        behindFront.add(bytes.getByteBuffers());
        waiting = waiting.concat(bytes);
        wakeStorage();
        // A storage that waits needs more for its next part, however small the buffer is.
        while (waiting.length() >= bufferBytes && wakesStorage == null && !isAbandoned) {
            ready.complete(null);
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("Interrupted while it waited for the disk", e);
            }
        }
        if (isAbandoned) {
            waiting = ByteString.emptyByteString();
            throw new CancellationException("The snapshot is not wanted any more");
        }
    }

    /** All was added, and this stands before it: as many bytes as there is {@linkplain #leaveRoom room} for. */
    public synchronized void finish(byte[] madeFront) {
        if (madeFront.length != front.length) {
            throw new IllegalArgumentException("There is room for " + front.length + " bytes, not " + madeFront.length);
        }
        front = madeFront.clone();
        isFinished = true;
        ready.complete(null);
        wakeStorage();
    }

    /** The bytes can't be made. */
    public synchronized void fail(Throwable cause) {
        failure = isAbandoned ? null : cause;
        ready.completeExceptionally(cause);
        wakeStorage();
    }

    /** Nobody will take what is left: its maker waits no more. */
    public synchronized void abandon() {
        isAbandoned = true;
        notifyAll();
    }

    /** How many bytes were made so far. */
    public synchronized long lengthBytes() {
        return front.length + behindFront.lengthBytes();
    }

    private void wakeStorage() {
        if (wakesStorage != null) {
            wakesStorage.run();
            wakesStorage = null;
        }
    }

    /**
     * The next part to be stored, if one is whole.
     *
     * @param partBytes the same each time
     * @param onNews if there is none yet, is run on any thread when it is worth asking again
     */
    synchronized Optional<NumberedPart> take(int partBytes, Runnable onNews) {
        int frontParts = (int) (((long) front.length + partBytes - 1) / partBytes);
        long roomBeside = (long) frontParts * partBytes - front.length - besideFront.length();
        besideFront = besideFront.concat(takeWaiting((int) roomBeside));
        notifyAll();
        if (waiting.length() >= partBytes || (isFinished && !waiting.isEmpty())) {
            takenLaterParts++;
            return Optional.of(new NumberedPart(frontParts + takenLaterParts, takeWaiting(partBytes)));
        } else if (isFinished && takenFrontParts < frontParts) {
            ByteString first = ByteString.fromArrayUnsafe(front).concat(besideFront);
            ByteString part = first.drop(takenFrontParts * partBytes).take(partBytes);
            takenFrontParts++;
            return Optional.of(new NumberedPart(takenFrontParts, part));
        }
        wakesStorage = onNews;
        return Optional.empty();
    }

    private ByteString takeWaiting(int count) {
        ByteString taken = waiting.take(count);
        waiting = waiting.drop(count);
        return taken;
    }

    /** Why its bytes could not be made, though they were wanted. */
    public synchronized Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /** The name of the snapshot that these bytes are; empty until all are made. */
    synchronized Optional<SnapshotInfo> named(LogPosition position, Configuration configuration) {
        return isFinished
                ? Optional.of(
                        new SnapshotInfo(position, configuration, lengthBytes(), behindFront.checksumBehind(front)))
                : Optional.empty();
    }
}
