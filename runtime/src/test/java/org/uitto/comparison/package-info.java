/**
 * The comparison of Uitto with Pekko's {@code EventSourcedBehavior} under Cluster Sharding.
 *
 * <p>To cover another feature, add an action to {@code Script.Action} and a case to {@code ScriptedEntity}. To cover
 * an intended difference that no longer exists, delete it from {@code Difference} and from the migration guide.
 */
@NullMarked
package org.uitto.comparison;

import org.jspecify.annotations.NullMarked;
