package org.uitto.backup;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.backup.internal.BackupSettings;

/**
 * One backup in a {@link BackupLocation}. The name of its object consists of these values.
 *
 * @param sequence its number, from 1, which orders the points even if clocks are wrong
 * @param fullSequence the number of the full backup that it depends on; its own if it is one
 * @param time it contains every write that was acknowledged before this time
 * @param cutDuration it contains no write that started more than this long after {@code time}
 * @param bytes the size of its object
 */
@InternalApi
public record RestorePoint(long sequence, long fullSequence, Instant time, Duration cutDuration, long bytes) {
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Returns the name of its object. */
    public String name() {
        return prefixOf(sequence) + prefixOf(fullSequence) + STAMP.format(time) + "-" + cutDuration.toMillis() + "-"
                + bytes + ".uitto";
    }

    /** Returns whether it needs no other object. */
    public boolean isFull() {
        return sequence == fullSequence;
    }

    static String prefixOf(long sequence) {
        return String.format(Locale.ROOT, "%010d-", sequence);
    }

    /** Returns the points among the objects with these names, in the same order. */
    static List<RestorePoint> among(Collection<String> names) {
        return names.stream().flatMap(name -> parse(name).stream()).toList();
    }

    static Optional<RestorePoint> parse(String name) {
        Matcher parts = BackupSettings.POINT.matcher(name);
        try {
            return parts.matches()
                    ? Optional.of(new RestorePoint(
                                    Long.parseLong(parts.group(1)),
                                    Long.parseLong(parts.group(2)),
                                    STAMP.parse(parts.group(3), Instant::from),
                                    Duration.ofMillis(Long.parseLong(parts.group(4))),
                                    Long.parseLong(parts.group(5))))
                            .filter(point -> point.name().equals(name))
                    : Optional.empty();
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }
}
