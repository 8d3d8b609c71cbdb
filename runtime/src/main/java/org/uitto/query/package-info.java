/**
 * The offsets of the Pekko Persistence Query plugin {@code uitto.query}, which reads the events of replicated actors and
 * entities. Needs {@code pekko-persistence-query} on the class path, which {@code uitto-runtime} does not bring in.
 */
@NullMarked
package org.uitto.query;

import org.jspecify.annotations.NullMarked;
