package org.uitto.entity.internal.layout;

/**
 * The details of a split of all slices, which changes the place of a type. See {@code docs/internals/mechanisms/splitting.md#moving-a-type}.
 *
 * @param id distinguishes it from a move with the same number in a history that a restore has ended; never 0
 * @param log the group of the shared log that has the new group as a part; empty for a group of its own
 * @param sizeBytes the estimated size of the entities
 * @param release that of the application, which all nodes must run
 * @param refusal why it was cancelled; empty otherwise
 */
public record MoveDetails(long id, String log, long sizeBytes, long release, String refusal) {}
