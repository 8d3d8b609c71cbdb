package org.uitto.pieces;

import java.util.ArrayList;
import java.util.List;

/**
 * How far one message has come on its way. Nothing leaves before the other side has said that it has room, and then a few pieces at a time.
 * What gets lost is sent again from where the other side has got to. Not thread-safe.
 */
final class OutgoingTransfer {
    /** What is to be sent now: some bytes, or none to ask how far the other side is. */
    record Part(int offset, int lengthBytes) {}

    private final int totalBytes;
    private final int pieceBytes;
    private final int windowBytes;
    private int heardTo;
    private int sentTo;
    private boolean isAwaited;

    /** @param pieces how many may be under way */
    OutgoingTransfer(int totalBytes, int pieceBytes, int pieces) {
        this.totalBytes = totalBytes;
        this.pieceBytes = pieceBytes;
        this.windowBytes = pieceBytes * pieces;
    }

    /** Asks how far the other side is: at the beginning, and when nothing is heard. Nothing else is sent until it answers. */
    Part question() {
        isAwaited = false;
        return new Part(heardTo, 0);
    }

    /** All that there is room for on the way. */
    List<Part> next() {
        List<Part> parts = new ArrayList<>();
        while (isAwaited && sentTo < totalBytes && sentTo - heardTo < windowBytes) {
            Part part = new Part(sentTo, Math.min(pieceBytes, totalBytes - sentTo));
            parts.add(part);
            sentTo += part.lengthBytes();
        }
        return parts;
    }

    /** The other side has all before {@code upTo}. Returns whether that is news. */
    boolean heard(int upTo) {
        if (upTo < heardTo || upTo > totalBytes) {
            return false; // Late.
        }
        boolean isNews = upTo > heardTo || !isAwaited;
        boolean isLost = !isAwaited && upTo == heardTo; // Else an answer was only slow, and all may yet arrive.
        heardTo = upTo;
        sentTo = isLost ? upTo : Math.max(sentTo, upTo);
        isAwaited = true;
        return isNews;
    }

    /** Whether the other side has all of it. */
    boolean hasArrived() {
        return heardTo == totalBytes;
    }
}
