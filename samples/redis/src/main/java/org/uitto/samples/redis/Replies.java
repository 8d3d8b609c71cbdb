package org.uitto.samples.redis;

/** Reads replies that are ready to be sent, as far as those of several groups must be put together. */
final class Replies {
    private Replies() {}

    static boolean isError(Bytes reply) {
        return reply.at(0) == '-';
    }

    /** The number in the first line: the reply itself, or how many elements or bytes follow. */
    static long number(Bytes reply) {
        return Numbers.integer(reply.slice(1, lineBytes(reply) - 2));
    }

    /** What follows the first line. */
    static Bytes rest(Bytes reply) {
        return reply.slice(lineBytes(reply), reply.length());
    }

    /** The first line, without its end. */
    static Bytes line(Bytes reply) {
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
