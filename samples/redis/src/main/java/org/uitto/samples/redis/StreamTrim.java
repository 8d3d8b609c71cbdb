package org.uitto.samples.redis;

import java.util.List;

/**
 * What {@code XADD} and {@code XTRIM} are to leave of a stream.
 *
 * @param maxLength how many entries at most; -1 if it goes by {@code minId}
 * @param minId no entry before this one
 * @param isRough whether only whole nodes go
 * @param limit how many entries may go at most; 0 for any number
 */
@SuppressWarnings("ReferenceEquality") // What has changed is another object.
record StreamTrim(long maxLength, StreamId minId, boolean isRough, long limit) {
    static final StreamTrim NONE = new StreamTrim(Long.MAX_VALUE, StreamId.MIN, false, 0);

    private static final long NODES_AT_A_TIME = 100;
    private static final long MOST_AT_A_TIME = 1_000_000;

    /**
     * Options in front of an id or of the end.
     *
     * @param next the argument behind them
     */
    record Options(StreamTrim trim, boolean onlyExisting, int next) {}

    /** @param isAdding whether an id may follow, and the option of {@code XADD} */
    static Options parse(Call call, boolean isAdding) {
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
                boolean isRough = i + 2 < call.count() && call.is(i + 1, "~");
                i += isRough || (i + 2 < call.count() && call.is(i + 1, "=")) ? 2 : 1;
                trim = isByLength
                        ? new StreamTrim(notNegative(call, i, "MAXLEN"), StreamId.MIN, isRough, 0)
                        : new StreamTrim(-1, StreamId.exactly(call.arg(i)), isRough, 0);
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

    private static long notNegative(Call call, int index, String name) {
        long value = call.integer(index);
        if (value < 0) {
            throw new RedisError("ERR The " + name + " argument must be >= 0.");
        }
        return value;
    }

    private StreamTrim with(long wanted, boolean isAdding, long nodeEntries) {
        if (this == NONE && wanted > 0) {
            throw new RedisError("ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
        } else if (this == NONE && !isAdding) {
            throw new RedisError("ERR syntax error, XTRIM must be called with a trimming strategy");
        } else if (wanted >= 0 && !isRough) {
            throw new RedisError("ERR syntax error, LIMIT cannot be used without the special ~ option");
        } else if (!isRough) {
            return this;
        }
        long usual = nodeEntries <= 0
                ? MOST_AT_A_TIME / NODES_AT_A_TIME
                : Math.min(MOST_AT_A_TIME / NODES_AT_A_TIME, nodeEntries) * NODES_AT_A_TIME;
        return new StreamTrim(maxLength, minId, true, wanted >= 0 ? wanted : usual);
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
                return isRough || some == 0 ? rest : rest.withoutFirst(some);
            }
            rest = rest.withoutFirst(entries.size());
        }
        return rest;
    }
}
