package org.uitto.replicated.internal.events;

import java.time.Duration;
import java.util.Optional;
import org.uitto.history.HistoryStore;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/**
 * Whether a replica keeps the events of its group when its log is compacted.
 *
 * @param isOn whether it does
 * @param keep how long they stay; empty for ever
 * @param others where those are found that it has not seen itself
 */
public record EventRetention(boolean isOn, Optional<Duration> keep, String persistenceId, Optional<EventPages> others) {
    /** Events go with the log. */
    public static final EventRetention OFF = new EventRetention(false, Optional.empty(), "", Optional.empty());

    /** The persistence id under which a journal keeps the events of {@code group} that {@code node} has seen. */
    public static String persistenceId(GroupId group, NodeId node) {
        return HistoryStore.persistenceId(group, node);
    }
}
