package org.uitto.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.platform.Platform;

/**
 * Reads the current chain again and again, a little after each point, so that new points do not keep depending on a corrupt object. One thread
 * calls {@link #advance}, and any may ask for the result.
 */
final class ChainVerifier {
    private static final long MIN_BYTES = 1 << 20;
    private static final int MAX_OBJECTS = 8;

    private final Platform platform;
    private final BackupSettings settings;
    private final PointReader reader;
    private final Logger log;
    private volatile Optional<RestorePoint> damaged = Optional.empty();

    /** The position in the chain of the object that is being read, or is next. */
    private int position;

    private Optional<RestorePoint> full = Optional.empty();
    private Optional<BackupReader> open = Optional.empty();

    ChainVerifier(Platform platform, BackupSettings settings, PointReader reader, Logger log) {
        this.platform = platform;
        this.settings = settings;
        this.reader = reader;
        this.log = log;
    }

    boolean isDamaged(List<RestorePoint> chain) {
        return damaged.filter(chain::contains).isPresent();
    }

    /** Reads enough for two passes until the next full backup, but stops after a quarter of the interval. */
    void advance(List<RestorePoint> chain) throws IOException {
        if (position >= chain.size() || !full.equals(Optional.of(chain.getFirst()))) {
            full = Optional.of(chain.getFirst());
            position = 0;
            open = Optional.empty();
        }
        long pointsPerChain = Math.max(1, settings.fullInterval().dividedBy(settings.interval()));
        long leftBytes = MIN_BYTES
                + 2 * chain.stream().mapToLong(RestorePoint::bytes).sum() / pointsPerChain
                + chain.getLast().bytes();
        long endNanos = platform.nanoTime() + settings.interval().toNanos() / 4;
        int end = Math.min(chain.size(), position + MAX_OBJECTS);
        try {
            do {
                leftBytes -= readRecord(chain.get(position));
            } while (position < end && leftBytes > 0 && endNanos - platform.nanoTime() > 0);
            position %= chain.size();
        } catch (UnusableBackupException e) {
            damaged = Optional.of(chain.get(position));
            log.warn("The next backup to {} is full, because {}", settings.location(), e.getMessage());
        }
    }

    private int readRecord(RestorePoint point) throws IOException {
        BackupReader records = open.isPresent()
                ? open.get()
                : BackupReader.open(Path.of(point.name()), reader.open(point.name()), new BackupReader.Visitor() {});
        open = Optional.empty(); // After a failure, the object is read from its start.
        int lengthBytes = records.readNext();
        if (records.hasNext()) {
            open = Optional.of(records);
        } else {
            position++;
        }
        return lengthBytes;
    }
}
