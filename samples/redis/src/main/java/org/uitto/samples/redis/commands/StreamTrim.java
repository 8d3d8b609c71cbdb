package org.uitto.samples.redis.commands;

import java.util.List;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.types.ReplicatedConfig;
import org.uitto.samples.redis.types.Stream;
import org.uitto.samples.redis.types.StreamId;
import org.uitto.samples.redis.types.StreamNode;

/**
 * The trimming options of {@code XADD} and {@code XTRIM}.
 *
 * @param maxLength the maximum number of entries; -1 to trim by {@code minId}
 * @param minId the lowest id to keep
 * @param isApproximate whether only whole nodes are removed
 * @param limit the maximum number of entries to remove; 0 for no limit
 */
@SuppressWarnings("ReferenceEquality") // A changed value is a different instance.
record StreamTrim(long maxLength, StreamId minId, boolean isApproximate, long limit) {
    static final StreamTrim NONE = new StreamTrim(Long.MAX_VALUE, StreamId.MIN, false, 0);

    private static final long DEFAULT_LIMIT_NODES = 100;
    private static final long MAX_DEFAULT_LIMIT = 1_000_000;

    /**
     * The options before the id, or before the end of the command.
     *
     * @param next the index of the first argument after them
     */
    record Options(StreamTrim trim, boolean onlyExisting, int next) {}

    /** @param isAdding whether the command is {@code XADD}, which has an id and one more option */
    static Options parse(CommandInvocation call, boolean isAdding) {
        StreamTrim trim = NONE;
        long limit = -1;
        boolean onlyExisting = false;
        int i = 2;
        for (; i < call.count() && !(isAdding && call.is(i, "*")); i++) {
            boolean isMore = i + 1 < call.count();
            if (isMore && (call.is(i, "MAXLEN") || call.is(i, "MINID"))) {
                if (trim != NONE) {
                    throw new RedisError(
                            "ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
                }
                boolean isByLength = call.is(i, "MAXLEN");
                boolean isApproximate = i + 2 < call.count() && call.is(i + 1, "~");
                i += isApproximate || (i + 2 < call.count() && call.is(i + 1, "=")) ? 2 : 1;
                trim = isByLength
                        ? new StreamTrim(notNegative(call, i, "MAXLEN"), StreamId.MIN, isApproximate, 0)
                        : new StreamTrim(-1, StreamId.exactly(call.arg(i)), isApproximate, 0);
            } else if (isMore && call.is(i, "LIMIT")) {
                limit = notNegative(call, ++i, "LIMIT");
            } else if (isAdding && call.is(i, "NOMKSTREAM")) {
                onlyExisting = true;
            } else if (isAdding) {
                break;
            } else {
                throw RedisError.syntax();
            }
        }
        return new Options(
                trim.with(limit, isAdding, call.setting(ReplicatedConfig.STREAM_NODE_MAX_ENTRIES)), onlyExisting, i);
    }

    private static long notNegative(CommandInvocation call, int index, String name) {
        long value = call.integer(index);
        if (value < 0) {
            throw new RedisError("ERR The " + name + " argument must be >= 0.");
        }
        return value;
    }

    private StreamTrim with(long requested, boolean isAdding, long nodeEntries) {
        if (this == NONE && requested > 0) {
            throw new RedisError("ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
        } else if (this == NONE && !isAdding) {
            throw new RedisError("ERR syntax error, XTRIM must be called with a trimming strategy");
        } else if (requested >= 0 && !isApproximate) {
            throw new RedisError("ERR syntax error, LIMIT cannot be used without the special ~ option");
        } else if (!isApproximate) {
            return this;
        }
        long defaultLimit = nodeEntries <= 0
                ? MAX_DEFAULT_LIMIT / DEFAULT_LIMIT_NODES
                : Math.min(MAX_DEFAULT_LIMIT / DEFAULT_LIMIT_NODES, nodeEntries) * DEFAULT_LIMIT_NODES;
        return new StreamTrim(maxLength, minId, true, requested >= 0 ? requested : defaultLimit);
    }

    Stream apply(Stream stream) {
        Stream rest = stream;
        while (rest.length() > 0 && (maxLength < 0 || rest.length() > maxLength)) {
            StreamNode node = rest.nodes().at(0).getValue();
            List<StreamNode.Entry> entries = node.entries();
            if (limit > 0 && stream.length() - rest.length() + entries.size() > limit) {
                break;
            }
            boolean isWhole = maxLength < 0 ? node.last().isBefore(minId) : rest.length() - entries.size() >= maxLength;
            if (!isWhole) {
                int some = maxLength < 0 ? node.firstFrom(minId) : (int) (rest.length() - maxLength);
                return isApproximate || some == 0 ? rest : rest.withoutFirst(some);
            }
            rest = rest.withoutFirst(entries.size());
        }
        return rest;
    }
}
