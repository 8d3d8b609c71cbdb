package org.uitto.testkit;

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
     * Creates the failure.
     *
     * @param original the complete plan of the seed
     * @param replayCall the call that replays the shrunk plan
     */
    TestKitFailure(String name, Finding finding, RunPlan original, RunPlan shrunk, Story story, String replayCall) {
        super(describe(name, finding, original, shrunk, story, replayCall), finding);
        this.what = String.valueOf(finding.getMessage());
        this.token = shrunk.token();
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

    private static String describe(
            String name, Finding finding, RunPlan original, RunPlan shrunk, Story story, String replayCall) {
        String shrinking = original.toString().equals(shrunk.toString())
                ? original.toString()
                : original + ", shrunk to " + shrunk;
        return finding.getMessage() + "\n\nSeed " + original.seed() + " of " + name + ": " + shrinking
                + ".\nTo replay exactly this run, on one thread: " + replayCall + "\n\n" + story.text();
    }
}
