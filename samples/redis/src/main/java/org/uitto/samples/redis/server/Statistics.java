package org.uitto.samples.redis.server;

/** The counters shown by {@code INFO}. Confined to the {@link RedisServer}'s thread. */
final class Statistics {
    long connections;
    long refusedConnections;
    long commands;
    final CallCounts calls = new CallCounts();
    private long second;
    private long inThisSecond;
    private long inLastSecond;

    /** Counts a command. */
    void count(long nowMillis) {
        commands++;
        advanceTo(nowMillis / 1000);
        inThisSecond++;
    }

    private void advanceTo(long now) {
        if (now != second) {
            inLastSecond = now == second + 1 ? inThisSecond : 0;
            inThisSecond = 0;
            second = now;
        }
    }

    /** Returns the number of commands in the previous second. */
    long perSecond(long nowMillis) {
        advanceTo(nowMillis / 1000);
        return inLastSecond;
    }
}
