package org.uitto.samples.redis;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** How often clients of this node have called each command, and what errors they got. Belongs to the {@link RedisServer}. */
final class CallCounts {
    private static final class Calls {
        private long count;
        private long refused;
        private long failed;
    }

    private final Map<String, Calls> calls = new TreeMap<>();
    private final Map<String, Long> errors = new TreeMap<>();

    /** A command has run. */
    void ran(String command, Bytes reply) {
        Calls known = calls.computeIfAbsent(command, name -> new Calls());
        known.count++;
        if (!reply.isEmpty() && Replies.isError(reply)) {
            known.failed++;
            count(reply.slice(1, Math.min(reply.length(), 64)).toString());
        }
    }

    /** A command was not run; null if there is none of its name. */
    void refused(@Nullable Command command, RedisError refusal) {
        if (command != null) {
            calls.computeIfAbsent(command.name(), name -> new Calls()).refused++;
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

    /** A line for each command. */
    String byCommand() {
        StringBuilder lines = new StringBuilder();
        calls.forEach((name, known) -> lines.append("cmdstat_" + name + ":calls=" + known.count
                + ",usec=0,usec_per_call=0.00,rejected_calls=" + known.refused + ",failed_calls=" + known.failed
                + "\n"));
        return lines.toString();
    }

    /** A line for each code with which errors begin. */
    String byError() {
        StringBuilder lines = new StringBuilder();
        errors.forEach((code, count) -> lines.append("errorstat_" + code + ":count=" + count + "\n"));
        return lines.toString();
    }
}
