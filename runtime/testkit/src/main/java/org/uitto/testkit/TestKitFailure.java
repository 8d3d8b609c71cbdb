package org.uitto.testkit;

import org.apache.pekko.annotation.InternalApi;

/**
 * Signals that the test kit has found a bug in a replicated actor. The message describes the bug, tells how to replay
 * the run, and shows its sequence diagram.
 */
public final class TestKitFailure extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final String what;
    private final String token;
    private final transient Story story;

    /**
     * Creates the failure from the finding that caused it.
     *
     * @hidden
     */
    @InternalApi
    public TestKitFailure(String message, Throwable finding, String token, Story story) {
        super(message, finding);
        this.what = String.valueOf(finding.getMessage());
        this.token = token;
        this.story = story;
    }

    /** Returns the description of the bug. */
    public String what() {
        return what;
    }

    /** Returns the token with which {@link ReplicatedTestKit#replay} repeats the shrunk run. */
    public String token() {
        return token;
    }

    /** Returns the sequence diagram of the shrunk run. */
    public Story story() {
        return story;
    }
}
