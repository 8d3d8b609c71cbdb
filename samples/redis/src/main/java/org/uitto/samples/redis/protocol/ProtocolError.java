package org.uitto.samples.redis.protocol;

/** A violation of the Redis protocol. The client gets an error reply, and its connection is closed. */
public final class ProtocolError extends Exception {
    private static final long serialVersionUID = 1;

    ProtocolError(String what) {
        super("ERR Protocol error: " + what, null, false, false);
    }
}
