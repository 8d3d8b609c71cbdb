package org.uitto.samples.redis.protocol;

/** A rejected command, with Redis' error text. The command has changed nothing. */
public final class RedisError extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** @param text starts with an error code, such as {@code ERR} */
    public RedisError(String text) {
        super(text, null, false, false); // No stack trace: it is sent to a client, not logged.
    }

    public static RedisError syntax() {
        return new RedisError("ERR syntax error");
    }

    /** Returns the error for an option that a subcommand does not support. */
    public static RedisError subcommandSyntax(Bytes command, Bytes subcommand) {
        return new RedisError("ERR unknown subcommand or wrong number of arguments for '" + subcommand + "'. Try "
                + command.toString().toUpperCase(java.util.Locale.ROOT) + " HELP.");
    }

    static RedisError notInteger() {
        return new RedisError("ERR value is not an integer or out of range");
    }

    static RedisError notFloat() {
        return new RedisError("ERR value is not a valid float");
    }

    public static RedisError wrongType() {
        return new RedisError("WRONGTYPE Operation against a key holding the wrong kind of value");
    }

    public static RedisError outOfMemory() {
        return new RedisError("OOM command not allowed when used memory > 'maxmemory'.");
    }

    public Reply reply() {
        return new Reply.Error(String.valueOf(getMessage()));
    }
}
