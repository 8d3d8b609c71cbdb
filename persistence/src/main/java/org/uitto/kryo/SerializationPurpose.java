package org.uitto.kryo;

import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * Tells messages from what is stored. Pekko has its own serializers ask for the bytes of what they wrap, such as the value of a
 * {@code StatusReply}, in the same words in which a journal asks for those of an event.
 */
final class SerializationPurpose {
    private static final String ENCODER = "org.apache.pekko.remote.artery.";

    /** How far the encoder of a message is from the serializer of what is wrapped in it, at most. */
    private static final int DEPTH = 40;

    private final boolean isPresent;

    SerializationPurpose(ExtendedActorSystem system) {
        this.isPresent = !system.provider().getClass().getName().equals("org.apache.pekko.actor.LocalActorRefProvider");
    }

    /** Whether this thread is writing a message to another node. */
    boolean isWriting() {
        return isPresent
                && StackWalker.getInstance()
                        .walk(frames -> frames.limit(DEPTH)
                                .anyMatch(frame -> frame.getClassName().startsWith(ENCODER)));
    }
}
