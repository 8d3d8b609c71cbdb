package org.uitto.backup;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.log.GroupId;
import org.uitto.log.ProtocolVersion;

/**
 * Reads the objects of a location. Every method blocks. An {@link UnusableBackupException} means that an object is damaged, and any other
 * exception that the location has failed.
 *
 * @param onProgress runs after each request
 */
record PointReader(String location, ObjectStore store, Runnable onProgress) {
    private static final int READ_BYTES = 4 << 20;

    BackupSummary.Contents contentsOf(RestorePoint point) throws IOException {
        return BackupSummary.contentsOf(Path.of(point.name()), open(point.name()));
    }

    /** Completes the fingerprints that a point from before protocol version 6 does not store, by reading back to each group's full section. */
    BackupSummary.Contents withFingerprints(BackupSummary.Contents point) throws IOException {
        Set<GroupId> groups = new HashSet<>(point.bases().keySet());
        groups.removeIf(
                group -> point.endingOf(group).orElseThrow().configuration().version() >= ProtocolVersion.SIXTH);
        BackupSummary.Contents completed = point;
        for (Optional<BackupSummary.Contents> next = Optional.of(point); next.isPresent(); ) {
            groups.retainAll(next.get().bases().keySet());
            next = groups.isEmpty() ? Optional.empty() : baseOf(next.get());
            completed = completed.completedBy(groups, next);
        }
        return completed;
    }

    private Optional<BackupSummary.Contents> baseOf(BackupSummary.Contents point) throws IOException {
        Optional<BackupLabel.Before> before = point.summary().label().before();
        Optional<RestorePoint> base = before.map(BackupLabel.Before::fileName).flatMap(RestorePoint::parse);
        try {
            return base.isEmpty()
                    ? Optional.empty()
                    : Optional.of(contentsOf(base.get()))
                            .filter(found -> found.summary().label().id()
                                    == before.orElseThrow().id());
        } catch (UnusableBackupException reportedByTheVerifier) {
            return Optional.empty();
        }
    }

    /** Returns each full backup with its increments, in the order of their last points. The late upload of a full backup thus precedes the chain that was continued. */
    List<List<RestorePoint>> chains() throws IOException {
        List<RestorePoint> points = RestorePoint.among(store.list("").keySet());
        onProgress.run();
        return points.stream()
                .collect(Collectors.groupingBy(RestorePoint::fullSequence, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .sorted(Comparator.comparingLong(chain -> chain.getLast().sequence()))
                .toList();
    }

    byte[] readRange(String name, long offset, int length) throws IOException {
        try {
            return store.read(name, offset, length);
        } catch (NoSuchFileException _) {
            throw missing(name);
        } finally {
            onProgress.run();
        }
    }

    UnusableBackupException missing(String name) {
        return new UnusableBackupException(location + "/" + name + " is missing.");
    }

    /** Reads an object in ranges, so that a failed request repeats little. */
    InputStream open(String name) {
        return new InputStream() {
            private ByteArrayInputStream range = new ByteArrayInputStream(new byte[0]);
            private long offset;

            private InputStream current() throws IOException {
                if (range.available() == 0 && offset % READ_BYTES == 0) {
                    range = new ByteArrayInputStream(readRange(name, offset, READ_BYTES));
                    offset += range.available();
                }
                return range;
            }

            @Override
            public int read() throws IOException {
                return current().read();
            }

            @Override
            public int read(byte[] bytes, int start, int length) throws IOException {
                return current().read(bytes, start, length);
            }
        };
    }
}
