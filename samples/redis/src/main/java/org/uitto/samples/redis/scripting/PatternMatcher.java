package org.uitto.samples.redis.scripting;

import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** Matches a Lua pattern (reference manual, section 5.4.1) by backtracking, within the time limit. All positions are 0-based. */
final class PatternMatcher {
    static final int NO_MATCH = -1;

    private static final int MAX_CAPTURES = 32;
    private static final int MAX_DEPTH = 1000;

    /** The values of {@link #captureEnds} for a capture that is still open, and for {@code ()}. */
    private static final int OPEN = -1;

    private static final int POSITION = -2;

    private final LuaString subject;
    private final LuaString pattern;
    private final ResourceMeter meter;
    private final int[] captureStarts = new int[MAX_CAPTURES];
    private final int[] captureEnds = new int[MAX_CAPTURES];
    private int captures;
    private int depth;

    PatternMatcher(LuaString subject, LuaString pattern, ResourceMeter meter) {
        this.subject = subject;
        this.pattern = pattern;
        this.meter = meter;
    }

    /** Returns whether the pattern starts with {@code ^}. */
    boolean isAnchored() {
        return patternAt(0) == '^';
    }

    /** Returns the end (exclusive) of the match that starts at {@code start}, or {@link #NO_MATCH}. */
    int matchAt(int start, boolean skipsAnchor) {
        captures = 0;
        depth = 0;
        return match(start, skipsAnchor ? 1 : 0);
    }

    boolean hasCaptures() {
        return captures > 0;
    }

    /** Returns the captures of the last match, which has these bounds; the whole match if the pattern has none. */
    Varargs captures(int start, int end) {
        LuaValue[] all = new LuaValue[Math.max(1, captures)];
        for (int i = 0; i < all.length; i++) {
            all[i] = capture(i, start, end);
        }
        return LuaValue.varargsOf(all);
    }

    LuaValue capture(int index, int start, int end) {
        if (index >= Math.max(1, captures)) {
            throw new ScriptException("invalid capture index");
        } else if (captures > 0 && captureEnds[index] == OPEN) {
            throw new ScriptException("unfinished capture");
        } else if (captures > 0 && captureEnds[index] == POSITION) {
            return LuaValue.valueOf(captureStarts[index] + 1);
        }
        int from = captures == 0 ? start : captureStarts[index];
        int to = captures == 0 ? end : captureEnds[index];
        meter.reserve((long) to - from);
        return LuaStrings.slice(subject, from, to);
    }

    /** Returns a byte of the pattern; -1 beyond its end. */
    private int patternAt(int item) {
        return item < pattern.m_length ? pattern.luaByte(item) : -1;
    }

    private int match(int at, int item) {
        if (++depth > MAX_DEPTH) {
            throw new ScriptException("pattern too complex");
        }
        int end = matchItems(at, item);
        depth--;
        return end;
    }

    private int matchItems(int start, int firstItem) {
        int at = start;
        int item = firstItem;
        while (at != NO_MATCH && item < pattern.m_length) {
            meter.step(1);
            int symbol = patternAt(item);
            int escaped = symbol == '%' ? patternAt(item + 1) : -1;
            if (symbol == '(' || symbol == ')') {
                return symbol == '(' ? openCapture(at, item) : closeCapture(at, item);
            } else if (symbol == '$' && item + 1 == pattern.m_length) {
                return at == subject.m_length ? at : NO_MATCH;
            } else if (escaped == 'b') {
                at = balanced(at, item + 2);
                item += 4;
            } else if (escaped == 'f') {
                at = isFrontier(at, item + 2) ? at : NO_MATCH;
                item = classEnd(item + 2);
            } else if (escaped >= '0' && escaped <= '9') {
                at = backReference(at, escaped - '1');
                item += 2;
            } else {
                int end = classEnd(item);
                if ("?*+-".indexOf(patternAt(end)) >= 0) {
                    return repetition(at, item, end);
                }
                at = matchesAt(at, item, end) ? at + 1 : NO_MATCH;
                item = end;
            }
        }
        meter.step(1);
        return at;
    }

    /** Matches the class from {@code item} to {@code end} as often as its quantifier allows, and then the rest of the pattern. */
    private int repetition(int at, int item, int end) {
        int quantifier = patternAt(end);
        if (quantifier == '-') {
            for (int next = at; ; next++) {
                int found = match(next, end + 1);
                if (found != NO_MATCH || !matchesAt(next, item, end)) {
                    return found;
                }
            }
        }
        int count = 0;
        while ((quantifier != '?' || count == 0) && matchesAt(at + count, item, end)) {
            count++;
        }
        for (; count >= (quantifier == '+' ? 1 : 0); count--) {
            int found = match(at + count, end + 1);
            if (found != NO_MATCH) {
                return found;
            }
        }
        return NO_MATCH;
    }

    private int openCapture(int at, int item) {
        if (captures == MAX_CAPTURES) {
            throw new ScriptException("too many captures");
        }
        boolean isPosition = patternAt(item + 1) == ')';
        captureStarts[captures] = at;
        captureEnds[captures++] = isPosition ? POSITION : OPEN;
        int end = match(at, item + (isPosition ? 2 : 1));
        if (end == NO_MATCH) {
            captures--;
        }
        return end;
    }

    private int closeCapture(int at, int item) {
        int index = captures - 1;
        while (index >= 0 && captureEnds[index] != OPEN) {
            index--;
        }
        if (index < 0) {
            throw new ScriptException("invalid pattern capture");
        }
        captureEnds[index] = at;
        int end = match(at, item + 1);
        if (end == NO_MATCH) {
            captureEnds[index] = OPEN;
        }
        return end;
    }

    private int backReference(int at, int index) {
        if (index < 0 || index >= captures || captureEnds[index] == OPEN) {
            throw new ScriptException("invalid capture index");
        }
        int length = captureEnds[index] - captureStarts[index];
        meter.step(Math.max(0, length));
        return length >= 0
                        && length <= subject.m_length - at
                        && LuaString.equals(subject, captureStarts[index], subject, at, length)
                ? at + length
                : NO_MATCH;
    }

    private int balanced(int at, int delimiters) {
        if (delimiters + 1 >= pattern.m_length) {
            throw new ScriptException("unbalanced pattern");
        } else if (at == subject.m_length || subject.luaByte(at) != patternAt(delimiters)) {
            return NO_MATCH;
        }
        int open = 1;
        for (int i = at + 1; i < subject.m_length; i++) {
            meter.step(1);
            if (subject.luaByte(i) == patternAt(delimiters + 1)) {
                if (--open == 0) {
                    return i + 1;
                }
            } else if (subject.luaByte(i) == patternAt(delimiters)) {
                open++;
            }
        }
        return NO_MATCH;
    }

    @SuppressWarnings("OrphanedFormatString") // The message quotes a pattern.
    private boolean isFrontier(int at, int set) {
        if (patternAt(set) != '[') {
            throw new ScriptException("missing '[' after '%f' in pattern");
        }
        int end = classEnd(set);
        return !isInSet(at == 0 ? 0 : subject.luaByte(at - 1), set, end)
                && isInSet(at == subject.m_length ? 0 : subject.luaByte(at), set, end);
    }

    /** Returns the end (exclusive) of the character class that starts at {@code item}. */
    private int classEnd(int item) {
        if (patternAt(item) == '%' && item + 1 == pattern.m_length) {
            throw new ScriptException("malformed pattern (ends with '%')");
        } else if (patternAt(item) != '[') {
            return item + (patternAt(item) == '%' ? 2 : 1);
        }
        int end = item + (patternAt(item + 1) == '^' ? 2 : 1);
        do { // The first member may be a bracket.
            if (end >= pattern.m_length) {
                throw new ScriptException("malformed pattern (missing ']')");
            }
            end += patternAt(end) == '%' ? 2 : 1;
        } while (patternAt(end) != ']');
        meter.step((long) end - item);
        return end + 1;
    }

    private boolean matchesAt(int at, int item, int end) {
        meter.step((long) end - item);
        if (at >= subject.m_length) {
            return false;
        }
        int character = subject.luaByte(at);
        return switch (patternAt(item)) {
            case '.' -> true;
            case '%' -> isInClass(character, patternAt(item + 1));
            case '[' -> isInSet(character, item, end);
            default -> character == patternAt(item);
        };
    }

    private boolean isInSet(int character, int set, int end) {
        boolean isComplement = patternAt(set + 1) == '^';
        int member = set + (isComplement ? 2 : 1);
        boolean isMember = false;
        while (member < end - 1 && !isMember) {
            if (patternAt(member) == '%') {
                isMember = isInClass(character, patternAt(member + 1));
                member += 2;
            } else if (patternAt(member + 1) == '-' && member + 2 < end - 1) {
                isMember = patternAt(member) <= character && character <= patternAt(member + 2);
                member += 3;
            } else {
                isMember = patternAt(member++) == character;
            }
        }
        return isMember != isComplement;
    }

    private static boolean isInClass(int character, int letter) {
        boolean isComplement = letter >= 'A' && letter <= 'Z';
        boolean isAscii = character < 128;
        return switch (isComplement ? letter - 'A' + 'a' : letter) {
            case 'a' -> isComplement != (isAscii && Character.isLetter(character));
            case 'c' -> isComplement != (isAscii && Character.isISOControl(character));
            case 'd' -> isComplement != Character.isDigit(character);
            case 'l' -> isComplement != (isAscii && Character.isLowerCase(character));
            case 'p' -> isComplement != (character > ' ' && character < 127 && !Character.isLetterOrDigit(character));
            case 's' -> isComplement != LuaNumbers.isSpace(character);
            case 'u' -> isComplement != (isAscii && Character.isUpperCase(character));
            case 'w' -> isComplement != (isAscii && Character.isLetterOrDigit(character));
            case 'x' -> isComplement != (Character.digit(character, 16) >= 0);
            case 'z' -> isComplement != (character == 0);
            default -> character == letter;
        };
    }
}
