package org.uitto.samples.redis;

/** What {@code INFO} counts. Belongs to the {@link RedisServer}. */
final class Statistics {
    long connections;
    long refusedConnections;
    long commands;
    final CallCounts calls = new CallCounts();
    private long second;
    private long inThisSecond;
    private long inLastSecond;

    /** A command has come. */
    void count(long nowMillis) {
        commands++;
        goOn(nowMillis / 1000);
        inThisSecond++;
    }

    private void goOn(long now) {
        if (now != second) {
            inLastSecond = now == second + 1 ? inThisSecond : 0;
            inThisSecond = 0;
            second = now;
        }
    }

    /** How many commands came in the second before this one. */
    long perSecond(long nowMillis) {
        goOn(nowMillis / 1000);
        return inLastSecond;
    }
}
