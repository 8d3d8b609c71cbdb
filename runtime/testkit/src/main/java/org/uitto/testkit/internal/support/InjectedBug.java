package org.uitto.testkit.internal.support;

import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.internal.LogView;

/** Replaces the decisions of the Raft rules, to test that the invariant checks detect a bug. */
@FunctionalInterface
public interface InjectedBug {
    /** No bug. */
    InjectedBug NONE = (_, decision, _) -> decision;

    /**
     * Returns the transition to use instead of {@code decision}. {@code log} does not contain the decision's writes
     * yet.
     */
    Transition replace(RoleState before, Transition decision, LogView log);
}
