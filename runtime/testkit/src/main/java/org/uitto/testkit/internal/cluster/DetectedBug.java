package org.uitto.testkit.internal.cluster;

import org.uitto.testkit.Story;
import org.uitto.testkit.TestKitFailure;
import org.uitto.testkit.internal.history.LinearizabilityVerdict;

/** A bug found in a replicated actor, with a message for its author. */
public final class DetectedBug extends AssertionError {
    private static final long serialVersionUID = 1L;

    /** The kind of bug. A shrunk run must show the same kind. */
    public enum Kind {
        EVENT_HANDLER_NOT_DETERMINISTIC,
        STATE_CHANGED,
        SIDE_EFFECT_BEFORE_COMMIT,
        REPLICAS_DIFFER,
        NOT_LINEARIZABLE,
        NO_ANSWER,
        NO_AGREEMENT,
        NOT_SERIALIZABLE,
        SCRIPT_FAILED,
        OTHER;

        /** Returns whether the bug may depend on the order of concurrent events. */
        public boolean dependsOnOrder() {
            return this == NOT_LINEARIZABLE || this == NO_AGREEMENT || this == SCRIPT_FAILED || this == OTHER;
        }
    }

    private final Kind kind;

    public DetectedBug(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public DetectedBug(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    /**
     * Returns whether the linearizability check of the actor {@code name} reached its step limit.
     *
     * @throws DetectedBug if the history is not linearizable
     */
    public static boolean isUndecided(String name, LinearizabilityVerdict verdict) {
        if (verdict instanceof LinearizabilityVerdict.Violation violation) {
            String part = violation.part().equals("") ? "" : " for " + violation.part();
            throw new DetectedBug(
                    Kind.NOT_LINEARIZABLE,
                    "The client history of " + name + part
                            + " is not linearizable: no order of the commands explains the replies. A reply was wrong, or an acknowledged command was lost. The longest order that explains replies:\n    "
                            + String.join("\n    ", violation.explained()) + "\n  and then none of these fits:\n    "
                            + String.join("\n    ", violation.stuck()));
        }
        return verdict instanceof LinearizabilityVerdict.Undecided;
    }

    /**
     * Returns whether {@code other}, from another run, is the same bug. Findings of kind {@code OTHER} are compared by
     * the start of their messages.
     */
    public boolean isSameBug(DetectedBug other) {
        return kind == other.kind && (kind != Kind.OTHER || messagePrefix().equals(other.messagePrefix()));
    }

    private String messagePrefix() {
        return String.valueOf(getMessage()).split(": ", 2)[0].replaceAll("[0-9]+", "");
    }

    /** Returns the message, or the location of an {@code assert} that has none. */
    private static String messageOf(Throwable failure) {
        if (failure.getMessage() != null) {
            return failure.getMessage();
        }
        StackTraceElement[] frames = failure.getStackTrace();
        return frames.length == 0 ? failure.toString() : failure + " at " + frames[0];
    }

    /**
     * Returns the finding that ended a run. An {@link AssertionError} from a handler is a finding, wherever it was
     * thrown.
     */
    public static DetectedBug in(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof DetectedBug finding) {
                return finding;
            } else if (each instanceof AssertionError) {
                return new DetectedBug(Kind.OTHER, messageOf(each), each);
            }
        }
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return new DetectedBug(Kind.OTHER, String.valueOf(cause.getMessage()), cause);
    }

    /**
     * Returns the failure that reports this finding to the user.
     *
     * @param original the complete plan of the seed
     * @param replayCall the call that replays the shrunk plan
     */
    public TestKitFailure toFailure(String name, RunPlan original, RunPlan shrunk, Story story, String replayCall) {
        String shrinking = original.toString().equals(shrunk.toString())
                ? original.toString()
                : original + ", shrunk to " + shrunk;
        String message = getMessage() + "\n\nSeed " + original.seed() + " of " + name + ": " + shrinking
                + ".\nTo replay exactly this run, on one thread: " + replayCall + "\n\n" + story.text();
        return new TestKitFailure(message, this, shrunk.token(), story);
    }
}
