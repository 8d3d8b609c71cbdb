package org.uitto.samples.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.config.Config;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/** Applications that depend on Lua scripts, unchanged, on three nodes whose leader is killed. They find the leader as Sentinel clients. */
@Timeout(400)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before each test.
class ApplicationsTest {
    /** The number of jobs or lock acquisitions before the failover, and again after it. */
    private static final int STEPS = 30;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final List<Process> processes = new ArrayList<>();
    private LocalCluster cluster;
    private Path folder;

    @BeforeAll
    void create() {
        cluster = LocalCluster.create(SampleActor.REDIS, new LocalCluster.Options("""
                include required(classpath("redis-node.conf"))
                uitto-redis.cluster = off
                """, List.of()));
    }

    @BeforeEach
    void startNodes(@TempDir Path empty) {
        folder = empty;
        LocalCluster.NODES.stream().filter(node -> !cluster.isRunning(node)).forEach(cluster::start);
        LocalCluster.NODES.forEach(
                node -> waitAtMost(TIMEOUT).timeoutMessage(cluster::lastOutput).until(() -> isServing(node)));
    }

    @AfterEach
    void stopProcesses() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        processes.clear();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private Jedis client(String node) {
        return new Jedis(
                HostAndPort.from(cluster.redis(node)).getHost(),
                HostAndPort.from(cluster.redis(node)).getPort(),
                30_000);
    }

    private boolean isServing(String node) {
        try (Jedis client = client(node)) {
            return client.dbSize() >= 0;
        } catch (JedisException _) {
            return false; // The node has not started, or there is no leader yet.
        }
    }

    private String leader() {
        try (Jedis client = client(LocalCluster.NODES.getFirst())) {
            String address = String.join(":", client.sentinelGetMasterAddrByName("redis"));
            return LocalCluster.NODES.stream()
                    .filter(node -> cluster.redis(node).equals(address))
                    .findAny()
                    .orElseThrow();
        }
    }

    @Test
    @Tag("thorough")
    void bullMqLosesNoJob() throws Exception {
        assumeSucceeds(
                "Needs Node.js, and npm's packages bullmq and ioredis in a folder that NODE_PATH names",
                "node",
                "-e",
                "require('bullmq')");

        processesAllJobs("node", "bullmq.js");
    }

    @Test
    @Tag("long")
    void celeryLosesNoJob() throws Exception {
        assumeSucceeds(
                "Needs Debian's python3-celery and python3-redis", "/usr/bin/python3", "-c", "import celery, redis");

        processesAllJobs("/usr/bin/python3", "celery_app.py");
    }

    @Test
    @Tag("long")
    void sidekiqLosesNoJob() throws Exception {
        assumeSucceeds("Needs Debian's ruby-sidekiq", "ruby", "-e", "require 'sidekiq'");

        processesAllJobs("ruby", "sidekiq_app.rb");
    }

    private static void assumeSucceeds(String message, String... command) throws InterruptedException {
        try {
            assumeTrue(
                    new ProcessBuilder(command)
                                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                                    .start()
                                    .waitFor()
                            == 0,
                    message);
        } catch (IOException _) {
            assumeTrue(false, message);
        }
    }

    /** The programs append job ids to the files {@code acknowledged} and {@code done}, and watch for {@code killed} and {@code stop}. */
    private void processesAllJobs(String interpreter, String program) throws Exception {
        start(interpreter, program, "worker");
        Process producer = start(interpreter, program, "producer");
        waitAtMost(TIMEOUT)
                .timeoutMessage(this::output)
                .until(() -> lines("done").size() >= STEPS);

        cluster.kill(leader());
        Files.createFile(folder.resolve("killed"));
        int before = lines("acknowledged").size();
        waitAtMost(TIMEOUT)
                .timeoutMessage(this::output)
                .until(() -> lines("acknowledged").size() > before + STEPS);
        Files.createFile(folder.resolve("stop"));

        assertEquals(0, producer.waitFor(), this::output);
        waitAtMost(TIMEOUT)
                .timeoutMessage(() -> "Lost jobs: " + lostJobs() + "\n" + output())
                .until(() -> lostJobs().isEmpty());
    }

    private Process start(String interpreter, String program, String role) throws Exception {
        Path source =
                Path.of(Objects.requireNonNull(getClass().getResource(program)).toURI());
        List<String> command = new ArrayList<>(List.of(interpreter, source.toString(), role));
        LocalCluster.NODES.forEach(node -> command.add(cluster.redis(node)));
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("output").toFile()))
                .start();
        processes.add(process);
        return process;
    }

    private List<String> lostJobs() {
        Set<String> done = Set.copyOf(lines("done"));
        return lines("acknowledged").stream().filter(job -> !done.contains(job)).toList();
    }

    private List<String> lines(String file) {
        try {
            return Files.exists(folder.resolve(file)) ? Files.readAllLines(folder.resolve(file)) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String output() {
        return String.join("\n", lines("output"));
    }

    @Test
    @Tag("long")
    void aRedissonLockNeverHasTwoHolders() throws Exception {
        RedissonClient one = redisson();
        RedissonClient other = redisson();
        ExecutorService threads = Executors.newCachedThreadPool();
        AtomicInteger holders = new AtomicInteger();
        AtomicInteger acquisitions = new AtomicInteger();
        AtomicBoolean isStopped = new AtomicBoolean();
        try {
            assertTrue(one.getLock("held").tryLock());
            List<Future<?>> contenders = new ArrayList<>();
            for (RedissonClient client : List.of(one, one, other, other)) {
                contenders.add(threads.submit(() -> {
                    while (!isStopped.get()) {
                        contend(client.getLock("contended"), holders, acquisitions);
                    }
                }));
            }
            waitAtMost(TIMEOUT).timeoutMessage(acquisitions::toString).until(() -> acquisitions.get() >= STEPS);

            cluster.kill(leader());
            int before = acquisitions.get();
            waitAtMost(TIMEOUT).timeoutMessage(acquisitions::toString).until(() -> acquisitions.get() > before + STEPS);
            isStopped.set(true);

            for (Future<?> contender : contenders) {
                contender.get();
            }
            assertFalse(other.getLock("held").tryLock(), "the lock survives the failover");
            one.getLock("held").unlock();
            assertTrue(other.getLock("held").tryLock());
        } finally {
            isStopped.set(true);
            threads.shutdownNow();
            one.shutdown();
            other.shutdown();
        }
    }

    private RedissonClient redisson() {
        Config config = new Config();
        config.useSentinelServers()
                .setMasterName("redis")
                .addSentinelAddress(LocalCluster.NODES.stream()
                        .map(node -> "redis://" + cluster.redis(node))
                        .toArray(String[]::new));
        return Redisson.create(config);
    }

    private static void contend(RLock lock, AtomicInteger holders, AtomicInteger acquisitions) {
        try {
            // An earlier call may have failed after it took effect, and a retry of Redisson acquires the lock twice.
            while (lock.isHeldByCurrentThread()) {
                lock.unlock();
            }
            lock.lock();
            assertEquals(1, holders.incrementAndGet(), "holders of the lock");
            LockSupport.parkNanos(5_000_000);
            holders.decrementAndGet();
            acquisitions.incrementAndGet();
            do {
                lock.unlock();
            } while (lock.isHeldByCurrentThread());
        } catch (RedisException _) {
            LockSupport.parkNanos(100_000_000); // The connection was lost in the failover.
        }
    }

    @Test
    @Tag("long")
    void slowScriptsCauseNoElection() {
        try (Jedis client = client(leader())) {
            String term = client.sentinelMasters().getFirst().get("config-epoch");
            List<Response<Object>> replies = new ArrayList<>();
            try (Pipeline pipeline = client.pipelined()) {
                replies.add(pipeline.eval("while true do end"));
                for (int i = 0; i < 20; i++) {
                    replies.add(pipeline.eval("redis.call('incr', 'slow') while true do end"));
                }
            }

            replies.forEach(reply -> assertThrows(JedisDataException.class, reply::get));
            assertFalse(client.exists("slow"));
            assertEquals(term, client.sentinelMasters().getFirst().get("config-epoch"));
        }
    }

    @Test
    @Tag("long")
    void cachedScriptsWorkOnAnyNodeAndAfterAFailover() {
        String leader = leader();
        List<String> followers =
                LocalCluster.NODES.stream().filter(node -> !node.equals(leader)).toList();
        String digest;
        try (Jedis client = client(followers.getFirst())) {
            digest = client.scriptLoad("return redis.call('incr', KEYS[1])");
            assertEquals(1L, client.evalsha(digest, 1, "count"));
        }

        cluster.kill(leader);

        for (int i = 0; i < followers.size(); i++) {
            String node = followers.get(i);
            waitAtMost(TIMEOUT).timeoutMessage(cluster::lastOutput).until(() -> isServing(node));
            try (Jedis client = client(node)) {
                assertEquals(2L + i, client.evalsha(digest, 1, "count"));
            }
        }
    }
}
