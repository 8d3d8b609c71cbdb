package org.uitto.log.store;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.util.ByteString;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.store.SnapshotStorage.Piece;
import org.uitto.log.store.SnapshotStorage.ReadPiece;
import scala.concurrent.Await;
import scala.jdk.javaapi.DurationConverters;
import scala.jdk.javaapi.FutureConverters;

/**
 * A snapshot that is too large to hold in memory, and is read from its storage part by part. Readers use managed
 * blocking, so the storage can reply even if it shares their dispatcher.
 */
record DiskBackedSnapshot(SnapshotInfo info, ActorRef storage) implements SnapshotBytes {
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(1);

    @Override
    public long lengthBytes() {
        return info.lengthBytes();
    }

    @Override
    public InputStream from(long offset) {
        return new Reader(offset);
    }

    private ByteString chunkAt(long offset) throws IOException {
        CompletionStage<Object> reply = Patterns.askWithReplyTo(
                storage,
                replyTo -> new ReadPiece(info, offset, Integer.MAX_VALUE, false, Adapter.toTyped(replyTo)),
                READ_TIMEOUT);
        ByteString bytes;
        try {
            bytes = ((Piece) Await.result(FutureConverters.asScala(reply), DurationConverters.toScala(READ_TIMEOUT)))
                    .bytes();
        } catch (TimeoutException e) {
            throw new IOException("The snapshot store did not reply to the read at byte " + offset + " of " + info, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while reading byte " + offset + " of " + info, e);
        }
        if (bytes.isEmpty()) {
            throw new IOException("The snapshot store no longer has byte " + offset + " of " + info);
        }
        return bytes;
    }

    private final class Reader extends InputStream {
        private long nextOffset;
        private ByteString chunk = ByteString.emptyByteString();

        Reader(long offset) {
            this.nextOffset = offset;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int offset, int count) throws IOException {
            if (count > 0 && chunk.isEmpty()) {
                if (nextOffset >= lengthBytes()) {
                    return -1;
                }
                chunk = chunkAt(nextOffset);
                nextOffset += chunk.length();
            }
            int copied = chunk.copyToArray(target, offset, count);
            chunk = chunk.drop(copied);
            return copied;
        }
    }
}
