package org.uitto.replicated;

/**
 * A command that wraps another command for a part of a replicated actor, such as an entity. The reply-to reference is
 * taken from the wrapped command.
 */
public interface Envelope {
    /** Returns the wrapped command, which is not itself an envelope. */
    Object message();
}
