package org.uitto.tools.commandline;

/** Starts threads that do not keep the process alive. */
public final class DaemonThreads {
    private DaemonThreads() {}

    /** Runs {@code task} on a new daemon thread, and returns the thread. */
    public static Thread start(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }
}
