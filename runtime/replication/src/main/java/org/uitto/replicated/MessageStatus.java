package org.uitto.replicated;

import java.time.Duration;
import java.util.List;
import org.uitto.kryo.KryoSerializable;

/**
 * The durable messages of one group that have not taken effect yet. The inbox of a shared log includes its scheduled calls that are due or have failed.
 *
 * @param outboxCount the messages that it has sent, and that the receiver's group has not stored yet
 * @param inboxCount the messages that it has stored and not handled yet, including the parked ones but not those in a stash
 * @param gapCount the losses after a recovery or a restore that no operator has discarded
 * @param oldestAge the time since the first message of the outbox or the inbox was sent; zero if both are empty
 * @param hasEverSent whether this group, or one that it was split from, has sent any message
 * @param problems the first ones of each kind
 */
public record MessageStatus(
        int outboxCount,
        int inboxCount,
        int parkedCount,
        int gapCount,
        Duration oldestAge,
        boolean hasEverSent,
        List<Problem> problems)
        implements KryoSerializable {
    /** The status of a group without messages. */
    public static final MessageStatus NONE = new MessageStatus(0, 0, 0, 0, Duration.ZERO, false, List.of());

    /** Copies the list. */
    public MessageStatus {
        problems = List.copyOf(problems);
    }

    /** The kind of a problem. */
    public enum Kind {
        /** The handler has failed, and is called again after a backoff. */
        RETRYING,
        /** The message waits for an operator, and so do the later ones from its sender to its receiver. */
        PARKED,
        /** The receiver's group cannot be reached, or refuses messages. The relay keeps trying. */
        UNDELIVERED,
        /** A recovery or a restore has lost the log entries of one side. */
        GAP
    }

    /**
     * A message that is delayed, or a gap.
     *
     * @param id identifies it within its group
     * @param sender the name of an actor, or that of a type's first group, "/" and the entity id; empty for a gap, like the next two
     * @param receiver for a scheduled call, which has no sender, its name
     */
    public record Problem(String id, Kind kind, String sender, String receiver, String messageClass, String error) {}
}
