/**
 * The roles of Raft as Pekko typed behaviors: {@code Recovering}, then {@code FollowerBehavior}, {@code
 * PreCandidateBehavior}, {@code CandidateBehavior} and {@code LeaderBehavior} in turns, and {@code Halted} when the disk or
 * an invariant fails. Each hears its inputs, has the rules of {@code org.uitto.core} decide, and has {@code RoleContext}
 * carry the decision out; changing role is returning the next behavior. {@code Writes}, {@code Outbox}, {@code TransitionEventHandler} and {@code
 * ElectionTimeout} each carry out a part of it: what is written, what is said, what follows for others, and the timer.
 *
 * <p>One actor owns the term, the vote, the log and the commit index of one group on one node. It may change with every release.
 */
@NullMarked
package org.uitto.role.internal;

import org.jspecify.annotations.NullMarked;
