package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.Behavior;
import org.uitto.backup.internal.BackupHost;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.BackupStatusMessage.Report;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.log.GroupIdentity;
import org.uitto.log.NodeId;
import org.uitto.testkit.internal.world.SimulatedDisk;
import org.uitto.testkit.internal.world.World;

/**
 * Runs the production {@link BackupAgent} against a {@link DiaryCluster} in virtual time, and compares restored points with the acknowledged
 * writes. The lease, the time of day and the bucket are simulated.
 */
final class ScheduledBackups implements BackupHost, BackupHost.Lease {
    /** A write, or an erasure if the line is empty. */
    private record Change(String type, String id, String line, Instant start, CompletableFuture<Instant> end) {}

    final World world = World.ofSeed(1);
    final MemoryStore store = new MemoryStore();
    final DiaryCluster cluster;
    final BackupSettings settings;
    long uploadBytesPerSecond = Long.MAX_VALUE;
    Duration clockError = Duration.ZERO;
    List<Report> otherNodes = List.of();
    String memory = "";

    private final Path folder;
    private final List<Change> changes = new ArrayList<>();
    private BackupAgent agent;
    private Cancellable watch;
    private Cancellable load = Cancellable.alreadyCancelled();
    private boolean isHeld;

    ScheduledBackups(Path folder, int nodeCount, String overrides) {
        this.folder = folder;
        this.cluster = new DiaryCluster(
                world,
                nodeCount,
                "uitto.backup { location = \"s3://bucket/shop\", work-directory = \"" + folder + "\" }\n" + overrides);
        this.settings = BackupSettings.of(cluster.actors.settings().config()).orElseThrow();
        this.agent = newAgent();
        this.watch = agent.watchProgress();
    }

    private BackupAgent newAgent() {
        return new BackupAgent(
                new BackupSetup(
                        cluster.actors,
                        cluster.platform,
                        cluster.client.operations().backups().cluster(),
                        this,
                        settings,
                        store),
                task -> world.after(
                        Duration.ofSeconds(folder.resolve("upload-" + node() + ".uitto.uploading")
                                        .toFile()
                                        .length()
                                / uploadBytesPerSecond),
                        task),
                () -> CompletableFuture.completedFuture(otherNodes));
    }

    /** Restarts the nodes and the agent. */
    void deploy(String... types) {
        stopLoad();
        cluster.release(types);
        watch.cancel();
        isHeld = false;
        agent = newAgent();
        watch = agent.watchProgress();
    }

    /** Copies the only node's disk, and returns an action that stops the node and puts the copy back. */
    Runnable snapshotVolume() {
        NodeId node = new NodeId(node());
        SimulatedDisk.DiskCopy copy = world.disks().of(node).copy();
        List<Change> copied = List.copyOf(changes);
        return () -> {
            world.node(node).kill();
            world.disks().of(node).putBack(copy);
            changes.clear();
            changes.addAll(copied);
        };
    }

    BackupStatus status() {
        return BackupStatus.of(List.of(agent.report())).orElseThrow();
    }

    void run(Duration time) {
        runUntil(() -> false, time);
    }

    boolean runUntil(BooleanSupplier isDone, Duration limit) {
        for (long end = world.nowNanos() + limit.toNanos(); world.nowNanos() < end && !isDone.getAsBoolean(); ) {
            world.runFor(Duration.ofNanos(agent.step()));
        }
        return isDone.getAsBoolean();
    }

    /** Returns a point with all earlier writes, which must come within two intervals. */
    RestorePoint awaitPoint() {
        Instant start = now();
        Duration limit = settings.interval().multipliedBy(2);
        assertTrue(
                runUntil(() -> status().lastPoint().filter(start::isBefore).isPresent(), limit)
                        && now().isBefore(start.plus(limit).plus(settings.interval())),
                () -> status().toString());
        return store.newest();
    }

    /** Requests a point, as {@code erase} does, and returns as soon as the agent has replied. */
    BackupStatus requestPoint() {
        return requestPointAfter(Duration.ZERO);
    }

    /** Lets the agent work for {@code delay} first. */
    BackupStatus requestPointAfter(Duration delay) {
        CompletableFuture<Report> reply = new CompletableFuture<>();
        world.after(delay, () -> agent.requestPoint(reply::complete));
        assertTrue(runUntil(reply::isDone, delay.plusSeconds(20)));
        return BackupStatus.of(List.of(reply.join())).orElseThrow();
    }

    /** Returns a text that occurs only in this line. */
    String write(String type, String id, int lengthBytes) {
        String marker = submit(type, id, lengthBytes);
        cluster.platform.join(changes.getLast().end());
        return marker;
    }

    private String submit(String type, String id, int lengthBytes) {
        String marker = "line-" + changes.size() + "-";
        String line = marker + "x".repeat(lengthBytes);
        record(type, id, line, cluster.write(type, id, line));
        return marker;
    }

    private void record(String type, String id, String line, CompletionStage<?> reply) {
        changes.add(new Change(
                type,
                id,
                line,
                now(),
                CompletionStageConverter.direct(reply).thenApply(_ -> now()).toCompletableFuture()));
    }

    /** Waits until the entity has left the disks. */
    void erase(String type, String id) {
        erase(type, id, () -> {});
    }

    void erase(String type, String id, Runnable afterCommit) {
        SimulatedEntityType<?> entities = cluster.type(type);
        record(type, id, "", entities.erasure().erase(entities.typeKey(), id, DiaryCluster.TIMEOUT));
        cluster.platform.join(changes.getLast().end());
        afterCommit.run();
        assertTrue(cluster.platform
                .join(entities.erasure().awaitCompletion(entities.typeKey(), id, DiaryCluster.TIMEOUT))
                .isComplete());
    }

    void startLoad(Duration period, int lengthBytes, String... types) {
        stopLoad();
        load = cluster.actors
                .scheduler()
                .scheduleWithFixedDelay(
                        period,
                        period,
                        () -> Stream.of(types).forEach(type -> submit(type, "e" + changes.size() % 3, lengthBytes)),
                        cluster.actors.executionContext());
    }

    void stopLoad() {
        load.cancel();
        world.runFor(Duration.ZERO);
        changes.forEach(change -> cluster.platform.join(change.end()));
    }

    BackupChain download(RestorePoint point) throws IOException {
        return BackupChain.endingWith(
                Files.createTempDirectory(folder, "download").resolve(point.name()),
                new ChainFiles(),
                file -> Files.write(file, store.bytesOf(String.valueOf(file.getFileName()))));
    }

    /** Restores a point into another simulation. The {@code types} must have exactly the states and events of an instant within its cut. */
    DiaryCluster assertRestores(RestorePoint point, String... types) throws IOException {
        DiaryCluster restored = DiaryCluster.restore(download(point), types);
        for (String type : types) {
            Map<String, List<String>> actual = restored.linesOf(type);
            Map<String, List<String>> expected = new TreeMap<>();
            for (Change change :
                    changes.stream().filter(each -> each.type().equals(type)).toList()) {
                boolean isOptional = !change.end().getNow(Instant.MAX).isBefore(point.time());
                if (change.start().isAfter(point.time().plus(point.cutDuration()))
                        || (isOptional && expected.equals(actual))) {
                    break;
                } else if (change.line().isEmpty()) {
                    expected.remove(change.id());
                } else {
                    expected.computeIfAbsent(change.id(), _ -> new ArrayList<>())
                            .add(change.line());
                }
            }
            assertTrue(
                    expected.equals(actual),
                    () -> type + " in " + point + " has " + counts(actual) + " instead of " + counts(expected));
        }
        return restored;
    }

    private static List<String> counts(Map<String, List<String>> lines) {
        return lines.entrySet().stream()
                .map(entity -> entity.getKey() + ": " + entity.getValue().size())
                .toList();
    }

    @Override
    public String node() {
        return "n1";
    }

    @Override
    public Instant now() {
        return Instant.ofEpochMilli(cluster.platform.currentTimeMillis()).plus(clockError);
    }

    @Override
    public Optional<Lease> openLease() {
        return Optional.of(this);
    }

    @Override
    public Optional<GroupIdentity> identity() {
        return Optional.of(new GroupIdentity(1));
    }

    @Override
    public Optional<String> remembered() {
        return Optional.of(memory);
    }

    @Override
    public void remember(String text) {
        memory = text;
    }

    @Override
    public <T> void spawn(Behavior<T> behavior, String name) {
        throw new UnsupportedOperationException("The test asks the agent directly");
    }

    @Override
    public CompletionStage<Boolean> acquire() {
        isHeld = true;
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public boolean isHeld() {
        return isHeld;
    }

    @Override
    public void release() {
        isHeld = false;
    }
}
