package org.uitto.backup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.uitto.backup.internal.BackupHost;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.BackupStatusMessage.Report;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.log.GroupIdentity;
import org.uitto.platform.Platform;

/**
 * Remembers the cluster's newest restore point, and checks that this node's location has it. An empty location alone does not show whether it is
 * new, unmounted or emptied. Blocks its thread; other threads may call only {@link #newest()}, {@link #onReports} and {@link #findings}.
 */
final class LocationCheck {
    /** Starts a line of a report's error that is a {@link BackupStatus#problems problem}. Part of the protocol. */
    static final String PROBLEM = "Wrong backup location: ";

    /** Starts a line of a report's error that is a {@link BackupStatus#notices notice}. Part of the protocol. */
    static final String NOTICE = "New backup location: ";

    /** With a point's number, the name of the object by which an operator accepts the loss of the points up to that one. */
    private static final String RESUME = "resume-after-";

    /** The time that a rolling restart may take to change the location on all nodes. */
    private static final Duration MAX_CHANGE = Duration.ofHours(1);

    /** A restore point of a location. */
    record Point(String location, long sequence, Instant time) {
        static Point of(Report report) {
            return new Point(report.location(), report.sequence(), Instant.ofEpochMilli(report.pointMillis()));
        }
    }

    private final Platform platform;
    private final BackupHost host;
    private final BackupSettings settings;
    private final ObjectStore store;
    private final Logger log;
    private final long startNanos;

    /** The location as it is configured. A relative one is not new if only the working directory has changed. */
    private final String setting;

    private boolean isLoaded;

    /** Persistent: the newest point of this node's location. Its number never falls. */
    private volatile Optional<Point> newest = Optional.empty();

    /** The location that this node had before its start, if that was another. */
    private volatile Optional<String> former = Optional.empty();

    private volatile List<Report> reports = List.of();
    private volatile String problem = "";
    private volatile String error = "";

    private Optional<Point> checked = Optional.empty();
    private long checkedNanos;

    /** The oldest point that is expected, but has not appeared. */
    private Optional<Point> awaited = Optional.empty();

    private long awaitedNanos;

    LocationCheck(BackupSetup setup) {
        this.platform = setup.platform();
        this.host = setup.host();
        this.settings = setup.settings();
        this.store = setup.store();
        this.log = setup.system().log();
        this.startNanos = platform.nanoTime();
        this.setting = setup.system()
                .settings()
                .config()
                .getString(BackupSettings.LOCATION)
                .strip();
    }

    /** Returns whether the point from before this start has been read. */
    boolean load() {
        Optional<String> stored = isLoaded ? Optional.empty() : host.remembered();
        isLoaded |= stored.isPresent();
        stored.filter(text -> !text.isEmpty()).map(text -> text.split("\0", -1)).ifPresent(parts -> {
            if (parts[0].equals(settings.location()) || parts[1].equals(setting)) {
                newest = Optional.of(new Point(settings.location(), Long.parseLong(parts[2]), Instant.parse(parts[3])));
            } else {
                former = Optional.of(parts[0]);
            }
        });
        return isLoaded;
    }

    Optional<Point> newest() {
        return newest;
    }

    void remember(long sequence, Instant time) {
        if (sequence <= newest.map(Point::sequence).orElse(0L)) {
            return;
        }
        if (newest.isEmpty() && former.isPresent()) {
            log.warn(
                    "Backups now go to the new location {}. The restore points in {} no longer expire, so delete them when you no longer need them.",
                    settings.location(),
                    former.get());
        }
        newest = Optional.of(new Point(settings.location(), sequence, time));
        host.remember(String.join("\0", settings.location(), setting, Long.toString(sequence), time.toString()));
    }

    void onReports(List<Report> all) {
        reports = all;
    }

    private void rememberReported() {
        reports.stream()
                .filter(report -> report.location().equals(settings.location()))
                .map(Point::of)
                .max(Comparator.comparingLong(Point::sequence))
                .ifPresent(point -> remember(point.sequence(), point.time()));
    }

    /** Returns the lines for this node's report. */
    List<String> findings() {
        return List.of(problem, error, notice());
    }

    private String notice() {
        return former.filter(_ -> platform.nanoTime() - startNanos < MAX_CHANGE.toNanos())
                .flatMap(old -> reports.stream()
                        .filter(report -> report.location().equals(old))
                        .findFirst())
                .map(other -> NOTICE + settings.location() + ", but node " + other.node() + " still has "
                        + other.location() + ". Change it on all nodes within an hour.")
                .orElse("");
    }

    /** Returns whether the last check has missed the cluster's newest point, so that this node should leave the backups to another. */
    boolean missesNewest() {
        return awaited.filter(point -> point.location().equals(settings.location()) || former.isEmpty())
                .isPresent();
    }

    /** Returns the newest point's number, from which a listing for {@link #require} must start at the latest; 0 if none is known. */
    long sequenceToRequire() {
        rememberReported();
        return newest.map(Point::sequence).orElse(0L);
    }

    /** Throws unless a point may be added to the location with these objects. */
    void require(Set<String> names) throws IOException {
        if (newest.isPresent() && !has(names, newest.get())) {
            awaited = newest;
            awaitedNanos = platform.nanoTime();
            report(isForeign(names) ? foreignOwnerProblem() : lackOf(newest.get()));
            throw new UnusableBackupException(problem);
        }
        clear();
    }

    /** Checks the location of a node that does not write to it, once for each point, and at least once in an interval. */
    void run() {
        rememberReported();
        Optional<Point> elsewhere = pointElsewhere();
        Optional<Point> expected = elsewhere.or(() -> newest);
        Duration period = settings.interval().dividedBy(awaited.isPresent() ? 4 : 1);
        if (expected.isEmpty()) {
            clear();
        } else if (!expected.equals(checked) || platform.nanoTime() - checkedNanos >= period.toNanos()) {
            checked = expected;
            checkedNanos = platform.nanoTime();
            try {
                check(expected.get());
            } catch (IOException e) {
                error = "It cannot read the location. " + BackupAgent.describe(e);
            }
        }
    }

    /**
     * Returns the point of a holder with another path, which may be the same share. Empty during a change of the location. While there is no
     * holder, a point that is missing stays expected, or this node would take over with a folder of its own.
     */
    private Optional<Point> pointElsewhere() {
        List<Report> all = reports;
        boolean isChanging = !notice().isEmpty()
                || all.stream().flatMap(report -> report.error().lines()).anyMatch(line -> line.startsWith(NOTICE));
        return all.stream()
                .filter(report -> report.holdsLease() && report.sequence() > 0)
                .map(Point::of)
                .findFirst()
                .or(() -> awaited.filter(_ -> former.isEmpty()))
                .filter(point -> !isChanging && !point.location().equals(settings.location()));
    }

    /** Returns the report of a holder that works, if its newest point is in this node's location. Its path may be another. */
    Optional<Report> confirmedHolder() {
        return reports.stream()
                .filter(report -> report.holdsLease() && report.error().isEmpty())
                .filter(report -> awaited.isEmpty() && error.isEmpty() && checked.equals(Optional.of(Point.of(report))))
                .findFirst();
    }

    private void check(Point expected) throws IOException {
        Optional<Point> earlier = awaited.filter(point -> point.location().equals(expected.location()));
        Point oldest = earlier.orElse(expected);
        Set<String> names = store.list(RestorePoint.prefixOf(Math.min(oldest.sequence(), expected.sequence())))
                .keySet();
        error = "";
        if (isForeign(names)) {
            awaited = Optional.of(expected);
            report(foreignOwnerProblem());
            return;
        } else if (has(names, expected)) {
            remember(expected.sequence(), expected.time());
            clear();
            return;
        } else if (earlier.isEmpty() || has(names, oldest)) {
            clear();
            awaited = Optional.of(expected);
            awaitedNanos = platform.nanoTime();
        }
        // A network file system may cache a listing, so a new object gets two intervals to appear.
        if (!problem.isEmpty()
                || LocationOwner.last(names).isEmpty()
                || platform.nanoTime() - awaitedNanos >= 2 * settings.interval().toNanos()) {
            report(lackOf(expected));
        }
    }

    private boolean has(Set<String> names, Point point) throws IOException {
        boolean isOwnPath = point.location().equals(settings.location());
        List<RestorePoint> points = RestorePoint.among(names);
        Optional<String> owner = LocationOwner.last(names);
        if (isOwnPath && acceptsLoss(names, point.sequence())) {
            return true;
        } else if (points.stream()
                .anyMatch(found ->
                        found.sequence() == point.sequence() && found.time().equals(point.time()))) {
            // The point is alone if the location was unmounted or emptied just before its upload.
            return owner.isPresent()
                    || point.sequence() == 1
                    || RestorePoint.among(store.list("").keySet()).stream()
                            .anyMatch(found -> found.sequence() < point.sequence());
        }
        // The point may have expired while this node was down.
        return isOwnPath
                && points.stream().anyMatch(found -> found.sequence() > point.sequence())
                && owner.isPresent()
                && !isForeign(names);
    }

    private boolean isForeign(Set<String> names) throws IOException {
        Optional<String> owner = LocationOwner.last(names);
        Optional<GroupIdentity> identity = host.identity();
        return owner.isPresent()
                && identity.isPresent()
                && !LocationOwner.read(store, owner.get()).isOrPrecedes(identity.get());
    }

    String foreignOwnerProblem() {
        return PROBLEM + settings.location()
                + " belongs to another cluster, such as the one that this cluster was restored from. Mount the right share, or set "
                + BackupSettings.LOCATION + " to a new location.";
    }

    /** Returns whether an operator has accepted the loss of the points up to {@code sequence}. */
    static boolean acceptsLoss(Collection<String> names, long sequence) {
        return names.stream()
                .filter(name -> name.matches(RESUME + "\\d{1,10}"))
                .anyMatch(name -> Long.parseLong(name.substring(RESUME.length())) >= sequence);
    }

    private String lackOf(Point missing) {
        return PROBLEM + settings.location() + " lacks the cluster's restore point of " + missing.time()
                + (missing.location().equals(settings.location())
                        ? ". It is unmounted, emptied, or local to one node, so this node adds no points. Mount it or put the objects back."
                                + " If they are lost, create the empty object " + RESUME + missing.sequence()
                                + " there, or set a new " + BackupSettings.LOCATION + " on all nodes."
                        : ", which went to " + missing.location() + ". Set " + BackupSettings.LOCATION
                                + " to one place that all nodes share.");
    }

    private void report(String found) {
        if (problem.isEmpty()) {
            log.error("{} See UittoBackupLocation in docs/operate/runbook.md.", found);
        }
        problem = found;
    }

    private void clear() {
        awaited = Optional.empty();
        problem = "";
        error = "";
    }
}
