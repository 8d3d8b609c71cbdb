package org.uitto.replicated.internal.protocol;

import org.uitto.log.Lineage;

/**
 * Describes the replica that sent a page of events.
 *
 * @param lineage of the entries that the replica has applied
 * @param isCurrent whether the replica has a leader and knows that no later history follows in its log
 */
public record EventPageSenderInfo(Lineage lineage, boolean isCurrent) {
    /** The origin of a plain page. */
    public static final EventPageSenderInfo UNKNOWN = new EventPageSenderInfo(Lineage.UNKNOWN, false);
}
