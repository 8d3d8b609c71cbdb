package org.uitto.samples.redis.server;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.EncodedReplies;
import org.uitto.samples.redis.protocol.RedisError;

/**
 * Counts the commands and errors of this node's clients, for {@code INFO}. Confined to the {@link RedisServer}'s
 * thread.
 */
final class CallCounts {
    private static final class Calls {
        private long count;
        private long rejected;
        private long failed;
    }

    private final Map<String, Calls> calls = new TreeMap<>();
    private final Map<String, Long> errors = new TreeMap<>();

    /** Records an executed command. */
    void executed(String command, Bytes reply) {
        Calls stats = calls.computeIfAbsent(command, name -> new Calls());
        stats.count++;
        if (!reply.isEmpty() && EncodedReplies.isError(reply)) {
            stats.failed++;
            count(reply.slice(1, Math.min(reply.length(), 64)).toString());
        }
    }

    /** Records a rejected command; {@code command} is null if it is unknown. */
    void rejected(@Nullable Command command, RedisError refusal) {
        if (command != null) {
            calls.computeIfAbsent(command.name(), name -> new Calls()).rejected++;
        }
        count(String.valueOf(refusal.getMessage()));
    }

    private void count(String error) {
        errors.merge(error.split(" ", 2)[0], 1L, Long::sum);
    }

    void reset() {
        calls.clear();
        errors.clear();
    }

    long errors() {
        return errors.values().stream().mapToLong(count -> count).sum();
    }

    /** Returns one line per command. */
    String byCommand() {
        StringBuilder lines = new StringBuilder();
        calls.forEach((name, stats) -> lines.append("cmdstat_" + name + ":calls=" + stats.count
                + ",usec=0,usec_per_call=0.00,rejected_calls=" + stats.rejected + ",failed_calls=" + stats.failed
                + "\n"));
        return lines.toString();
    }

    /** Returns one line per error prefix. */
    String byError() {
        StringBuilder lines = new StringBuilder();
        errors.forEach((code, count) -> lines.append("errorstat_" + code + ":count=" + count + "\n"));
        return lines.toString();
    }
}
