package org.uitto.samples.redis.commands;

import java.time.Duration;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;

/** A Redis glob pattern: {@code *}, {@code ?}, {@code [a-z]}, {@code [^a]}, and backslash escapes. */
public final class Glob {

    private final Bytes pattern;
    private final RequestBudget budget;

    /** Creates a pattern that throws a {@link RedisError} once its matches have taken 5 s. */
    public Glob(Bytes pattern) {
        this(pattern, new RequestBudget(new BatchTimer()).limit(Duration.ofSeconds(5), 0));
    }

    Glob(Bytes pattern, RequestBudget budget) {
        this.pattern = pattern;
        this.budget = budget;
    }

    /** Matches in O(pattern length * text length), because only the last star is backtracked. */
    public boolean matches(Bytes text) {
        int p = 0;
        int t = 0;
        int star = -1;
        int triedAt = 0;
        while (t < text.length()) {
            budget.step(1);
            if (p < pattern.length() && pattern.at(p) == '*') {
                star = p++;
                triedAt = t;
            } else if (p < pattern.length() && accepts(p, text.at(t))) {
                p = end(p);
                t++;
            } else if (star >= 0) {
                p = star + 1;
                t = ++triedAt;
            } else {
                return false;
            }
        }
        while (p < pattern.length() && pattern.at(p) == '*') {
            budget.step(1);
            p++;
        }
        return p == pattern.length();
    }

    /** Returns the end of the token, a character or a class, that starts at {@code start}. */
    private int end(int start) {
        if (isEscape(start)) {
            return start + 2;
        } else if (pattern.at(start) != '[') {
            return start + 1;
        }
        int at = start + 1;
        while (at < pattern.length() && pattern.at(at) != ']') {
            at += isEscape(at) ? 2 : 1;
        }
        return Math.min(pattern.length(), at + 1);
    }

    private boolean isEscape(int at) {
        return pattern.at(at) == '\\' && at + 1 < pattern.length();
    }

    private boolean accepts(int start, int character) {
        if (isEscape(start)) {
            return pattern.at(start + 1) == character;
        }
        int first = pattern.at(start);
        return first == '[' ? classAccepts(start + 1, character) : first == '?' || first == character;
    }

    private boolean classAccepts(int start, int character) {
        boolean isInverted = start < pattern.length() && pattern.at(start) == '^';
        boolean isIn = false;
        int at = isInverted ? start + 1 : start;
        while (at < pattern.length() && pattern.at(at) != ']') {
            budget.step(1);
            if (isEscape(at)) {
                isIn |= pattern.at(at + 1) == character;
                at += 2;
            } else if (at + 2 < pattern.length() && pattern.at(at + 1) == '-') {
                int one = pattern.at(at);
                int other = pattern.at(at + 2);
                isIn |= character >= Math.min(one, other) && character <= Math.max(one, other);
                at += 3;
            } else {
                isIn |= pattern.at(at++) == character;
            }
        }
        return isIn != isInverted;
    }
}
