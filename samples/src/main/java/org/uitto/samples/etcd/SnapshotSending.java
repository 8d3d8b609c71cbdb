package org.uitto.samples.etcd;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.ibm.etcd.api.SnapshotResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CancellationException;

/** Sends a client the file that etcd would send it: a database, and behind it the hash by which tools know that it is whole. */
final class SnapshotSending {
    private static final int MESSAGE_BYTES = 64 * 1024;
    private static final long LOOK_AGAIN_MILLIS = 100;

    private final ServerCallStreamObserver<SnapshotResponse> call;
    private final Hasher hash = Hashing.sha256().newHasher();

    // Used by the one thread that sends.
    private ByteString.Output piece = ByteString.newOutput();
    private long unsentBytes;

    SnapshotSending(ServerCallStreamObserver<SnapshotResponse> call) {
        this.call = call;
        call.setOnReadyHandler(this::wake);
        call.setOnCancelHandler(this::wake);
    }

    private synchronized void wake() {
        notifyAll();
    }

    /** Sends it on a thread of its own, which waits while the client does not read. */
    void start(Store state) {
        Thread thread = new Thread(() -> send(state), "etcd-snapshot");
        thread.setDaemon(true);
        thread.start();
    }

    private void send(Store state) {
        try {
            DatabaseFile file = DatabaseContent.of(state);
            unsentBytes = file.bytes();
            file.writeTo(this::add);
            sendPiece();
            send(ByteString.copyFrom(hash.hash().asBytes()));
            call.onCompleted();
        } catch (CancellationException e) {
            // Nobody reads it any more.
        } catch (RuntimeException e) {
            call.onError(GrpcReplies.failure(e));
        }
    }

    private void add(byte[] pages) {
        hash.putBytes(pages);
        piece.write(pages, 0, pages.length);
        if (piece.size() >= MESSAGE_BYTES) {
            sendPiece();
        }
    }

    private void sendPiece() {
        unsentBytes -= piece.size();
        send(piece.toByteString());
        piece = ByteString.newOutput();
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
                wait(LOOK_AGAIN_MILLIS); // A client of JSON may be ready without a word.
            }
        } catch (InterruptedException e) {
            throw new CancellationException("Nobody interrupts this thread");
        }
        if (call.isCancelled()) {
            throw new CancellationException("The client has gone");
        }
    }
}
