package org.uitto.replicated;

import java.util.Optional;

/**
 * The status of one view in one replica of an entity group.
 *
 * @param builtPercent the share of the group's slices whose rows are built, from 0 to 100. The view serves queries only at 100
 * @param problem what an operator or a developer has to correct, if anything
 * @param isRebuilding whether the replica has yet to build or check a view that it had before its start. Its node is not ready meanwhile
 */
public record ViewStatus(
        String entityType, String name, int version, int builtPercent, Optional<String> problem, boolean isRebuilding) {
    /** Creates the status of a view that is not being rebuilt. */
    public ViewStatus(String entityType, String name, int version, int builtPercent, Optional<String> problem) {
        this(entityType, name, version, builtPercent, problem, false);
    }

    /** Returns whether the replica serves queries of the view. */
    public boolean isServed() {
        return builtPercent == 100 && problem.isEmpty();
    }

    /** Returns a description for operators and callers. */
    public String text() {
        return "view " + name + " (version " + version + ") of " + entityType + " "
                + problem.orElse(builtPercent < 100 ? "is being built: " + builtPercent + " %" : "is ready");
    }
}
