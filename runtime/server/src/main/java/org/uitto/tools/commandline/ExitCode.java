package org.uitto.tools.commandline;

import org.uitto.replicated.ReplicationException;

/** The exit codes of the commands. */
public final class ExitCode {
    /** Success. */
    public static final int OK = 0;
    /** The command failed, a check did not pass, or the journal is corrupt. */
    public static final int FAILED = 1;
    /** The command line is invalid. */
    public static final int USAGE = 2;
    /** The configuration, the port or the data folder was rejected; nothing was started or changed. */
    public static final int REFUSED = 3;
    /** No leader accepted the command; it had no effect. */
    public static final int NO_LEADER = 4;
    /** Too many commands are pending; this one had no effect. */
    public static final int OVERLOADED = 5;
    /** The outcome is unknown: the command may or may not have taken effect. */
    public static final int UNKNOWN = 6;

    private ExitCode() {}

    /** Returns the exit code for {@code failure}. */
    public static int of(ReplicationException failure) {
        return switch (failure) {
            case ReplicationException.NotLeader _ -> NO_LEADER;
            case ReplicationException.Overloaded _ -> OVERLOADED;
            case ReplicationException.UnknownOutcome _ -> UNKNOWN;
            case ReplicationException.Rejected _ -> FAILED;
        };
    }
}
