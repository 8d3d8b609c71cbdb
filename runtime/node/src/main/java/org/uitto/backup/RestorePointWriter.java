package org.uitto.backup;

import static org.uitto.backup.internal.BackupSettings.OWNER;

import com.typesafe.config.Config;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.backup.BackupSummary.Contents;
import org.uitto.backup.PointPlan.Kind;
import org.uitto.backup.internal.BackupHost;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.folder.internal.PrivateFolders;
import org.uitto.log.GroupId;
import org.uitto.log.GroupIdentity;
import org.uitto.platform.Platform;

/**
 * Adds restore points to a location. Each point names its base, and no object is ever replaced, so two writers that both believe that they hold
 * the lease only create redundant points. Blocks its thread.
 */
final class RestorePointWriter {
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    /** Saving less does not justify a full backup. */
    private static final long MIN_REPLACEABLE_BYTES = 64 << 20;

    /** If an upload takes longer, the next point starts to follow the logs. */
    private static final Duration QUICK_UPLOAD = Duration.ofMillis(500);

    /**
     * The end of a chain.
     *
     * @param contents empty if the point is unreadable
     * @param files the snapshot files in the chain's stored objects
     * @param snapshotsSequence the latest point that has the snapshots of all groups; 0 if unknown
     * @param replaceableBytes the part of this node's increments that a new full backup would not contain
     */
    private record Head(
            RestorePoint point,
            Optional<Contents> contents,
            ChainFiles files,
            long snapshotsSequence,
            long replaceableBytes) {}

    private final BackupSetup setup;
    private final ActorSystem<?> system;
    private final Platform platform;
    private final BackupHost host;
    private final BackupSettings settings;
    private final ObjectStore store;
    private final ProgressWatch progress;
    private final PointReader reader;
    private final PointUploader uploader;
    private final PointRequests requests;
    private final LocationCheck location;
    private final Consumer<List<String>> onStored;
    private final Path file;
    private final Path uploadedFile;
    private final long reserveBytes;
    private final long busyBytes;

    private volatile Optional<Head> stored = Optional.empty();
    private Optional<Head> uploading = Optional.empty();

    /** The points of the last listing by name, so that each name is parsed once. */
    private final Map<String, Optional<RestorePoint>> parsed = new HashMap<>();

    /** The time of the latest full backup that was started. */
    private volatile Optional<Instant> fullTime = Optional.empty();

    /** The groups whose logs may be compacted within one interval. */
    private Set<String> busy = Set.of();

    /** Whether the last listing has shown that the location is this cluster's. */
    private boolean ownsLocation;

    /** The number of the cluster's newest point at the last listing. It exceeds that of the head after an accepted loss. */
    private long requiredSequence;

    /** @param onStored runs when a point is found to be uploaded, with the groups that the preceding one omitted */
    RestorePointWriter(
            BackupSetup setup,
            ProgressWatch progress,
            PointUploader uploader,
            PointRequests requests,
            LocationCheck location,
            Consumer<List<String>> onStored) {
        Config config = setup.system().settings().config();
        this.setup = setup;
        this.system = setup.system();
        this.platform = setup.platform();
        this.host = setup.host();
        this.settings = setup.settings();
        this.store = setup.store();
        this.progress = progress;
        this.reader = setup.reader(progress);
        this.uploader = uploader;
        this.requests = requests;
        this.location = location;
        this.onStored = onStored;
        this.file = BackupSettings.workDirectory(config).resolve("upload-" + host.node() + ".uitto");
        this.uploadedFile = Path.of(file + ".uploading");
        this.reserveBytes = BackupSettings.reserveBytes(config);
        this.busyBytes = config.getBytes("uitto.snapshot.retained-log-bytes") / 4;
    }

    Optional<RestorePoint> newest() {
        return stored.map(Head::point);
    }

    Optional<Instant> fullTime() {
        return fullTime;
    }

    /** Returns the groups that the newest point could not copy. */
    List<String> omitted() {
        return stored.flatMap(Head::contents)
                .map(contents -> contents.summary().missing())
                .orElse(List.of());
    }

    /** Returns whether {@link #write} should be called before the next point is due, to copy entries before they are compacted. */
    boolean followsLogs() {
        return !busy.isEmpty() || uploading.isPresent();
    }

    boolean ownsLocation() {
        return ownsLocation;
    }

    /** Forgets what another node may change. */
    void onLeaseLost() {
        fullTime = Optional.empty();
        busy = Set.of();
        ownsLocation = false;
    }

    /** Deletes the local files of an interrupted backup. */
    void deleteLocalFiles() throws IOException {
        Files.deleteIfExists(file);
        Files.deleteIfExists(Path.of(file + ".part"));
        if (uploading.isEmpty()) {
            Files.deleteIfExists(uploadedFile);
        }
    }

    /** Waits for up to {@code timeout}, and returns whether no upload is in progress. Throws if one has failed. */
    boolean awaitUpload(Duration timeout) throws IOException {
        try {
            if (uploading.isPresent() && uploader.await(timeout)) {
                uploading.get().contents().ifPresent(uploading.get().files()::append);
                List<String> omittedBefore = omitted();
                stored = uploading;
                RestorePoint point = uploading.get().point();
                location.remember(point.sequence(), point.time());
                uploading = Optional.empty();
                onStored.accept(omittedBefore);
            }
            return uploading.isEmpty();
        } catch (IOException e) {
            uploading = Optional.empty();
            throw e;
        }
    }

    private Optional<Head> head() {
        return uploading.or(() -> stored);
    }

    /**
     * Copies one point, whose cut is not before {@code dueNanos} unless it is requested, and starts to upload it.
     *
     * @param isWanted becomes false if this node should stop
     * @param onCopied receives the time that the cluster has spent on the backup since it was due
     * @return the monotonic time of the cut
     */
    long write(GroupIdentity identity, long dueNanos, BooleanSupplier isWanted, LongConsumer onCopied)
            throws IOException {
        Path folder = PrivateFolders.create(Objects.requireNonNull(file.getParent()));
        AtomicLong startNanos = new AtomicLong(Math.max(0, platform.nanoTime() - dueNanos) + dueNanos);
        BackupWriter.TailSource check = () -> {
            progress.advance();
            if (!awaitUpload(Duration.ZERO)) {
                startNanos.set(Math.max(0, platform.nanoTime() - dueNanos) + dueNanos);
            }
            if (!isWanted.getAsBoolean()) {
                throw new InterruptedIOException("This node has lost the lease for backups.");
            }
            BackupSettings.requireFree(folder, reserveBytes);
        };
        try {
            requests.onCopyStarted();
            List<RestorePoint> chain = currentChain(identity);
            PointPlan plan = plan(chain, dueNanos, check);
            Optional<Head> base = head().filter(_ -> plan.kind() != Kind.FULL);
            while (base.isEmpty() && !awaitUpload(QUICK_UPLOAD)) {
                check.poll(); // The work directory need not hold two full backups.
            }
            ChainFiles files = base.map(Head::files).orElseGet(ChainFiles::new);
            Backups.Wanted request = new Backups.Wanted(List.of(), file, Optional.empty(), REQUEST_TIMEOUT);
            BackupJob.Result result = new BackupJob(
                            system, platform, setup.cluster(), request, files, Optional.of(plan))
                    .run(new LastCopyWriter(reader, system));
            onCopied.accept(platform.nanoTime() - startNanos.get());
            requireSameOwner(identity);
            RestorePoint point = pointOf(result, base.isEmpty());
            note(result, plan.kind());
            uploader.start(
                    Files.move(file, uploadedFile),
                    base.isEmpty()
                            ? List.of(point)
                            : Stream.concat(chain.stream(), Stream.of(point)).toList());
            uploading = Optional.of(new Head(
                    point,
                    Optional.of(result.contents()),
                    files,
                    plan.kind() == Kind.ENTRIES ? base.orElseThrow().snapshotsSequence() : point.sequence(),
                    base.map(head -> head.replaceableBytes() + point.bytes() - lastingBytes(result.contents()))
                            .orElse(0L)));
            requests.onUploadStarted();
            awaitUpload(QUICK_UPLOAD);
            return result.cut().startNanos();
        } catch (CompletionException e) {
            throw new IOException("The cluster did not reply: " + e.getCause(), e);
        } finally {
            deleteLocalFiles();
        }
    }

    private PointPlan plan(List<RestorePoint> chain, long dueNanos, BackupWriter.TailSource check) {
        Instant due = host.now().plusNanos(Math.max(0, dueNanos - platform.nanoTime()));
        Kind kind = chain.isEmpty() ? Kind.FULL : kindAfter(chain, head().orElseThrow(), due);
        fullTime = Optional.of(kind == Kind.FULL ? due : chain.getFirst().time());
        return new PointPlan(
                head().map(head -> new BackupLabel.Before(
                        head.contents()
                                .map(contents -> contents.summary().label().id())
                                .orElse(1L),
                        head.point().name())),
                head().flatMap(Head::contents),
                kind,
                dueNanos,
                requests::isDue,
                busy,
                () -> uploading.isPresent(),
                check);
    }

    private Kind kindAfter(List<RestorePoint> chain, Head head, Instant due) {
        RestorePoint full = chain.getFirst();
        long lastingBytes = full.bytes() + bytesAfter(chain, 0) - head.replaceableBytes();
        if (due.isAfter(full.time().plus(settings.fullInterval()))
                || due.isBefore(full.time())
                || head.replaceableBytes() > Math.max(lastingBytes, MIN_REPLACEABLE_BYTES)) {
            return Kind.FULL;
        }
        // A restored node has all entries since the last snapshots on its heap.
        return bytesAfter(chain, head.snapshotsSequence())
                        > Runtime.getRuntime().maxMemory() / 8
                ? Kind.WITH_SNAPSHOTS
                : Kind.ENTRIES;
    }

    /** Estimates the part of an increment that a full backup would repeat: kept events, and the entries of groups without a snapshot. */
    private static long lastingBytes(Contents increment) {
        return increment.outlineBytes()
                + increment.summary().groups().stream()
                        .filter(group -> increment
                                .endingOf(new GroupId(group.name()))
                                .flatMap(BackupSummary.Ending::base)
                                .filter(base -> base.historyIndex() > 0 || base.snapshotIndex() == 0)
                                .isPresent())
                        .mapToLong(GroupBackup::entryBytes)
                        .sum();
    }

    /** Logs the groups that have become unavailable, and finds the busy ones. */
    private void note(BackupJob.Result result, Kind kind) {
        result.failed().forEach((group, reason) -> {
            if (!omitted().contains(group)) {
                system.log()
                        .warn(
                                "Restore points are partial, because {} cannot be copied. {} See UittoBackupPartial in docs/operate/runbook.md.",
                                group,
                                reason);
            }
        });
        busy = result.contents().summary().groups().stream()
                .filter(group -> !result.failed().containsKey(group.name()))
                .filter(group -> group.entryBytes() > busyBytes
                        || (group.after().isEmpty() && (kind == Kind.ENTRIES || busy.contains(group.name()))))
                .map(GroupBackup::name)
                .collect(Collectors.toSet());
    }

    /** Rounds outwards, so that the cut lies within the point's time and duration. */
    private RestorePoint pointOf(BackupJob.Result result, boolean isFull) throws IOException {
        long sequence = Math.max(newest().map(RestorePoint::sequence).orElse(0L), requiredSequence) + 1;
        Instant now = host.now();
        return new RestorePoint(
                sequence,
                isFull ? sequence : newest().orElseThrow().fullSequence(),
                now.minusNanos(platform.nanoTime() - result.cut().startNanos()).truncatedTo(ChronoUnit.MILLIS),
                Duration.ofMillis(TimeUnit.NANOSECONDS.toMillis(result.cut().durationNanos()) + 3),
                Files.size(file));
    }

    private static long bytesAfter(List<RestorePoint> chain, long sequence) {
        return chain.stream()
                .filter(point -> !point.isFull() && point.sequence() > sequence)
                .mapToLong(RestorePoint::bytes)
                .sum();
    }

    /**
     * Returns the newest full backup with its increments, including one that is being uploaded; empty if they cannot be continued. Another node may
     * have added points.
     */
    private List<RestorePoint> currentChain(GroupIdentity identity) throws IOException {
        ownsLocation = false;
        requiredSequence = location.sequenceToRequire();
        SortedMap<String, Long> sizes = new TreeMap<>(store.list(
                head().map(head -> RestorePoint.prefixOf(Math.min(head.point().fullSequence(), requiredSequence)))
                        .orElse("")));
        location.require(sizes.keySet());
        uploading.map(Head::point).ifPresent(point -> sizes.put(point.name(), point.bytes()));
        if (head().isPresent()
                && sizes.keySet().stream()
                        .allMatch(name -> RestorePoint.parse(name).isEmpty())) {
            sizes.putAll(store.list(""));
        }
        if (parsed.size() > sizes.size()) {
            parsed.clear();
        }
        List<RestorePoint> points = new ArrayList<>();
        Set<RestorePoint> truncated = new HashSet<>();
        sizes.forEach((name, bytes) -> parsed.computeIfAbsent(name, RestorePoint::parse)
                .ifPresent(point -> {
                    points.add(point);
                    if (point.bytes() != bytes) {
                        truncated.add(point);
                    }
                }));
        Optional<RestorePoint> last = points.isEmpty() ? Optional.empty() : Optional.of(points.getLast());
        boolean isKnown = last.equals(head().map(Head::point));
        boolean wasOwner = claim(
                identity,
                LocationOwner.last(sizes.keySet()),
                last.isPresent()
                        && !isKnown
                        && !(requiredSequence > 0
                                && LocationCheck.acceptsLoss(
                                        sizes.keySet(), last.get().sequence())));
        if (!isKnown && uploading.isPresent()) {
            throw new IOException("Another node has added a restore point during an upload.");
        } else if (!isKnown) {
            stored = last.isPresent() ? Optional.of(headAt(last.get())) : Optional.empty();
        }
        if (head().flatMap(Head::contents).isEmpty() || !wasOwner) {
            return List.of();
        }
        RestorePoint end = last.orElseThrow();
        points.removeIf(point -> point.fullSequence() != end.fullSequence());
        if (end.sequence() < requiredSequence
                || hasGap(points)
                || truncated.stream().anyMatch(points::contains)) {
            system.log()
                    .warn(
                            "A backup in {} is missing or truncated, so the next one is full. See \"restore --verify\".",
                            settings.location());
            return List.of();
        }
        return uploader.isDamaged(points) ? List.of() : points;
    }

    private static boolean hasGap(List<RestorePoint> chain) {
        return !chain.getFirst().isFull()
                || IntStream.range(1, chain.size())
                        .anyMatch(at ->
                                chain.get(at).sequence() > chain.get(at - 1).sequence() + 1);
    }

    private Head headAt(RestorePoint point) throws IOException {
        Head head = new Head(point, read(point), new ChainFiles(), 0, 0);
        head.contents().ifPresent(head.files()::append);
        return head;
    }

    private Optional<Contents> read(RestorePoint point) throws IOException {
        try {
            return Optional.of(reader.withFingerprints(reader.contentsOf(point)));
        } catch (UnusableBackupException e) {
            system.log().warn("The next backup to {} is full, because {}", settings.location(), e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Makes sure that the {@code last} owner object names this cluster, and returns whether it already did.
     *
     * @param hasUnknownPoints whether the newest point may be another cluster's, because this node has not seen it as the owner
     */
    private boolean claim(GroupIdentity identity, Optional<String> last, boolean hasUnknownPoints) throws IOException {
        LocationOwner owner = last.isPresent() ? LocationOwner.read(store, last.get()) : new LocationOwner("");
        ownsLocation = owner.is(identity);
        if (ownsLocation) {
            return true;
        } else if (last.isEmpty() && hasUnknownPoints) {
            throw new UnusableBackupException(LocationCheck.PROBLEM + settings.location()
                    + " has restore points, but has lost the object "
                    + OWNER + "* that names their cluster. Put it back, or set uitto.backup.location to a new location."
                    + " The points can still be restored.");
        }
        if (last.isEmpty() || owner.isOrPrecedes(identity)) {
            int number = last.map(name -> Integer.parseInt(name.substring(OWNER.length())))
                            .orElse(0)
                    + 1;
            String name = String.format(Locale.ROOT, "%s%06d", OWNER, number);
            ownsLocation = true; // A full location has room for this object only after an expiry.
            store.create(name, Files.writeString(file, identity + "\n"));
            deleteLocalFiles();
            ownsLocation = LocationOwner.read(store, name).is(identity);
            if (ownsLocation) {
                return false;
            }
        }
        throw new UnusableBackupException(location.foreignOwnerProblem());
    }

    /** A copy can take a whole interval, during which the location may be unmounted or replaced. */
    private void requireSameOwner(GroupIdentity identity) throws IOException {
        Optional<String> last = LocationOwner.last(store.list(OWNER).keySet());
        ownsLocation = last.isPresent() && LocationOwner.read(store, last.get()).is(identity);
        if (!ownsLocation) {
            throw new IOException(settings.location() + " has lost this cluster's object " + OWNER
                    + "* during a backup, which was therefore not uploaded.");
        }
    }
}
