package org.uitto.log.store;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Configuration;
import org.uitto.log.LogPosition;
import org.uitto.log.SnapshotChecksum;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.store.SnapshotTask.NumberedPart;
import org.uitto.log.store.internal.ManifestPrefix;

/**
 * A bounded pipe that carries a snapshot from the thread that serializes it to the {@link SnapshotStorage}. The
 * producer blocks while the buffer is full. The header, which may contain the length of the body, is produced last, so
 * the parts that contain it are stored last. Thread-safe.
 */
@InternalApi
public final class SnapshotDraft {
    private final int bufferBytes;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final SnapshotChecksum bodySum = new SnapshotChecksum();

    /** Until the draft is finished, only its length is meaningful. */
    private byte[] header = {};
    /** The first bytes of the body, which share a part with the header. */
    private ByteString bodyPrefix = ByteString.emptyByteString();
    /** The bytes that have been produced but not taken. */
    private ByteString buffered = ByteString.emptyByteString();

    /** The whole snapshot; see {@link #contents}. */
    private @Nullable SnapshotBytes contents;

    private int takenHeaderParts;
    private int takenBodyParts;
    private boolean isFinished;
    private boolean isAbandoned;
    private @Nullable Throwable failure;

    /** Notifies the storage of progress; null unless it is waiting. */
    private @Nullable Runnable storageCallback;

    /**
     * Creates an empty draft.
     *
     * @param bufferBytes the approximate number of bytes that may wait for the disk
     */
    public SnapshotDraft(int bufferBytes) {
        this.bufferBytes = bufferBytes;
    }

    /** Returns a finished draft of {@code bytes}. */
    public static SnapshotDraft of(ByteString bytes) {
        SnapshotDraft draft = new SnapshotDraft(Integer.MAX_VALUE);
        draft.add(bytes);
        draft.finish(new byte[0]);
        return draft;
    }

    /**
     * Returns a stage that completes when the draft should be passed to the storage: it is finished, or its buffer is
     * full. Fails if the producer fails before that.
     */
    public CompletionStage<Void> ready() {
        return ready;
    }

    /** Reserves {@code frontBytes} for the header. Must be called before any bytes are added. */
    public synchronized void leaveRoom(int frontBytes) {
        header = new byte[frontBytes];
    }

    /**
     * Appends bytes to the body, and blocks while the buffer is full.
     *
     * @throws CancellationException if the snapshot has been abandoned
     */
    public synchronized void add(ByteString bytes) {
        bodySum.add(bytes.getByteBuffers());
        buffered = buffered.concat(bytes);
        wakeStorage();
        // A waiting storage needs more bytes for its next part, however small the buffer is.
        while (buffered.length() >= bufferBytes && storageCallback == null && !isAbandoned) {
            ready.complete(null);
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("Interrupted while waiting for a snapshot to be written to disk", e);
            }
        }
        if (isAbandoned) {
            buffered = ByteString.emptyByteString();
            throw new CancellationException("Writing the snapshot was canceled, because it is no longer needed");
        }
    }

    /** Completes the draft with its header, which must have the {@linkplain #leaveRoom reserved} length. */
    public synchronized void finish(byte[] finalHeader) {
        if (finalHeader.length != header.length) {
            throw new IllegalArgumentException(
                    "The snapshot header must have " + header.length + " bytes, not " + finalHeader.length);
        }
        header = finalHeader.clone();
        if (buffered.length() == bodySum.lengthBytes()) {
            contents = new SnapshotBytes.Held(ByteString.fromArrayUnsafe(header).concat(buffered));
        }
        isFinished = true;
        ready.complete(null);
        wakeStorage();
    }

    /** Reports that the snapshot cannot be serialized. */
    public synchronized void fail(Throwable cause) {
        failure = isAbandoned ? null : cause;
        ready.completeExceptionally(cause);
        wakeStorage();
    }

    /** Abandons the draft and unblocks the producer. */
    public synchronized void abandon() {
        isAbandoned = true;
        notifyAll();
    }

    /** Returns the number of bytes produced so far. */
    public synchronized long lengthBytes() {
        return header.length + bodySum.lengthBytes();
    }

    /** Returns the size of the header. */
    public synchronized int headerBytes() {
        return header.length;
    }

    /** Returns the snapshot, which must have been stored. It stays in memory only if the buffer had all of it. */
    public synchronized SnapshotBytes contents() {
        return Objects.requireNonNull(contents);
    }

    synchronized void onStored(SnapshotBytes onDisk) {
        contents = contents == null ? onDisk : contents;
    }

    private void wakeStorage() {
        if (storageCallback != null) {
            storageCallback.run();
            storageCallback = null;
        }
    }

    /**
     * Removes the next part to store, if one is complete.
     *
     * @param partBytes the part size; the same in every call
     * @param onProgress if no part is complete, runs on any thread when there may be one
     */
    synchronized Optional<NumberedPart> take(int partBytes, Runnable onProgress) {
        int headerParts = (int) (((long) header.length + partBytes - 1) / partBytes);
        long prefixCapacity = (long) headerParts * partBytes - header.length - bodyPrefix.length();
        bodyPrefix = bodyPrefix.concat(takeBuffered((int) prefixCapacity));
        notifyAll();
        if (buffered.length() >= partBytes || (isFinished && !buffered.isEmpty())) {
            takenBodyParts++;
            return Optional.of(new NumberedPart(headerParts + takenBodyParts, takeBuffered(partBytes)));
        } else if (isFinished && takenHeaderParts < headerParts) {
            ByteString first = ByteString.fromArrayUnsafe(header).concat(bodyPrefix);
            ByteString part = first.drop(takenHeaderParts * partBytes).take(partBytes);
            takenHeaderParts++;
            return Optional.of(new NumberedPart(takenHeaderParts, part));
        }
        storageCallback = onProgress;
        return Optional.empty();
    }

    private ByteString takeBuffered(int count) {
        ByteString taken = buffered.take(count);
        buffered = buffered.drop(count);
        return taken;
    }

    /** Returns why serialization failed, unless the draft had been abandoned. */
    public synchronized Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /** Returns the description of the snapshot; empty until the draft is finished. */
    synchronized Optional<SnapshotInfo> info(LogPosition position, Configuration configuration) {
        return isFinished
                ? Optional.of(
                        new SnapshotInfo(position, configuration, lengthBytes(), bodySum.checksumWithPrefix(header)))
                : Optional.empty();
    }

    /** Returns the manifest in the header of the finished draft. */
    synchronized Optional<ByteString> manifest() {
        return new ManifestPrefix().add(ByteString.fromArrayUnsafe(header)).manifest();
    }
}
