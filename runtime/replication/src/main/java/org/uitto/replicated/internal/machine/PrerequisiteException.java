package org.uitto.replicated.internal.machine;

/**
 * Discards a decision whose events show that another command must come first. The leader handles that, and then the command again. See also
 * {@link StateMachine#prerequisite}, for a need that is known before the handler runs.
 */
public final class PrerequisiteException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Object prerequisite;

    public PrerequisiteException(Object prerequisite) {
        super(null, null, false, false);
        this.prerequisite = prerequisite;
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // The outermost state machine takes any object.
    public <Command> Command prerequisite() {
        return (Command) prerequisite;
    }
}
