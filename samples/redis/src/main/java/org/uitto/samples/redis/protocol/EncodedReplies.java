package org.uitto.samples.redis.protocol;

/** Parses encoded replies, as far as is needed to merge those of several groups. */
public final class EncodedReplies {
    private EncodedReplies() {}

    public static boolean isError(Bytes reply) {
        return reply.at(0) == '-';
    }

    /** Returns the number in the first line: the reply itself, or the count of elements or bytes that follow. */
    public static long number(Bytes reply) {
        return Numbers.integer(reply.slice(1, lineBytes(reply) - 2));
    }

    /** Returns the bytes after the first line. */
    public static Bytes rest(Bytes reply) {
        return reply.slice(lineBytes(reply), reply.length());
    }

    /** Returns the first line without its terminator. */
    public static Bytes line(Bytes reply) {
        return reply.slice(0, lineBytes(reply) - 2);
    }

    private static int lineBytes(Bytes reply) {
        int bytes = 1;
        while (reply.at(bytes - 1) != '\n') {
            bytes++;
        }
        return bytes;
    }
}
