package org.uitto.samples.redis.protocol;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An incremental parser of one client's commands, in RESP or inline form. */
public final class CommandReader {
    private static final int MAX_LINE = 64 * 1024;
    private static final int MAX_ARGUMENTS = 1024 * 1024;

    /** Above this length, Redis too closes the connection. */
    private static final int MAX_BULK_BYTES = 512 * 1024 * 1024;

    /** The limits for an unauthenticated client. */
    private static final int MAX_UNAUTHENTICATED_ARGUMENTS = 10;

    private static final int MAX_UNAUTHENTICATED_BYTES = 16 * 1024;

    private static final byte[] EMPTY = {};

    private final int maxBytes;
    private byte[] buffer = EMPTY;
    private int start;
    private int end;

    /** The arguments of the current command so far, and the number still missing. */
    private List<Bytes> arguments = new ArrayList<>();

    private int missing;
    private long commandBytes;

    /** The input still to be discarded of an argument of a command that is too large. */
    private long bytesToSkip;

    /** @param maxBytes the maximum size of a command */
    public CommandReader(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    public int maxBytes() {
        return maxBytes;
    }

    /** Appends input, taking ownership of {@code chunk}. */
    public void add(byte[] chunk) {
        if (start == end) {
            buffer = chunk;
            start = 0;
            end = chunk.length;
            return;
        }
        int length = end - start;
        if (end + chunk.length > buffer.length) {
            byte[] larger = new byte[Math.max((length + chunk.length) * 2, 1024)];
            System.arraycopy(buffer, start, larger, 0, length);
            buffer = larger;
            start = 0;
            end = length;
        }
        System.arraycopy(chunk, 0, buffer, end, chunk.length);
        end += chunk.length;
    }

    /** Returns the buffered bytes, including the last parsed command if no input has arrived since. */
    public int bufferedBytes() {
        return end;
    }

    /** Returns the number of bytes not yet parsed. */
    public int pendingBytes() {
        return end - start;
    }

    /**
     * Returns the next command, which has at least one argument; null if more input is needed.
     *
     * @param needsAuth whether the client is still unauthenticated
     * @throws RedisError after skipping a command that is too large; the next one can be read
     */
    public @Nullable List<Bytes> next(boolean needsAuth) throws ProtocolError {
        if (start == end) {
            buffer = EMPTY; // Release a possibly large buffer.
            start = 0;
            end = 0;
        }
        while (missing > 0 || start < end) {
            if (missing == 0 && !readHeader(needsAuth)) {
                return null;
            }
            while (missing > 0) {
                Bytes argument = argument(needsAuth);
                if (argument == null) {
                    return null;
                }
                arguments.add(argument);
                missing--;
            }
            if (commandBytes > maxBytes) {
                arguments = new ArrayList<>();
                throw new RedisError("ERR The command has " + commandBytes + " bytes, and the limit is " + maxBytes
                        + " (uitto-redis.max-request-bytes, at most 5 % of the heap). Send the value in parts.");
            } else if (!arguments.isEmpty()) {
                List<Bytes> command = arguments;
                arguments = new ArrayList<>();
                return command;
            }
        }
        return null;
    }

    /** Reads the argument count, or a whole inline command; returns false if the line is incomplete. */
    private boolean readHeader(boolean needsAuth) throws ProtocolError {
        boolean isInline = buffer[start] != '*';
        int lineEnd = lineEnd(isInline ? "too big inline request" : "too big mbulk count string");
        if (lineEnd < 0) {
            return false;
        }
        commandBytes = 0;
        if (isInline) {
            Bytes line = Bytes.wrap(Arrays.copyOfRange(buffer, start, lineEnd));
            start = lineEnd + 1;
            arguments.addAll(InlineCommand.words(line));
            return true;
        }
        long count = number(start + 1, lineEnd);
        if (count > MAX_ARGUMENTS || count == Long.MIN_VALUE) {
            throw new ProtocolError("invalid multibulk length");
        } else if (needsAuth && count > MAX_UNAUTHENTICATED_ARGUMENTS) {
            throw new ProtocolError("unauthenticated multibulk length");
        }
        start = lineEnd + 1;
        missing = (int) Math.max(0, count);
        return true;
    }

    private @Nullable Bytes argument(boolean needsAuth) throws ProtocolError {
        if (start == end) {
            return null;
        } else if (bytesToSkip > 0) {
            int skipped = (int) Math.min(bytesToSkip, pendingBytes());
            start += skipped;
            bytesToSkip -= skipped;
            return bytesToSkip == 0 ? Bytes.EMPTY : null;
        } else if (buffer[start] != '$') {
            throw new ProtocolError("expected '$', got '" + (char) (buffer[start] & 0xff) + "'");
        }
        int lineEnd = lineEnd("too big bulk count string");
        if (lineEnd < 0) {
            return null;
        }
        long length = number(start + 1, lineEnd);
        if (needsAuth && length > MAX_UNAUTHENTICATED_BYTES) {
            throw new ProtocolError("unauthenticated bulk length");
        } else if (length < 0 || length > MAX_BULK_BYTES) {
            throw new ProtocolError("invalid bulk length");
        } else if (commandBytes + length > maxBytes) {
            start = lineEnd + 1;
            commandBytes += length;
            bytesToSkip = length + 2;
            return argument(needsAuth);
        } else if (end - lineEnd - 1 < length + 2) {
            return null;
        }
        int first = lineEnd + 1;
        start = first + (int) length + 2;
        commandBytes += length;
        return Bytes.wrap(Arrays.copyOfRange(buffer, first, first + (int) length));
    }

    private int lineEnd(String ifTooLong) throws ProtocolError {
        for (int i = start; i < end; i++) {
            if (buffer[i] == '\n') {
                return i;
            }
        }
        if (end - start > MAX_LINE) {
            throw new ProtocolError(ifTooLong);
        }
        return -1;
    }

    /** Parses the number in a line; returns {@link Long#MIN_VALUE} if it is invalid. */
    private long number(int from, int lineEnd) {
        int last = lineEnd > from && buffer[lineEnd - 1] == '\r' ? lineEnd - 1 : lineEnd;
        boolean isNegative = from < last && buffer[from] == '-';
        long value = 0;
        for (int i = isNegative ? from + 1 : from; i < last; i++) {
            if (buffer[i] < '0' || buffer[i] > '9' || last - from > 18) {
                return Long.MIN_VALUE;
            }
            value = value * 10 + buffer[i] - '0';
        }
        return last == from ? Long.MIN_VALUE : isNegative ? -value : value;
    }
}
