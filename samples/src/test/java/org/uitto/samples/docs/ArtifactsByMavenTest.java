package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.tools.server.LoopbackPorts;

/** Adds each artifact to the tutorial's project, outside the checkout, and uses it there. Prints the number and size of the jars. */
@Tag("long")
@Timeout(1200)
class ArtifactsByMavenTest {
    private static final String CLASS_PATH = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath";
    private static final long REDIS_LIMIT_BYTES = 8_000_000;

    /** Requires only the modules whose types the tutorial's code uses. */
    private static final String MODULE_DESCRIPTOR = """
            open module com.example {
                requires org.slf4j;
                requires org.uitto.runtime;
                requires org.uitto.persistence;
                requires pekko.actor;
                requires pekko.actor.typed;
                requires pekko.stream;
                requires scala.library;
                requires typesafe.config;
            }
            """;

    private static final String PROGRAM = """
            import static java.nio.charset.StandardCharsets.UTF_8;
            import com.typesafe.config.*;
            import java.nio.file.*;
            import org.apache.pekko.actor.typed.ActorSystem;
            import org.apache.pekko.actor.typed.javadsl.Behaviors;
            %s
            public class Check {
                public static void main(String[] args) {
                    try {
                        Path folder = Path.of("embedded");
                        %s
                        System.exit(0);
                    } catch (Throwable e) {
                        e.printStackTrace();
                        System.exit(1);
                    }
                }

                /** Starts the tutorial's node, with two more Kryo ids that the etcd and Redis servers use too. */
                static void startOwnNode(int port) {
                    System.setProperty("pekko.remote.artery.canonical.port", String.valueOf(port));
                    ConfigFactory.invalidateCaches();
                    Config config = ConfigFactory.parseString(
                                    "uitto.kryo.registrations { \\"Check$One\\" = 1110, \\"Check$Two\\" = 1210 }")
                            .withFallback(ConfigFactory.load());
                    // The operator's commands run in this JVM too, and need a port of their own.
                    System.clearProperty("pekko.remote.artery.canonical.port");
                    ConfigFactory.invalidateCaches();
                    String limit = "pekko.http.server.parsing.max-content-length";
                    if (config.hasPath(limit) && config.getBytes(limit) < 1 << 20) {
                        throw new AssertionError(config.getValue(limit).origin() + " limits the application's requests");
                    }
                    org.uitto.Raft.get(ActorSystem.create(Behaviors.empty(), "uitto", config));
                }

                record One() {}

                record Two() {}
            }
            """;

    @TempDir
    private static Path folder = Path.of("");

    private static @Nullable MavenSandbox sandbox;

    private final int port = LoopbackPorts.one();
    private final String startOwnNode = "startOwnNode(" + port + ");";

    @BeforeAll
    static void install() throws Exception {
        sandbox = new MavenSandbox(folder);
        // No project here needs the source and Javadoc jars, which TutorialByMavenTest checks.
        sandbox.install("mvn -Plibrary -pl samples,runtime/bom -am -Ddocumentation.phase=none");
    }

    @Test
    void redisRunsBesideTheApplicationAndAddsLittle() throws Exception {
        long without = check("uitto-runtime", "", "", startOwnNode);
        long with = check(
                "uitto-redis",
                dependenciesOf("redis").get(0) + dependenciesOf("redis").get(1),
                "import org.uitto.samples.redis.EmbeddedRedis; import redis.clients.jedis.RedisClient;",
                Block.with("samples/redis/manual.md", "EmbeddedRedis.start").text() + startOwnNode);

        assertTrue(with - without <= REDIS_LIMIT_BYTES, "uitto-redis adds " + (with - without) + " bytes");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void etcdRunsBesideTheApplicationInEitherOrderOfDependencies(boolean clientFirst) throws Exception {
        List<String> both = dependenciesOf("etcd");

        checkEtcd("uitto-etcd", clientFirst ? both.get(1) + both.get(0) : both.get(0) + both.get(1), startOwnNode);
    }

    /** The samples register the Kryo ids of the examples, which the tutorial uses too, so its node is not started. */
    @Test
    void theSamplesStillProvideTheEmbeddedServers() throws Exception {
        checkEtcd(
                "uitto-samples",
                dependencyOn("uitto-samples") + dependenciesOf("etcd").get(1),
                "org.uitto.samples.redis.EmbeddedRedis.start(Path.of(\"redis\")).close();");
    }

    @Test
    void theOperatorsCommandsReachTheApplicationsNode() throws Exception {
        Path client = Files.writeString(folder.resolve("client.conf"), """
                uitto { contact-points = ["127.0.0.1:%d"] }
                pekko { actor.provider = remote, remote.artery.canonical { hostname = "127.0.0.1", port = 0 } }
                """.formatted(port));

        check(
                "uitto-cli",
                dependencyOn("uitto-cli"),
                "import org.uitto.tools.cli.OperatorCommand;",
                startOwnNode + "OperatorCommand.main(new String[] {\"groups\", \"--timeout=60\", \"--config=" + client
                        + "\"});");
    }

    @ParameterizedTest
    @ValueSource(strings = {"uitto-server", "uitto-examples", "uitto-lab"})
    void leavesTheApplicationsConfigurationAlone(String artifact) throws Exception {
        check(artifact, dependencyOn(artifact), "", startOwnNode);
    }

    @Test
    void theTutorialRunsAsAModuleWithoutTheTestKit() throws Exception {
        MavenSandbox maven = Objects.requireNonNull(sandbox);
        Path project = Files.createTempDirectory(folder, "module");
        Tutorial tutorial = new Tutorial();
        tutorial.writeTo(project);
        Files.writeString(project.resolve("src/main/java/module-info.java"), MODULE_DESCRIPTOR);
        Files.createDirectories(project.resolve("data"));

        maven.run(project, "mvn -q compile " + CLASS_PATH + " -DincludeScope=runtime -Dmdep.outputFile=runtime.txt");

        assertFalse(Files.readString(project.resolve("runtime.txt")).contains("uitto-testkit"));
        Path output = project.resolve("node.out");
        Process node = maven.start(
                project,
                output,
                "exec java -XX:TieredStopAtLevel=1 " + tutorial.freePortOption()
                        + " -p target/classes:$(cat runtime.txt) -m com.example/com.example.Node");
        try {
            assertEquals("The balance is 100", Tutorial.deposit(node, output, 100));
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private static void checkEtcd(String artifact, String dependencies, String then) throws Exception {
        check(
                artifact,
                dependencies,
                "import org.uitto.samples.etcd.EmbeddedEtcd; import io.etcd.jetcd.*;",
                "ByteSequence KEY = ByteSequence.from(\"colour\", UTF_8);"
                        + Block.with("samples/etcd/manual.md", "EmbeddedEtcd.start")
                                .text() + then);
    }

    /** Builds and runs {@code code} in a new project, and returns the size in bytes of the jars that are not for tests. */
    private static long check(String artifact, String dependencies, String imports, String code) throws Exception {
        MavenSandbox maven = Objects.requireNonNull(sandbox);
        Path project = Files.createTempDirectory(folder, artifact);
        new Tutorial().writeTo(project);
        Files.createDirectories(project.resolve("data"));
        Path pom = project.resolve("pom.xml");
        Files.writeString(pom, Files.readString(pom).replace("\n  </dependencies>", dependencies + "</dependencies>"));
        Files.writeString(project.resolve("src/test/java/Check.java"), PROGRAM.formatted(imports, code));

        maven.run(project, "mvn -q test-compile " + CLASS_PATH + " -Dmdep.outputFile=test.txt");
        maven.run(project, "java -XX:TieredStopAtLevel=1 -cp target/test-classes:target/classes:$(cat test.txt) Check");
        maven.run(project, "mvn -q " + CLASS_PATH + " -DincludeScope=runtime -Dmdep.outputFile=runtime.txt");

        String[] jars = Files.readString(project.resolve("runtime.txt")).split(File.pathSeparator, -1);
        long bytes = Stream.of(jars).map(File::new).mapToLong(File::length).sum();
        System.out.printf(Locale.ROOT, "The tutorial with %s: %d jars, %.1f MB%n", artifact, jars.length, bytes / 1e6);
        return bytes;
    }

    /** Returns the server's and the client's dependency, from the page of {@code service}. */
    private static List<String> dependenciesOf(String service) {
        List<String> dependencies = Pattern.compile("<dependency>.*?</dependency>", Pattern.DOTALL)
                .matcher(Block.with("samples/" + service + "/manual.md", "<dependency>")
                        .text())
                .results()
                .map(MatchResult::group)
                .toList();
        assertEquals(2, dependencies.size());
        return dependencies;
    }

    private static String dependencyOn(String artifact) {
        return dependenciesOf("redis").getFirst().replace("uitto-redis", artifact);
    }
}
