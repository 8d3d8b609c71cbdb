package org.uitto.backup;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.folder.internal.PrivateFolders;
import org.uitto.platform.Platform;

/** Reads the continuous backups in a bucket or a directory. Changes nothing there. Every method blocks. Not thread-safe. */
@InternalApi
public final class BackupLocation implements Closeable {

    /** The most by which the clock of the caller may be behind a time that it accepts. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

    private final String location;
    private final ObjectStore store;
    private final PointReader reader;
    private final Path workDirectory;
    private final List<Path> downloads = new ArrayList<>();

    /**
     * A point that is ready to be restored.
     *
     * @param chain its verified files, which exist until the location is closed
     */
    public record Download(RestorePoint point, BackupChain chain) {}

    /**
     * The result of {@link #verify}.
     *
     * @param restorable the points that are intact together with those that they depend on, oldest first
     * @param problems one message for each object that is missing, truncated or corrupt
     */
    public record Verification(List<RestorePoint> restorable, List<String> problems) {}

    private BackupLocation(String location, Config config) {
        this.location = BackupSettings.normalize(location);
        this.workDirectory = BackupSettings.workDirectory(config);
        this.store = ObjectStore.open(location, config);
        this.reader = new PointReader(this.location, store, () -> {});
    }

    /**
     * Opens {@code s3://bucket/prefix} or a directory.
     *
     * @param config a complete configuration, for the settings under {@code uitto.backup}
     * @throws IllegalArgumentException if the location or a setting is invalid
     */
    public static BackupLocation open(String location, Config config) {
        return new BackupLocation(location, config);
    }

    /** Returns the URL of the S3 server that the other methods will use; empty for a directory. Sends no request. */
    public Optional<String> endpoint() {
        return store.endpoint();
    }

    /**
     * Lists the restore points without reading them, oldest first.
     *
     * @throws UnusableBackupException if there are none
     */
    public List<RestorePoint> points() throws IOException {
        List<RestorePoint> points = RestorePoint.among(store.list("").keySet());
        if (points.isEmpty()) {
            throw new UnusableBackupException(location
                    + " has no restore points. Name the uitto.backup.location of a cluster, or a single backup file.");
        }
        return points;
    }

    /**
     * Downloads and verifies the last point that is not after {@code time}, or else the newest.
     *
     * @throws UnusableBackupException if there is none, or if an object is missing or damaged. The message then names that object and the last
     *     good point
     */
    public Download download(Optional<Instant> time) throws IOException {
        List<RestorePoint> points = points();
        RestorePoint point = pointAt(points, time);
        Path folder = emptyFolder();
        Optional<UnusableBackupException> damage = time.flatMap(wanted -> gapAfter(points, point, wanted));
        for (RestorePoint candidate = point; ; ) {
            List<String> requested = new ArrayList<>();
            try {
                BackupChain chain = BackupChain.endingWith(folder.resolve(candidate.name()), new ChainFiles(), file -> {
                    requested.add(String.valueOf(file.getFileName()));
                    fetch(requested.getLast(), file);
                });
                if (damage.isEmpty()) {
                    return new Download(candidate, chain);
                }
            } catch (UnusableBackupException e) {
                damage = damage.or(() -> Optional.of(e));
                long damaged = RestorePoint.parse(requested.getLast())
                        .orElse(candidate)
                        .sequence();
                long limit = Math.min(damaged, candidate.sequence());
                candidate = last(points, earlier -> earlier.sequence() < limit).orElse(null);
                if (candidate != null) {
                    continue;
                }
            }
            throw new UnusableBackupException(
                    String.valueOf(damage.orElseThrow().getMessage()).replace(folder.toString(), location)
                            + (candidate == null
                                    ? " No earlier restore point is intact."
                                    : " The last good restore point before it is " + candidate.time()
                                            + ": pass that time to --at or uitto.backup.restore-at."));
        }
    }

    /** Reads one object, and returns its contents, which show whether the point is partial. */
    public BackupSummary summaryOf(RestorePoint point) throws IOException {
        return contentsOf(point).summary();
    }

    /** Returns the point that {@link #download} would take, without reading it. */
    public RestorePoint pointAt(Optional<Instant> time) throws IOException {
        return pointAt(points(), time);
    }

    private RestorePoint pointAt(List<RestorePoint> points, Optional<Instant> wanted) throws UnusableBackupException {
        if (wanted.isEmpty()) {
            return points.getLast();
        }
        Instant time = wanted.get();
        String range = " " + location + " has restore points from "
                + points.getFirst().time() + " to " + points.getLast().time() + ".";
        if (time.isAfter(points.getLast().time())
                && time.toEpochMilli() > Platform.jvm().currentTimeMillis() + CLOCK_TOLERANCE.toMillis()) {
            throw new UnusableBackupException(time + " is in the future. Check its zone." + range);
        }
        return last(
                        points,
                        point -> point.time().equals(time)
                                || !point.time().plus(point.cutDuration()).isAfter(time))
                .orElseThrow(() -> new UnusableBackupException("No restore point is before " + time + "." + range));
    }

    /** Reports a missing point directly after {@code point}, which may have been the one for {@code time}. */
    private Optional<UnusableBackupException> gapAfter(List<RestorePoint> points, RestorePoint point, Instant time) {
        return points.stream()
                .filter(next -> next.sequence() > point.sequence())
                .findFirst()
                .filter(next -> next.sequence() > point.sequence() + 1 && !time.equals(point.time()))
                .map(_ -> reader.missing(RestorePoint.prefixOf(point.sequence() + 1) + "*"));
    }

    private static Optional<RestorePoint> last(List<RestorePoint> points, Predicate<RestorePoint> filter) {
        return points.stream().filter(filter).reduce((_, later) -> later);
    }

    /** Returns a folder for a download, and removes what an interrupted one has left. */
    private Path emptyFolder() throws IOException {
        Path folder = workDirectory.resolve("download-" + downloads.size());
        NodeFolders.delete(folder);
        downloads.add(PrivateFolders.create(folder));
        return folder;
    }

    private void fetch(String name, Path file) throws IOException {
        if (RestorePoint.parse(name).isEmpty()) {
            throw reader.missing(name);
        } else if (!Files.exists(file)) {
            try (PartialBackupFile partial = PartialBackupFile.create(file)) {
                reader.open(name).transferTo(Channels.newOutputStream(partial.channel()));
                partial.rename();
            }
        }
    }

    /** Reads every object and verifies its checksums. Needs no disk space. */
    public Verification verify() throws IOException {
        List<RestorePoint> points = points();
        Set<String> names = points.stream().map(RestorePoint::name).collect(Collectors.toSet());
        Map<String, Long> goodIds = new HashMap<>();
        List<RestorePoint> restorable = new ArrayList<>();
        SortedMap<String, String> problems = new TreeMap<>();
        for (RestorePoint point : points) {
            try {
                BackupLabel label = contentsOf(point).summary().label();
                Optional<BackupLabel.Before> before = label.before();
                // The predecessor of the oldest point has expired.
                before.map(BackupLabel.Before::fileName)
                        .filter(name -> !names.contains(name))
                        .filter(_ -> !point.isFull()
                                || point.sequence() > points.getFirst().sequence())
                        .ifPresent(name -> problems.put(
                                name, String.valueOf(reader.missing(name).getMessage())));
                Optional<Long> baseId = before.map(base -> goodIds.get(base.fileName()));
                if (point.isFull()
                        || (baseId.isPresent()
                                && baseId.get() == before.orElseThrow().id())) {
                    goodIds.put(point.name(), label.id());
                    restorable.add(point);
                } else if (baseId.isPresent()) {
                    String base = before.orElseThrow().fileName();
                    problems.put(base, location + "/" + base + " is not the base backup of " + point.name() + ".");
                }
            } catch (UnusableBackupException e) {
                String message = String.valueOf(e.getMessage());
                problems.put(point.name(), message.startsWith(location) ? message : location + "/" + message);
            }
        }
        RestorePoint oldest = points().getFirst();
        if (oldest.isFull()
                && oldest.sequence() > points.getFirst().sequence()) { // Some points have expired meanwhile.
            problems.headMap(oldest.name()).clear();
            restorable.removeIf(point -> point.sequence() < oldest.sequence());
        }
        return new Verification(List.copyOf(restorable), List.copyOf(problems.values()));
    }

    BackupSummary.Contents contentsOf(RestorePoint point) throws IOException {
        return reader.contentsOf(point);
    }

    /** Deletes the downloaded files. */
    @Override
    public void close() throws IOException {
        store.close();
        for (Path folder : downloads) {
            NodeFolders.delete(folder);
        }
    }
}
