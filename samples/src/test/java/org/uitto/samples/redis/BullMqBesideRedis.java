package org.uitto.samples.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.uitto.internal.testing.Waiting.await;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.cluster.SmallMachineOptions;
import org.uitto.tools.server.LoopbackPorts;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Benchmarks BullMQ on one node of this service and on Debian's Redis with {@code appendfsync always}, in alternating turns on one
 * machine. Needs npm's packages bullmq and ioredis in a folder that {@code NODE_PATH} names. Run it with this module's Maven profile
 * {@code versus}.
 */
final class BullMqBesideRedis {
    private BullMqBesideRedis() {}

    /** Arguments: seconds of warm-up for Uitto, measured rounds, seconds per turn. */
    public static void main(String[] arguments) throws Exception {
        LocalCluster.Options options = new LocalCluster.Options(
                "include required(classpath(\"redis-node.conf\"))", SmallMachineOptions.javaOptions());
        Path folder = Files.createTempDirectory("beside-redis-");
        int redisPort = LoopbackPorts.one();
        Process redis = BesideRedis.startRedis(redisPort, folder);
        try (LocalCluster one = LocalCluster.create(SampleActor.REDIS, options.at(() -> List.of("a")))) {
            one.startAll();
            int uittoPort = HostAndPort.from(one.redis("a")).getPort();
            turn(uittoPort, arguments[0]);
            double[] uittoRates = new double[Integer.parseInt(arguments[1])];
            double[] redisRates = new double[uittoRates.length];
            for (int round = 0; round < uittoRates.length; round++) {
                uittoRates[round] = turn(uittoPort, arguments[2]);
                redisRates[round] = turn(redisPort, arguments[2]);
            }
            System.out.printf(
                    Locale.ROOT,
                    "median jobs/s | Uitto %,.0f | Redis %,.0f | ratio %.2f%n",
                    median(uittoRates),
                    median(redisRates),
                    median(uittoRates) / median(redisRates));
        } finally {
            redis.destroyForcibly().onExit().join();
            MoreFiles.deleteRecursively(folder);
        }
    }

    /** Returns the jobs per second. */
    private static double turn(int port, String seconds) throws Exception {
        await().pollInterval(Duration.ofMillis(100)).until(() -> isServing(port));
        Path program = Path.of(Objects.requireNonNull(BullMqBesideRedis.class.getResource("bullmq-load.js"))
                .toURI());
        Process load = new ProcessBuilder("node", program.toString(), Integer.toString(port), seconds)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(load.getInputStream().readAllBytes(), UTF_8);
        if (load.waitFor() != 0) {
            throw new IOException(program + " has failed: " + output);
        }
        return Double.parseDouble(output);
    }

    private static boolean isServing(int port) {
        try (Jedis client = new Jedis(EmbeddedRedis.LOOPBACK, port)) {
            return client.dbSize() >= 0;
        } catch (JedisException _) {
            return false; // The server has not started yet.
        }
    }

    private static double median(double[] rates) {
        return Arrays.stream(rates).sorted().toArray()[rates.length / 2];
    }
}
