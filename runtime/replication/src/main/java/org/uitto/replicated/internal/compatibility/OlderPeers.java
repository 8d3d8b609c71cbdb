package org.uitto.replicated.internal.compatibility;

import org.apache.pekko.actor.typed.ActorRef;

/** Decides which form of a message a peer can read. */
public final class OlderPeers {

    /**
     * Ends the name of every proxy, to tell it from those of earlier releases. A proxy speaks first, and its address is the
     * only part of a request in which old nodes accept something new. Later releases need no further suffix, because a proxy
     * with this one skips unknown fields.
     */
    public static final String NAME_SUFFIX = "~v4~v3";

    private OlderPeers() {}

    /** Returns whether {@code proxy} reads error codes and tagged fields, and acknowledges replies. */
    public static boolean isCurrent(ActorRef<?> proxy) {
        return proxy.path().name().endsWith(NAME_SUFFIX);
    }
}
