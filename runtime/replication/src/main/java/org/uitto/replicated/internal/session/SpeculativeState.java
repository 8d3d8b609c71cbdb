package org.uitto.replicated.internal.session;

import org.uitto.log.Lineage;

/**
 * The start of a leader's speculation. It handles no command until the entries of earlier terms are committed, so it does not apply them ahead.
 *
 * @param state the committed state
 * @param timeMillis the time of the group after the whole log
 * @param lineage that of the whole log
 */
public record SpeculativeState<State>(State state, long timeMillis, Lineage lineage) {}
