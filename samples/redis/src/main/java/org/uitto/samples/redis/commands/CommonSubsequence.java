package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.RedisString;

/** {@code LCS}: the longest common subsequence of two strings. */
final class CommonSubsequence {
    /**
     * The maximum number of four-byte cells in the table of lengths, which is computed on the thread that handles all
     * commands.
     */
    private static final long MAX_CELLS = 16 * 1024 * 1024;

    /** A run of bytes common to both strings, with its start in each. */
    private record Match(int firstInOne, int firstInOther, int length) {
        Reply reply(boolean hasLength) {
            List<Reply> parts = new ArrayList<>();
            parts.add(Reply.array(Reply.of(firstInOne), Reply.of(firstInOne + length - 1)));
            parts.add(Reply.array(Reply.of(firstInOther), Reply.of(firstInOther + length - 1)));
            if (hasLength) {
                parts.add(Reply.of(length));
            }
            return Reply.array(parts);
        }
    }

    private final Bytes one;
    private final Bytes other;
    private final int width;
    private final int[] lengths;

    private CommonSubsequence(Bytes one, Bytes other, RequestBudget budget) {
        this.one = one;
        this.other = other;
        this.width = other.length() + 1;
        if ((one.length() + 1L) * width > MAX_CELLS) {
            throw new RedisError("ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len");
        }
        budget.reserve((one.length() + 1L) * width * Integer.BYTES);
        this.lengths = new int[(one.length() + 1) * width];
        for (int i = 1; i <= one.length(); i++) {
            for (int j = 1; j < width; j++) {
                lengths[i * width + j] = one.at(i - 1) == other.at(j - 1)
                        ? lengths[(i - 1) * width + j - 1] + 1
                        : Math.max(lengths[(i - 1) * width + j], lengths[i * width + j - 1]);
            }
        }
    }

    static Reply of(CommandInvocation call) {
        boolean wantsLength = false;
        boolean wantsMatches = false;
        boolean hasLengths = false;
        long shortest = 0;
        for (int i = 3; i < call.count(); i++) {
            if (call.is(i, "LEN")) {
                wantsLength = true;
            } else if (call.is(i, "IDX")) {
                wantsMatches = true;
            } else if (call.is(i, "WITHMATCHLEN")) {
                hasLengths = true;
            } else if (call.is(i, "MINMATCHLEN") && i + 1 < call.count()) {
                shortest = Math.max(0, call.integer(++i));
            } else {
                throw RedisError.syntax();
            }
        }
        if (wantsLength && wantsMatches) {
            throw new RedisError("ERR If you want both the length and indexes, please just use IDX.");
        }
        CommonSubsequence common = new CommonSubsequence(text(call, 1), text(call, 2), call.budget());
        int length = common.lengths[common.lengths.length - 1];
        if (wantsLength) {
            return Reply.of(length);
        } else if (!wantsMatches) {
            return Reply.of(common.subsequence());
        }
        List<Reply> matches = new ArrayList<>();
        for (Match match : common.matches()) {
            if (match.length >= shortest) {
                matches.add(match.reply(hasLengths));
            }
        }
        return new Reply.Map(List.of(Reply.of("matches"), Reply.array(matches), Reply.of("len"), Reply.of(length)));
    }

    private static Bytes text(CommandInvocation call, int index) {
        Keyspace.Entry entry = call.entry(call.arg(index));
        if (entry != null && !(entry.value() instanceof RedisString)) {
            throw new RedisError("ERR The specified keys must contain string values");
        }
        return RedisString.contentOf(call.get(call.arg(index), RedisString.class));
    }

    /** Returns the matches from last to first. */
    private List<Match> matches() {
        List<Match> matches = new ArrayList<>();
        int i = one.length();
        int j = other.length();
        while (i > 0 && j > 0) {
            int end = i;
            while (i > 0 && j > 0 && one.at(i - 1) == other.at(j - 1)) {
                i--;
                j--;
            }
            if (i < end) {
                matches.add(new Match(i, j, end - i));
            } else if (lengths[(i - 1) * width + j] > lengths[i * width + j - 1]) {
                i--;
            } else {
                j--;
            }
        }
        return matches;
    }

    private Bytes subsequence() {
        List<Match> matches = matches();
        Collections.reverse(matches);
        Bytes subsequence = Bytes.EMPTY;
        for (Match match : matches) {
            subsequence = subsequence.plus(one.slice(match.firstInOne, match.firstInOne + match.length));
        }
        return subsequence;
    }
}
