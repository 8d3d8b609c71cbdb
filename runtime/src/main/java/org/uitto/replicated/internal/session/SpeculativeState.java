package org.uitto.replicated.internal.session;

import java.util.Map;
import java.util.Set;
import org.uitto.log.Lineage;

/**
 * What is to be once the whole log is committed.
 *
 * @param state the state then
 * @param commands those that are in the log and not committed yet
 * @param sessions the owners of those that begin in what is not committed yet, by session
 * @param timeMillis the group's time then
 * @param lineage the group's lineage then
 */
public record SpeculativeState<State>(
        State state, Set<CommandKey> commands, Map<Long, Long> sessions, long timeMillis, Lineage lineage) {
    public SpeculativeState {
        commands = Set.copyOf(commands);
        sessions = Map.copyOf(sessions);
    }
}
