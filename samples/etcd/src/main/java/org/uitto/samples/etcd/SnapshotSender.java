package org.uitto.samples.etcd;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.ibm.etcd.api.SnapshotResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CancellationException;
import org.uitto.samples.etcd.database.DatabaseFile;

/**
 * Streams a snapshot to a client in etcd's format: a database file followed by its SHA-256 hash, which tools use to
 * verify it.
 */
final class SnapshotSender {
    private static final int MESSAGE_BYTES = 64 * 1024;
    private static final long POLL_MILLIS = 100;

    private final ServerCallStreamObserver<SnapshotResponse> call;
    private final Hasher hash = Hashing.sha256().newHasher();

    // Used only by the sending thread.
    private ByteString.Output chunk = ByteString.newOutput();
    private long unsentBytes;

    SnapshotSender(ServerCallStreamObserver<SnapshotResponse> call) {
        this.call = call;
        call.setOnReadyHandler(this::wake);
        call.setOnCancelHandler(this::wake);
    }

    private synchronized void wake() {
        notifyAll();
    }

    /** Sends {@code state} on a dedicated thread, which blocks while the client is not reading. */
    void start(Store state) {
        Thread.ofPlatform().daemon().name("etcd-snapshot").start(() -> send(state));
    }

    private void send(Store state) {
        try {
            DatabaseFile file = EtcdDatabaseExporter.of(state);
            unsentBytes = file.bytes();
            file.writeTo(this::add);
            sendChunk();
            send(ByteString.copyFrom(hash.hash().asBytes()));
            call.onCompleted();
        } catch (CancellationException _) {
            // The client has cancelled the call.
        } catch (RuntimeException e) {
            call.onError(GrpcReplies.failure(e));
        }
    }

    private void add(byte[] pages) {
        hash.putBytes(pages);
        chunk.write(pages, 0, pages.length);
        if (chunk.size() >= MESSAGE_BYTES) {
            sendChunk();
        }
    }

    private void sendChunk() {
        unsentBytes -= chunk.size();
        send(chunk.toByteString());
        chunk = ByteString.newOutput();
    }

    private void send(ByteString bytes) {
        awaitReader();
        call.onNext(SnapshotResponse.newBuilder()
                .setRemainingBytes(unsentBytes)
                .setBlob(bytes)
                .build());
    }

    private synchronized void awaitReader() {
        try {
            while (!call.isReady() && !call.isCancelled()) {
                wait(POLL_MILLIS); // A JSON client may become ready without a notification.
            }
        } catch (InterruptedException _) {
            throw new CancellationException("Snapshot sender interrupted unexpectedly");
        }
        if (call.isCancelled()) {
            throw new CancellationException("The client has disconnected");
        }
    }
}
