package org.uitto.kryo;

import com.typesafe.config.Config;
import org.apache.pekko.annotation.InternalApi;

/** Computes the maximum payload of a remote message from the settings. */
@InternalApi
public final class MessageRoom {
    /** The setting for the maximum frame size of Pekko remoting, which drops larger messages. */
    public static final String FRAME_SIZE = "pekko.remote.artery.advanced.maximum-frame-size";

    /** The setting for the maximum size of a serialized message. */
    public static final String MESSAGE_SIZE = "uitto.kryo.limits.max-message-bytes";

    /** The bytes reserved for the headers of Pekko remoting and the other fields of a message. */
    public static final int HEADER_BYTES = 16 * 1024;

    private MessageRoom() {}

    /** Returns {@code wanted}, or the maximum payload that {@code config} allows if that is less. */
    public static int atMost(int wanted, Config config) {
        long frame = config.hasPath(FRAME_SIZE) ? config.getBytes(FRAME_SIZE) : Long.MAX_VALUE;
        long largest = Math.min(frame, config.getBytes(MESSAGE_SIZE));
        return (int) Math.max(1, Math.min(wanted, largest - HEADER_BYTES));
    }
}
