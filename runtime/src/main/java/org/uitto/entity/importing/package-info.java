/**
 * Entities of Pekko Cluster Sharding become Uitto's, with all that has happened to them: {@link org.uitto.entity.importing.EntityImport} is the
 * door.
 *
 * <p>{@code EntityIds} lists the entities and {@code EntityTransfer} imports each: {@code OldJournal} and {@code OldSnapshots} read,
 * {@code SourceReader} forms batches and {@code ImportTarget} sends them. Each entity stores how far it was imported. Needs {@code
 * pekko-persistence-query} on the class path, and {@code pekko-persistence-typed} for typed adapters; {@code uitto-runtime} brings neither.
 */
@NullMarked
package org.uitto.entity.importing;

import org.jspecify.annotations.NullMarked;
