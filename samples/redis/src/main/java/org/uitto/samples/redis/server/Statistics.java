package org.uitto.samples.redis.server;

import java.util.List;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.replica.KeyspaceStatistics;

/** The counters shown by {@code INFO}, {@code SLOWLOG} and {@code LATENCY}. Confined to the {@link RedisServer}'s thread. */
final class Statistics {
    long connections;
    long refusedConnections;
    long commands;
    final CallCounts calls = new CallCounts();
    final KeyspaceStatistics keyspace = new KeyspaceStatistics();
    final SlowLog slowLog = new SlowLog();
    final LatencyMonitor latency = new LatencyMonitor();
    private long second;
    private long inThisSecond;
    private long inLastSecond;

    /** Counts a command. */
    void count(long nowMillis) {
        commands++;
        advanceTo(nowMillis / 1000);
        inThisSecond++;
    }

    /** Records a command that has completed, and its execution time. */
    void executed(Client client, Command command, List<Bytes> arguments, Reply reply, long micros) {
        calls.executed(command.name(), reply, micros);
        slowLog.record(client, command, arguments, micros);
        latency.record(command, micros);
    }

    /** Implements {@code CONFIG RESETSTAT}. */
    void reset() {
        calls.reset();
        keyspace.reset();
        commands = 0;
        refusedConnections = 0;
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
