/** What an activation of an entity has of a Pekko actor: a reference, children, timers and a stash. */
@NullMarked
package org.uitto.entity.internal.actor;

import org.jspecify.annotations.NullMarked;
