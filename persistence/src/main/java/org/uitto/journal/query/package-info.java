/**
 * The Pekko Persistence Query plugin and the durable state store plugin of the embedded journal. Both need
 * {@code pekko-persistence-query}. Applications use the classes in {@code javadsl} or {@code scaladsl}.
 */
@NullMarked
package org.uitto.journal.query;

import org.jspecify.annotations.NullMarked;
