package org.uitto.kryo;

import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * Detects whether serialization is for a remote message or for storage. Pekko's own serializers serialize wrapped
 * values, such as that of a {@code StatusReply}, with the same call that a journal uses for an event, so this inspects
 * the stack. A stored value needs its schema, and Uitto 0.1 cannot read a message that has one. With the default
 * settings, this class is no longer called once the node runs a replica.
 */
final class SerializationPurpose {
    private static final String ENCODER = "org.apache.pekko.remote.artery.";

    /** The maximum number of stack frames between the remoting encoder and the serializer of a wrapped value. */
    private static final int MAX_FRAMES = 40;

    private final boolean hasRemoting;

    SerializationPurpose(ExtendedActorSystem system) {
        this.hasRemoting =
                !system.provider().getClass().getName().equals("org.apache.pekko.actor.LocalActorRefProvider");
    }

    /** Returns whether the current thread is serializing a remote message. */
    boolean isRemoteMessage() {
        return hasRemoting
                && StackWalker.getInstance()
                        .walk(frames -> frames.limit(MAX_FRAMES)
                                .anyMatch(frame -> frame.getClassName().startsWith(ENCODER)));
    }
}
