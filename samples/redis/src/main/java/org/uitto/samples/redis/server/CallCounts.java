package org.uitto.samples.redis.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.protocol.EncodedReplies;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;

/**
 * Counts the commands and errors of this node's clients, for {@code INFO}. Confined to the {@link RedisServer}'s
 * thread.
 */
final class CallCounts {
    /** Scripts can return any error code. */
    private static final int MAX_ERROR_CODES = 128;

    private static final class Calls {
        private long count;
        private long rejected;
        private long failed;
        private long micros;

        /** Bucket {@code i} counts the calls that took up to 2^i microseconds, and more than half of that. */
        private final long[] buckets = new long[Long.SIZE];
    }

    private final Map<String, Calls> calls = new TreeMap<>();
    private final Map<String, Long> errors = new TreeMap<>();

    /** Records an executed command. */
    void executed(String command, Reply reply, long micros) {
        Calls stats = calls.computeIfAbsent(command, _ -> new Calls());
        stats.count++;
        stats.micros += micros;
        stats.buckets[Long.SIZE - Long.numberOfLeadingZeros(Math.max(1, micros) - 1)]++;
        if (reply instanceof Reply.Error error) {
            stats.failed++;
            count(error.text());
        } else if (reply instanceof Reply.Encoded encoded && EncodedReplies.isError(encoded.bytes())) {
            stats.failed++;
            count(encoded.bytes()
                    .slice(1, Math.min(encoded.bytes().length() - 2, 64))
                    .toString());
        }
    }

    /** Records a rejected command; {@code command} is null if it is unknown. */
    void rejected(@Nullable Command command, RedisError refusal) {
        if (command != null) {
            calls.computeIfAbsent(command.name(), _ -> new Calls()).rejected++;
        }
        count(String.valueOf(refusal.getMessage()));
    }

    private void count(String error) {
        String code = error.split(" ", 2)[0];
        errors.merge(errors.size() < MAX_ERROR_CODES || errors.containsKey(code) ? code : "ERR", 1L, Long::sum);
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
                + ",usec=" + stats.micros + ",usec_per_call="
                + String.format(Locale.ROOT, "%.2f", stats.micros / (double) Math.max(1, stats.count))
                + ",rejected_calls=" + stats.rejected + ",failed_calls=" + stats.failed
                + "\n"));
        return lines.toString();
    }

    /** Returns the reply to {@code LATENCY HISTOGRAM} for the commands that match. */
    Reply histograms(Predicate<String> matches) {
        List<Reply> all = new ArrayList<>();
        calls.forEach((name, stats) -> {
            if (stats.count == 0 || !matches.test(name)) {
                return;
            }
            List<Reply> buckets = new ArrayList<>();
            long cumulative = 0;
            for (int i = 0; i < stats.buckets.length; i++) {
                if (stats.buckets[i] > 0) {
                    cumulative += stats.buckets[i];
                    buckets.addAll(List.of(Reply.of(1L << i), Reply.of(cumulative)));
                }
            }
            all.add(Reply.of(name));
            all.add(new Reply.Map(List.of(
                    Reply.of("calls"), Reply.of(stats.count), Reply.of("histogram_usec"), new Reply.Map(buckets))));
        });
        return new Reply.Map(all);
    }

    /** Returns one line per error prefix. */
    String byError() {
        StringBuilder lines = new StringBuilder();
        errors.forEach((code, count) -> lines.append("errorstat_" + code + ":count=" + count + "\n"));
        return lines.toString();
    }
}
