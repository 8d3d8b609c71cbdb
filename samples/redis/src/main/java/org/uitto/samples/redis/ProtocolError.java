package org.uitto.samples.redis;

/** What a client has sent is not Redis' protocol: it is told so, and its connection is closed. */
final class ProtocolError extends Exception {
    private static final long serialVersionUID = 1;

    ProtocolError(String what) {
        super("ERR Protocol error: " + what, null, false, false);
    }
}
