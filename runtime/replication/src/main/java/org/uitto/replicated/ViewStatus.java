package org.uitto.replicated;

import java.util.Optional;

/**
 * The status of one view, or of the index of a {@linkplain #isUnique unique constraint}, in one replica of an entity group.
 *
 * @param builtPercent the share of the group's slices whose rows are built, from 0 to 100. The view serves queries only at 100
 * @param problem what an operator or a developer has to correct, if anything
 * @param isRebuilding whether the replica has yet to build or check a view that it had before its start. Its node is not ready meanwhile
 */
public record ViewStatus(
        String entityType, String name, int version, int builtPercent, Optional<String> problem, boolean isRebuilding) {
    /** The prefix of the name of a unique constraint. The name of a view has no colon. */
    public static final String UNIQUE_PREFIX = "unique:";

    /** Returns whether this is the status of a unique constraint. */
    public boolean isUnique() {
        return name.startsWith(UNIQUE_PREFIX);
    }

    /** Returns whether the replica serves queries of the view. */
    public boolean isServed() {
        return builtPercent == 100 && problem.isEmpty();
    }

    /** Returns a description for operators and callers. */
    public String text() {
        return (isUnique() ? "unique constraint " + name.substring(UNIQUE_PREFIX.length()) : "view " + name)
                + " (version " + version + ") of " + entityType + " "
                + problem.orElse(builtPercent < 100 ? "is being built: " + builtPercent + " %" : "is ready");
    }
}
