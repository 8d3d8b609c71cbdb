package org.uitto.samples.redis;

/** Redis' patterns for names: {@code *}, {@code ?}, {@code [a-z]}, {@code [^a]}, and a backslash before what is meant as it stands. */
final class Glob {
    private final Bytes pattern;

    Glob(Bytes pattern) {
        this.pattern = pattern;
    }

    /** Takes as long as both are, multiplied, at most: only the last star is ever tried again. */
    boolean matches(Bytes text) {
        int p = 0;
        int t = 0;
        int star = -1;
        int triedAt = 0;
        while (t < text.length()) {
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
            p++;
        }
        return p == pattern.length();
    }

    /** Where what begins at {@code start} ends: a letter, or a class of them. */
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

    private boolean accepts(int start, int letter) {
        if (isEscape(start)) {
            return pattern.at(start + 1) == letter;
        }
        int first = pattern.at(start);
        return first == '[' ? classAccepts(start + 1, letter) : first == '?' || first == letter;
    }

    private boolean classAccepts(int start, int letter) {
        boolean isInverted = start < pattern.length() && pattern.at(start) == '^';
        boolean isIn = false;
        int at = isInverted ? start + 1 : start;
        while (at < pattern.length() && pattern.at(at) != ']') {
            if (isEscape(at)) {
                isIn |= pattern.at(at + 1) == letter;
                at += 2;
            } else if (at + 2 < pattern.length() && pattern.at(at + 1) == '-') {
                int one = pattern.at(at);
                int other = pattern.at(at + 2);
                isIn |= letter >= Math.min(one, other) && letter <= Math.max(one, other);
                at += 3;
            } else {
                isIn |= pattern.at(at++) == letter;
            }
        }
        return isIn != isInverted;
    }
}
