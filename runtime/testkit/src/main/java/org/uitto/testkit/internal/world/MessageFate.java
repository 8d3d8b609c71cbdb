package org.uitto.testkit.internal.world;

/** A delivery outcome in the simulated network. A message may have several, such as duplicated and overtaken. */
public enum MessageFate {
    /** The message was sent. */
    SENT,
    /** The message, or a duplicate, was delivered. */
    DELIVERED,
    /** The message was dropped at random. */
    LOST,
    /** The message was duplicated. */
    DUPLICATED,
    /** The message was delayed beyond the normal range. */
    SLOW,
    /** The message arrived after a later one on the same link. */
    OVERTAKEN,
    /** A partition blocked the message, when it was sent or in flight. */
    CUT,
    /** The receiver was down when the message arrived. */
    RECEIVER_DOWN,
    /** The sender had already crashed, in the middle of the step that sent the message. */
    SENDER_DEAD
}
