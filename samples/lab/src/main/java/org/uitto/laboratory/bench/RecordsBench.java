package org.uitto.laboratory.bench;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.uitto.Raft;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityInspection;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.Folders;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.UserRecord;
import org.uitto.tools.commandline.ActorSystems;

/** Measures the writes and every long operation of one shared log on three nodes, for a number of records. */
final class RecordsBench implements Benchmark {
    private static final String LOG = "shared-main";
    private static final Duration TIMEOUT = Duration.ofHours(2);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);
    private static final long BASE_HEAP_MIB = 1024;
    private static final long HEAP_BYTES_PER_RECORD = 1_500;

    /** Three nodes that start at once on a small machine would disturb each other's elections. */
    private static final String SETTINGS = LocalCluster.SHARED_LOG + """
            uitto.raft.election-timeout { min = 2 s, max = 3 s }
            uitto.erasure.delay = 100 ms
            uitto.entities.store =\s""";

    private interface Step {
        void run() throws InterruptedException, ExecutionException, TimeoutException, IOException;
    }

    private final int count;
    private final LocalCluster cluster;
    private final Run run;
    private final RecordWorkload workload;
    private final Path backup;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, Object> figures = new LinkedHashMap<>();

    /** Starts only the client. */
    RecordsBench(int count, EntitiesBench.Store store) {
        String storeName = store.name().toLowerCase(Locale.ROOT);
        long heapMebibytes =
                BASE_HEAP_MIB + (store == EntitiesBench.Store.DISK ? 0 : (count * HEAP_BYTES_PER_RECORD) >> 20);
        this.count = count;
        this.cluster = LocalCluster.create(
                SampleActor.USERS,
                new LocalCluster.Options(
                        SETTINGS + storeName,
                        List.of("-Xmx" + heapMebibytes + "m", GcPauses.OPTION, NodeFootprint.CLEAR_SOFT_REFERENCES)));
        this.run = new Run(cluster, System.err::println);
        this.workload = new RecordWorkload(run, count);
        this.backup = cluster.clientConfig().resolveSibling("backup");
        figures.put("records", count);
        figures.put("store", storeName);
    }

    @Override
    public Map<String, Object> measure(Duration warmup, Duration measuring)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        run.log("Starting three nodes for " + figures);
        cluster.startAll();
        for (String node : cluster.nodes()) {
            awaitReady(node);
        }
        awaitSuccess(() -> workload.query(ATTEMPT_TIMEOUT));
        time("load", workload::load);
        RecordWorkload.Writes warming = workload.startWrites();
        TimeUnit.NANOSECONDS.sleep(warmup.toNanos());
        warming.stop("warmup", new LinkedHashMap<>());

        whileWriting("plain", () -> TimeUnit.NANOSECONDS.sleep(measuring.toNanos()));
        whileWriting("snapshot", () -> repeat(measuring, this::takeSnapshots));
        // Before the backups, because a node keeps the files that one has read for 30 s.
        whileWriting("erasure", () -> time("erasure", this::erase));
        whileWriting("backup", () -> repeat(measuring, this::makeBackup));
        takeSnapshots();
        figures.put(
                "heap_mib", NodeFootprint.heapMebibytes(cluster, cluster.nodes().getFirst()));
        figures.put(
                "disk_mib",
                NodeFootprint.diskMebibytes(cluster.dataOf(cluster.nodes().getFirst())));
        time("full_backup", this::makeBackup);
        time("export", this::export);
        time("new_replica", this::replaceDisk);
        whileWriting("rolling_update", () -> time("rolling_update", this::updateEachNode));
        cluster.nodes().forEach(cluster::kill);
        time("restart", this::startAll);
        requireCount("the restart", countOfRecords());
        cluster.nodes().forEach(cluster::kill);
        cluster.nodes().forEach(node -> Folders.delete(cluster.dataOf(node)));
        time("restore", this::restore);
        requireCount("the restore", countOfRecords());
        return figures;
    }

    private void time(String name, Step step)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        run.log("Measuring the " + name.replace('_', ' '));
        long startNanos = System.nanoTime();
        step.run();
        figures.put(name + "_s", Math.round((System.nanoTime() - startNanos) / 1e8) / 10.0);
        run.log("It took " + figures.get(name + "_s") + " s");
    }

    private void whileWriting(String phase, Step step)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        run.log("Writing in the phase \"" + phase.replace('_', ' ') + "\"");
        RecordWorkload.Writes writes = workload.startWrites();
        step.run();
        writes.stop(phase, figures);
        run.log(figures.get(phase + "_writes_per_second") + " writes/s, with a p99 of " + figures.get(phase + "_p99_ms")
                + " ms");
    }

    /** Repeats a step, so that a small log has as many writes during it as a large one. */
    private static void repeat(Duration minimum, Step step)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        long startNanos = System.nanoTime();
        do {
            step.run();
        } while (System.nanoTime() - startNanos < minimum.toNanos());
    }

    private void takeSnapshots() throws InterruptedException, ExecutionException, TimeoutException {
        for (String node : cluster.nodes()) {
            do {
                Run.join(workload.write(1, Run.TIMEOUT)); // Otherwise there may be nothing new to snapshot.
            } while (run.trySnapshot(LOG, node).isEmpty());
        }
    }

    private void makeBackup() throws InterruptedException, ExecutionException, IOException {
        Files.deleteIfExists(backup);
        get(Raft.get(run.client())
                .operations()
                .backups()
                .make(new Backups.Wanted(List.of(), backup, Optional.empty(), Run.TIMEOUT)));
    }

    private void export() throws InterruptedException, ExecutionException {
        int exported = get(EntityInspection.scanOf(run.client(), List.of(UserRecord.KEY))
                .resuming()
                .runFold(0, (sum, page) -> sum + page.lines().size() - page.omissionCount(), run.client()));
        requireCount("the export", exported);
    }

    private void erase() throws InterruptedException, ExecutionException, TimeoutException {
        EntityErasure erasure = EntityErasure.of(run.client());
        get(erasure.erase(UserRecord.KEY, UserRecord.idOf(0), Run.TIMEOUT));
        get(erasure.awaitCompletion(UserRecord.KEY, UserRecord.idOf(0), TIMEOUT));
    }

    /** Gives a follower an empty disk, so that it fetches everything, as a new member would. */
    private void replaceDisk() throws InterruptedException, TimeoutException {
        String leader = run.awaitLeader(SampleActor.USERS);
        String follower = cluster.nodes().stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
        cluster.kill(follower);
        Folders.delete(cluster.dataOf(follower));
        cluster.start(follower);
        awaitReady(follower);
    }

    /** Starts another release on one node after the other, as an orchestrator would. */
    private void updateEachNode() throws InterruptedException, TimeoutException, IOException {
        for (String node : cluster.nodes()) {
            cluster.stopAndWait(node);
            Files.writeString(cluster.configOf(node), "uitto.release = second\n", StandardOpenOption.APPEND);
            cluster.start(node);
            awaitReady(node);
            run.log("Node " + node + " is ready");
        }
    }

    /** Starts all nodes, and waits until a write takes a new key, and the view replies. */
    private void startAll() throws InterruptedException, TimeoutException {
        cluster.startAll();
        awaitSuccess(() -> workload.write(1, ATTEMPT_TIMEOUT));
        awaitSuccess(() -> workload.query(ATTEMPT_TIMEOUT));
    }

    /** Restores the first node, from which the others copy the data, with the release that has made the backup. */
    private void restore() throws InterruptedException, TimeoutException, IOException {
        for (String node : cluster.nodes()) {
            Files.writeString(cluster.configOf(node), "uitto.release = \"\"\n", StandardOpenOption.APPEND);
        }
        Restore.to(ActorSystems.load(cluster.configOf(cluster.nodes().getFirst())), BackupChain.endingWith(backup));
        startAll();
    }

    private void awaitReady(String node) throws InterruptedException, TimeoutException {
        HttpRequest probe = HttpRequest.newBuilder(URI.create(cluster.pages(node) + "/ready"))
                .timeout(Run.TIMEOUT)
                .build();
        awaitSuccess(() -> http.sendAsync(probe, HttpResponse.BodyHandlers.ofString())
                .thenAccept(response -> {
                    if (response.statusCode() != HttpURLConnection.HTTP_OK) {
                        throw new IllegalStateException("Node " + node + " is not ready: "
                                + response.body().strip());
                    }
                }));
    }

    private void awaitSuccess(Supplier<CompletionStage<?>> request) throws InterruptedException, TimeoutException {
        run.awaitSuccess(TIMEOUT, () -> request.get().toCompletableFuture());
    }

    private int countOfRecords() throws InterruptedException, ExecutionException {
        return get(ClusterSharding.get(run.client()).count(UserRecord.KEY, Run.TIMEOUT));
    }

    private void requireCount(String step, int found) {
        int expected = count - 1; // One was erased.
        if (found != expected) {
            throw new IllegalStateException("Found " + found + " instead of " + expected + " records after " + step
                    + "\n" + cluster.lastOutput());
        }
    }

    private static <T> T get(CompletionStage<T> stage) throws InterruptedException, ExecutionException {
        return stage.toCompletableFuture().get();
    }

    @Override
    public void close() {
        run.close();
    }
}
