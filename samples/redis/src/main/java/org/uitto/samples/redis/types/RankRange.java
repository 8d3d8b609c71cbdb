package org.uitto.samples.redis.types;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.types.RedisSortedSet.Scored;

/**
 * A range of positions in a sorted set, from {@code start} inclusive to {@code end} exclusive. Rank, score and
 * lexicographic ranges are all resolved to this.
 */
public record RankRange(int start, int end) {
    /** The kind of bounds. */
    public enum By {
        RANK,
        SCORE,
        TEXT
    }

    /** Parsed bounds, which can be resolved against any set. */
    public interface Bounds {
        RankRange in(RedisSortedSet scores);
    }

    /**
     * Parses the two bounds of a range.
     *
     * @throws RedisError if the bounds are invalid
     */
    public static Bounds of(By by, Bytes first, Bytes last) {
        if (by == By.SCORE) {
            Score min = Score.of(first);
            Score max = Score.of(last);
            return scores ->
                    new RankRange(min.position(scores, min.isExclusive), max.position(scores, !max.isExclusive));
        } else if (by == By.TEXT) {
            checkText(first);
            checkText(last);
            return scores -> new RankRange(position(scores, first, '('), position(scores, last, '['));
        }
        long from = Numbers.integer(first);
        long to = Numbers.integer(last);
        return scores -> ofRanks(from, to, scores.size());
    }

    /** Resolves inclusive ranks; negative ones count from the end. */
    public static RankRange ofRanks(long first, long last, int size) {
        long start = Math.max(0, first < 0 ? first + size : first);
        long end =
                last >= size ? size : (last < 0 ? last + size : last) + 1; // Avoids overflow if last is Long.MAX_VALUE.
        return new RankRange((int) Math.min(start, size), (int) Math.max(end, 0));
    }

    private record Score(double value, boolean isExclusive) {
        static Score of(Bytes text) {
            boolean isExclusive = text.length() > 0 && text.at(0) == '(';
            try {
                return new Score(Numbers.real(isExclusive ? text.slice(1, text.length()) : text) + 0.0, isExclusive);
            } catch (RedisError notFloat) {
                throw new RedisError("ERR min or max is not a float");
            }
        }

        /** Returns the position of the first member with this score, or the position after the last one. */
        int position(RedisSortedSet scores, boolean isAfter) {
            if (isAfter && value == Double.POSITIVE_INFINITY) {
                return scores.size();
            }
            return scores.inOrder().rank(new Scored(isAfter ? Math.nextUp(value) + 0.0 : value, Bytes.EMPTY));
        }
    }

    private static void checkText(Bytes text) {
        if (!text.is("-") && !text.is("+") && (text.isEmpty() || (text.at(0) != '[' && text.at(0) != '('))) {
            throw new RedisError("ERR min or max not valid string range item");
        }
    }

    /** @param after the bracket for which the position is after the member itself */
    private static int position(RedisSortedSet scores, Bytes text, char after) {
        if (scores.size() == 0 || text.is("-") || text.is("+")) {
            return text.is("+") ? scores.size() : 0;
        }
        Bytes member = text.slice(1, text.length());
        int low = 0;
        int high = scores.size();
        while (low < high) { // The order is defined only if the members are sorted by their bytes,
            // as when all scores are equal.
            int middle = (low + high) >>> 1;
            int order = scores.inOrder().at(middle).getKey().member().compareTo(member);
            if (order < 0 || (order == 0 && text.at(0) == after)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    public int size() {
        return Math.max(0, end - start);
    }

    /** Returns the same range counted from the other end. */
    public RankRange reversed(int size) {
        return new RankRange(size - end, size - start);
    }

    /** Returns up to {@code max} members after the first {@code skipped}, in reverse order if {@code isBackwards}. */
    public List<Scored> of(RedisSortedSet scores, boolean isBackwards, long skipped, long max) {
        List<Scored> found = new ArrayList<>();
        long left = Math.min(max < 0 ? Long.MAX_VALUE : max, size() - skipped);
        if (skipped < 0 || left <= 0) {
            return found;
        }
        Iterator<Map.Entry<Scored, Boolean>> members = isBackwards
                ? scores.inOrder().backFrom(end - 1 - (int) skipped)
                : scores.inOrder().from(start + (int) skipped);
        for (; left > 0; left--) {
            found.add(members.next().getKey());
        }
        return found;
    }

    public List<Scored> of(RedisSortedSet scores) {
        return of(scores, false, 0, -1);
    }
}
