package org.uitto.kryo;

import com.typesafe.config.Config;
import org.apache.pekko.annotation.InternalApi;

/** How much one message to another node can carry, going by the settings. */
@InternalApi
public final class MessageRoom {
    /** The largest frame of Pekko remoting, which drops what is larger. */
    public static final String FRAME_SIZE = "pekko.remote.artery.advanced.maximum-frame-size";

    /** The largest message that is written or read. */
    public static final String MESSAGE_SIZE = "uitto.kryo.limits.max-message-bytes";

    /** What is left for the headers of Pekko remoting, and for what a message says beside what it carries. */
    public static final int HEADER_BYTES = 16 * 1024;

    private MessageRoom() {}

    /** How many bytes a message can carry: {@code wanted}, or fewer if that is too much for {@code config}. */
    public static int atMost(int wanted, Config config) {
        long frame = config.hasPath(FRAME_SIZE) ? config.getBytes(FRAME_SIZE) : Long.MAX_VALUE;
        long largest = Math.min(frame, config.getBytes(MESSAGE_SIZE));
        return (int) Math.max(1, Math.min(wanted, largest - HEADER_BYTES));
    }
}
