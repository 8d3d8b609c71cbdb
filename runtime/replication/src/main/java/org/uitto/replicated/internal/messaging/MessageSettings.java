package org.uitto.replicated.internal.messaging;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.uitto.failure.internal.Backoff;
import org.uitto.pieces.LargeMessages;
import org.uitto.store.internal.rows.Row;

/**
 * The settings below {@code uitto.messages}.
 *
 * @param maxMessageBytes half of what a command and a log entry can hold, which leaves room for the rest of a batch
 */
public record MessageSettings(
        int maxOutboxCount,
        long maxOutboxBytes,
        long maxInboxBytes,
        int maxAttempts,
        Duration minBackoff,
        Duration maxBackoff,
        long maxMessageBytes) {
    private static final int REMOVAL_OVERHEAD_BYTES = 24;

    /** Throws a {@link ConfigException} if a setting is invalid. */
    public static MessageSettings of(Config config) {
        long unchunkedBytes = Math.min(
                config.getBytes("uitto.proxy.max-command-bytes"), config.getBytes("uitto.replica.max-event-bytes"));
        ToLongFunction<String> millis = path -> config.getDuration(path).toMillis();
        return new MessageSettings(
                (int) positive("max-outbox-messages", config::getInt),
                positive("max-outbox-bytes", config::getBytes),
                positive("max-inbox-bytes", config::getBytes),
                (int) positive("max-attempts", config::getInt),
                Duration.ofMillis(positive("min-backoff", millis)),
                Duration.ofMillis(positive("max-backoff", millis)),
                Math.max(unchunkedBytes, config.getBytes(LargeMessages.MAX_BYTES)) / 2);
    }

    private static long positive(String name, ToLongFunction<String> reader) {
        String path = "uitto.messages." + name;
        long value = reader.applyAsLong(path);
        if (value <= 0) {
            throw new ConfigException.BadValue(path, "it must be greater than 0");
        }
        return value;
    }

    /** Returns the first of {@code rows} whose removal fits into one log entry, with that from a stash; at least one. */
    List<Row> firstPageOf(Stream<Row> rows) {
        List<Row> page = new ArrayList<>();
        long freeBytes = maxMessageBytes;
        for (Iterator<Row> each = rows.iterator(); each.hasNext() && freeBytes > 0; ) {
            Row row = each.next();
            page.add(row);
            freeBytes -= 2L * row.key().bytes().length + REMOVAL_OVERHEAD_BYTES;
        }
        return page;
    }

    /** Returns the delay after {@code failures} failures in a row, at least 1. */
    Duration backoff(int failures) {
        return Backoff.between(minBackoff, maxBackoff).after(failures - 1);
    }
}
