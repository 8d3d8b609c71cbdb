package org.uitto.replicated.internal.compatibility;

import org.apache.pekko.actor.typed.ActorRef;

/** Decides which form of a message a peer can read. */
public final class OlderPeers {

    /**
     * Ends the name of every proxy, to tell it from those of earlier releases. A proxy speaks first, and its address is the
     * only part of a request in which old nodes accept something new. A proxy with this suffix skips unknown fields.
     */
    public static final String NAME_SUFFIX = "~v4~v3";

    /** Ends the name of a proxy from Uitto 0.9 on. */
    public static final String LATEST_SUFFIX = "~v9" + NAME_SUFFIX;

    private OlderPeers() {}

    /** Returns whether the actor system of {@code proxy} reads a direct reply in an envelope. */
    public static boolean readsEnvelopes(ActorRef<?> proxy) {
        return proxy.path().name().endsWith(LATEST_SUFFIX);
    }

    /** Returns whether {@code proxy} reads error codes and tagged fields, and acknowledges replies. */
    public static boolean isCurrent(ActorRef<?> proxy) {
        return proxy.path().name().endsWith(NAME_SUFFIX);
    }
}
