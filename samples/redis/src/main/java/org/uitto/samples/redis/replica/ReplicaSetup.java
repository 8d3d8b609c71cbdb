package org.uitto.samples.redis.replica;

import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.types.Keyspace;

/**
 * The parameters of a {@link ReplicatedRedis}.
 *
 * @param node this node
 * @param commands the commands on the keyspace
 * @param isSharded whether the keys are spread over several groups
 * @param isFull whether a state has reached the memory limit
 * @param clock returns the time in epoch milliseconds, but never less than its argument
 */
public record ReplicaSetup(
        String node,
        CommandTable commands,
        boolean isSharded,
        Predicate<Keyspace> isFull,
        LongUnaryOperator clock,
        KeyspaceStatistics statistics) {}
