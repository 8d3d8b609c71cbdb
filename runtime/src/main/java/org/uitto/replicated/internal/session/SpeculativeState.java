package org.uitto.replicated.internal.session;

import java.util.Map;
import java.util.Set;
import org.uitto.log.Lineage;

/**
 * The result of applying the whole log, including its uncommitted entries.
 *
 * @param state the resulting state
 * @param commands the uncommitted commands
 * @param sessions the owners of the uncommitted sessions, by session id
 * @param timeMillis the resulting time of the group
 * @param lineage the resulting lineage
 */
public record SpeculativeState<State>(
        State state, Set<CommandKey> commands, Map<Long, Long> sessions, long timeMillis, Lineage lineage) {
    public SpeculativeState {
        commands = Set.copyOf(commands);
        sessions = Map.copyOf(sessions);
    }
}
