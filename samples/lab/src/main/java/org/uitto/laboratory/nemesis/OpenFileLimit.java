package org.uitto.laboratory.nemesis;

/** Changes the limit of open files of a running process. */
final class OpenFileLimit {
    /** The standard streams use all descriptors below this limit. Those above it that are open remain usable. */
    private static final String EXHAUSTED = "3";

    private OpenFileLimit() {}

    /** Checks that limits can be changed on this machine. */
    static void check() throws UnsupportedFaultException {
        try {
            ExternalCommand.run("prlimit", "--nofile");
        } catch (UnsupportedFaultException e) {
            throw new UnsupportedFaultException("cannot change limits (needs package util-linux): " + e.getMessage());
        }
    }

    /** Keeps the process from opening anything, and returns the action that restores its limit if it still runs. */
    static Runnable exhaust(long pid) {
        String process = "--pid=" + pid;
        if (pid == 0) {
            return () -> {}; // The node is down. To prlimit, 0 means its own process.
        }
        String before = ExternalCommand.mustRun("prlimit", process, "--nofile", "--noheadings", "--output=SOFT");
        ExternalCommand.mustRun("prlimit", process, "--nofile=" + EXHAUSTED + ":");
        return () -> ExternalCommand.tryToRun("prlimit", process, "--nofile=" + before + ":");
    }
}
