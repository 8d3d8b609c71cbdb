package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.OrderStatisticTree;

/**
 * Implements {@code SCAN} and its variants over elements ordered by {@link Bytes#BY_HASH}. The cursor is the hash at
 * which the next page starts, so an element that exists throughout a scan is returned exactly once, whatever else
 * changes.
 */
public final class Scan {
    private static final int DEFAULT_COUNT = 10;

    private final long cursor;
    private long count = DEFAULT_COUNT;
    private Optional<Glob> match = Optional.empty();
    private Optional<Bytes> type = Optional.empty();

    /**
     * Parses the options.
     *
     * @param cursorAt the index of the cursor argument
     */
    Scan(CommandInvocation call, int cursorAt) {
        cursor = cursor(call.arg(cursorAt));
        for (int i = cursorAt + 1; i < call.count(); i += 2) {
            if (i + 1 == call.count()) {
                throw RedisError.syntax();
            } else if (call.is(i, "COUNT")) {
                count = call.integer(i + 1);
            } else if (call.is(i, "MATCH")) {
                match = Optional.of(call.glob(call.arg(i + 1)));
            } else if (call.is(i, "TYPE") && cursorAt == 1) {
                type = Optional.of(call.arg(i + 1));
            } else {
                throw RedisError.syntax();
            }
        }
        if (count < 1) {
            throw RedisError.syntax();
        }
        call.context().timer().expectWork(count);
    }

    public static long cursor(Bytes text) {
        try {
            return Long.parseUnsignedLong(text.toString());
        } catch (NumberFormatException _) {
            throw new RedisError("ERR invalid cursor");
        }
    }

    /** Returns the {@code TYPE} filter, if any. */
    Optional<Bytes> type() {
        return type;
    }

    /** @param toReply converts an element to its reply parts; empty to omit it */
    <V> Reply of(OrderStatisticTree<Bytes, V> tree, BiFunction<Bytes, V, List<Reply>> toReply) {
        return of(tree.size(), tree::from, toReply);
    }

    /** @param from returns an iterator that starts at a position */
    <V> Reply of(int size, IntFunction<Iterator<Map.Entry<Bytes, V>>> from, BiFunction<Bytes, V, List<Reply>> toReply) {
        List<Reply> page = new ArrayList<>();
        Iterator<Map.Entry<Bytes, V>> rest = from.apply(startPosition(size, from));
        long left = count;
        long next = 0;
        while (rest.hasNext()) {
            Map.Entry<Bytes, V> each = rest.next();
            long hash = Integer.toUnsignedLong(each.getKey().hash());
            if (left <= 0 && hash >= next) {
                return reply(hash, page);
            }
            if (match.isEmpty() || match.get().matches(each.getKey())) {
                page.addAll(toReply.apply(each.getKey(), each.getValue()));
            }
            left--;
            next = hash + 1; // Elements with the same hash must be on the same page.
        }
        return reply(0, page);
    }

    private static Reply reply(long next, List<Reply> page) {
        return Reply.array(Reply.of(Bytes.of(next)), Reply.array(page));
    }

    /** Returns the position of the first element whose hash is at least the cursor. */
    private <V> int startPosition(int size, IntFunction<Iterator<Map.Entry<Bytes, V>>> from) {
        int low = 0;
        int high = cursor == 0 ? 0 : size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Long.compareUnsigned(
                            Integer.toUnsignedLong(
                                    from.apply(middle).next().getKey().hash()),
                            cursor)
                    < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
