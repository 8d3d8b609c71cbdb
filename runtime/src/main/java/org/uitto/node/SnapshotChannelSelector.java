package org.uitto.node;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.uitto.log.NodeId;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.log.store.SnapshotTransfer;
import org.uitto.log.store.SnapshotTransfer.Chunk;
import org.uitto.log.store.SnapshotTransfer.FetchChunk;

/**
 * Which way the pieces of a snapshot take to each node. {@code pekko.remote.artery.large-message-destinations} can give them a
 * connection of their own; if the other node's settings have none, or too small a frame for it, all that goes there is lost without
 * a word. So a piece that has to be sent twice takes the way of all other messages, and with it what follows of that snapshot.
 * Thread-safe.
 */
final class SnapshotChannelSelector {
    /** What was sent, without its bytes. */
    private record Piece(boolean isQuestion, SnapshotInfo info, long offset) {}

    private final Map<NodeId, Piece> last = new ConcurrentHashMap<>();
    private final Map<NodeId, SnapshotInfo> ordinary = new ConcurrentHashMap<>();

    /** Whether {@code message} is to go to {@code node} among all other messages. */
    boolean isOrdinary(NodeId node, SnapshotTransfer message) {
        Piece piece = piece(message);
        if (piece.equals(last.put(node, piece))) {
            ordinary.put(node, piece.info());
        }
        return piece.info().equals(ordinary.get(node));
    }

    private static Piece piece(SnapshotTransfer message) {
        return message instanceof FetchChunk question
                ? new Piece(true, question.info(), question.offset())
                : piece((Chunk) message);
    }

    private static Piece piece(Chunk chunk) {
        return new Piece(false, chunk.info(), chunk.offset());
    }
}
