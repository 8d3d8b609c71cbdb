package org.uitto.samples.redis;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntFunction;

/**
 * {@code SCAN} and the like: a part of what is in the order of {@link Bytes#BY_HASH}. The cursor is the hash at which the next part begins,
 * so whatever is there all the time is seen exactly once, however much changes meanwhile.
 */
final class Scan {
    private static final int DEFAULT_COUNT = 10;

    private final long cursor;
    private long count = DEFAULT_COUNT;
    private Optional<Glob> match = Optional.empty();
    private Optional<Bytes> type = Optional.empty();

    /**
     * Reads what the client wants.
     *
     * @param cursorAt which argument is the cursor
     */
    Scan(Call call, int cursorAt) {
        cursor = cursor(call.arg(cursorAt));
        for (int i = cursorAt + 1; i < call.count(); i += 2) {
            if (i + 1 == call.count()) {
                throw RedisError.syntax();
            } else if (call.is(i, "COUNT")) {
                count = call.integer(i + 1);
            } else if (call.is(i, "MATCH")) {
                match = Optional.of(new Glob(call.arg(i + 1)));
            } else if (call.is(i, "TYPE") && cursorAt == 1) {
                type = Optional.of(call.arg(i + 1));
            } else {
                throw RedisError.syntax();
            }
        }
        if (count < 1) {
            throw RedisError.syntax();
        }
    }

    static long cursor(Bytes text) {
        try {
            return Long.parseUnsignedLong(text.toString());
        } catch (NumberFormatException e) {
            throw new RedisError("ERR invalid cursor");
        }
    }

    /** The type that is asked for, if any. */
    Optional<Bytes> type() {
        return type;
    }

    /** @param shown what the client sees of an element; nothing if it is left out */
    <V> Reply of(Tree<Bytes, V> tree, BiFunction<Bytes, V, List<Reply>> shown) {
        return of(tree.size(), tree::from, shown);
    }

    /** @param from gives the elements from a position on */
    <V> Reply of(int size, IntFunction<Iterator<Map.Entry<Bytes, V>>> from, BiFunction<Bytes, V, List<Reply>> shown) {
        List<Reply> part = new ArrayList<>();
        Iterator<Map.Entry<Bytes, V>> rest = from.apply(beginning(size, from));
        long left = count;
        long next = 0;
        while (rest.hasNext()) {
            Map.Entry<Bytes, V> each = rest.next();
            long hash = Integer.toUnsignedLong(each.getKey().hash());
            if (left <= 0 && hash >= next) {
                return reply(hash, part);
            }
            if (match.isEmpty() || match.get().matches(each.getKey())) {
                part.addAll(shown.apply(each.getKey(), each.getValue()));
            }
            left--;
            next = hash + 1; // Those of one hash belong together.
        }
        return reply(0, part);
    }

    private static Reply reply(long next, List<Reply> part) {
        return Reply.array(Reply.of(Bytes.of(next)), Reply.array(part));
    }

    /** The position of the first one whose hash is the cursor or more. */
    private <V> int beginning(int size, IntFunction<Iterator<Map.Entry<Bytes, V>>> from) {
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
