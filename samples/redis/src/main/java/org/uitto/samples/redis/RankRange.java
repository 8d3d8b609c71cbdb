package org.uitto.samples.redis;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.uitto.samples.redis.RedisSortedSet.Scored;

/**
 * Members of a sorted set that follow each other: from the position {@code start}, inclusive, to {@code end}, exclusive. Whatever a client
 * names them by comes down to this.
 */
record RankRange(int start, int end) {
    /** By what a client names the bounds. */
    enum By {
        RANK,
        SCORE,
        TEXT
    }

    /** The bounds as a client has written them, for any set. */
    interface Bounds {
        RankRange in(RedisSortedSet scores);
    }

    /** @throws RedisError if there are no such bounds */
    static Bounds of(By by, Bytes first, Bytes last) {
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

    /** Both inclusive; below zero, counted from the end. */
    static RankRange ofRanks(long first, long last, int size) {
        long start = Math.max(0, first < 0 ? first + size : first);
        long end =
                last >= size ? size : (last < 0 ? last + size : last) + 1; // The last there is may be the last number.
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

        /** Where the first member with this score is, or the first one behind them. */
        int position(RedisSortedSet scores, boolean isBehind) {
            if (isBehind && value == Double.POSITIVE_INFINITY) {
                return scores.size();
            }
            return scores.inOrder().rank(new Scored(isBehind ? Math.nextUp(value) + 0.0 : value, Bytes.EMPTY));
        }
    }

    private static void checkText(Bytes text) {
        if (!text.is("-") && !text.is("+") && (text.isEmpty() || (text.at(0) != '[' && text.at(0) != '('))) {
            throw new RedisError("ERR min or max not valid string range item");
        }
    }

    /** @param behind the bracket with which the member itself comes before the position */
    private static int position(RedisSortedSet scores, Bytes text, char behind) {
        if (scores.size() == 0 || text.is("-") || text.is("+")) {
            return text.is("+") ? scores.size() : 0;
        }
        Bytes member = text.slice(1, text.length());
        int low = 0;
        int high = scores.size();
        while (low < high) { // Members of several scores may be in the order of their bytes too, else no order is
            // promised.
            int middle = (low + high) >>> 1;
            int order = scores.inOrder().at(middle).getKey().member().compareTo(member);
            if (order < 0 || (order == 0 && text.at(0) == behind)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    int size() {
        return Math.max(0, end - start);
    }

    /** The same counted from the other end. */
    RankRange reversed(int size) {
        return new RankRange(size - end, size - start);
    }

    /** The members, the last ones first if {@code isBackwards}; {@code most} of them behind the first {@code skipped}. */
    List<Scored> of(RedisSortedSet scores, boolean isBackwards, long skipped, long most) {
        List<Scored> found = new ArrayList<>();
        long left = Math.min(most < 0 ? Long.MAX_VALUE : most, size() - skipped);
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

    List<Scored> of(RedisSortedSet scores) {
        return of(scores, false, 0, -1);
    }
}
