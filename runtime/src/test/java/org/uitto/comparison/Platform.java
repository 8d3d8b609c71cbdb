package org.uitto.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.query.javadsl.PersistenceTestKitReadJournal;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.stream.javadsl.Sink;
import org.uitto.LoopbackCluster;
import org.uitto.query.javadsl.ReplicatedReadJournal;

/**
 * Pekko or Uitto, with one node that hosts {@link ScriptedEntity}. A single member cannot lose its leadership on a busy
 * machine, which would allow it to skip side effects.
 *
 * @param readJournal the id of the query plugin
 * @param restartsEntities whether an exception restarts the entity, which can lose the commands that wait for it
 */
record Platform(ActorSystem<Void> node, Protocol.Sharding sharding, String readJournal, boolean restartsEntities) {
    private static final Path SOURCE = Path.of("src/test/java/org/uitto/comparison/ScriptedEntity.java");

    static Platform startPekko() {
        int port = LoopbackCluster.nextFreePort();
        ActorSystem<Void> node = startSystem(
                port,
                ConfigFactory.parseString("""
                pekko.actor.provider = cluster
                pekko.cluster { seed-nodes = ["pekko://comparison@127.0.0.1:%s"], jmx.enabled = off }
                        pekko.cluster.sharding.distributed-data.durable.keys = []
                """.formatted(port))
                        .withFallback(PersistenceTestKitPlugin.getInstance().config()));
        Protocol.Sharding sharding = new ScriptedEntity.Access();
        sharding.init(node);
        return new Platform(node, sharding, PersistenceTestKitReadJournal.Identifier(), true);
    }

    /** Starts Uitto with only the settings that have no default. */
    static Platform startUitto(Path folder) throws IOException, ReflectiveOperationException {
        Protocol.Sharding sharding = portEntity(folder);
        int port = LoopbackCluster.nextFreePort();
        ActorSystem<Void> node = startSystem(
                port,
                ConfigFactory.parseMap(Map.of(
                        "uitto.node",
                        "a",
                        "uitto.members.a",
                        "127.0.0.1:" + port,
                        "uitto.journal.directory",
                        folder.resolve("journal").toString(),
                        "uitto.snapshot-store.directory",
                        folder.resolve("snapshots").toString())));
        sharding.init(node);
        return new Platform(node, sharding, ReplicatedReadJournal.Identifier(), false);
    }

    /** Starts a client of this Uitto node. */
    ActorSystem<Void> startClient() {
        return startSystem(
                0,
                ConfigFactory.parseMap(Map.of(
                        "uitto.contact-points", List.of(node.settings().config().getString("uitto.members.a")))));
    }

    private static ActorSystem<Void> startSystem(int port, Config settings) {
        StringBuilder common = new StringBuilder("""
                pekko.actor.provider = remote
                pekko.cluster.sharding.entity-restart-backoff = 100 ms
                pekko.remote.artery { canonical { hostname = "127.0.0.1", port = %s }, bind.bind-timeout = 60 s }
                """.formatted(port));
        List<String> types = Stream.of(Protocol.class, Script.class)
                .flatMap(outer -> Stream.of(outer.getClasses()))
                .filter(type -> !type.isInterface())
                .map(Class::getName)
                .sorted()
                .toList();
        for (int i = 0; i < types.size(); i++) {
            common.append("uitto.kryo.registrations.\"%s\" = %s\n".formatted(types.get(i), 1000 + i));
        }
        return ActorSystem.create(
                Behaviors.empty(),
                "comparison",
                ConfigFactory.load(settings.withFallback(ConfigFactory.parseString(common.toString()))
                        .withFallback(SagaProtocol.REGISTRATIONS)));
    }

    /** Changes the entity's imports as the migration guide describes, and compiles it under another name. */
    private static Protocol.Sharding portEntity(Path folder) throws IOException, ReflectiveOperationException {
        Path ported = Files.writeString(
                folder.resolve("PortedEntity.java"),
                Files.readString(SOURCE)
                        .replace("org.apache.pekko.persistence.typed.javadsl", "org.uitto.replicated")
                        .replace("org.apache.pekko.cluster.sharding.typed.javadsl", "org.uitto.entity")
                        .replace("ScriptedEntity", "PortedEntity"));
        return compile(folder, ported, "PortedEntity$Access", Protocol.Sharding.class);
    }

    /** Changes the saga's imports to those of Pekko, and compiles it under another name. */
    static SagaProtocol.Starter sagaForPekko(Path folder) throws IOException, ReflectiveOperationException {
        Path ported = Files.writeString(
                folder.resolve("PekkoSaga.java"),
                Files.readString(SOURCE.resolveSibling("Saga.java"))
                        .replace("org.uitto.replicated", "org.apache.pekko.persistence.typed.javadsl")
                        .replaceAll(
                                "org.uitto.entity(?=.(Sharding|ClusterShardingSettings|HashCode))",
                                "org.apache.pekko.cluster.sharding.typed")
                        .replace("org.uitto.entity", "org.apache.pekko.cluster.sharding.typed.javadsl")
                        .replaceAll("\\bSaga\\b", "PekkoSaga"));
        return compile(folder, ported, "PekkoSaga$Access", SagaProtocol.Starter.class);
    }

    private static <T> T compile(Path folder, Path ported, String name, Class<T> type)
            throws IOException, ReflectiveOperationException {
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-proc:none",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-d",
                        folder.toString(),
                        ported.toString());
        assertEquals(0, exitCode, name + " does not compile with the other platform's imports");
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, Platform.class.getClassLoader())
                .loadClass(Platform.class.getPackageName() + "." + name)
                .asSubclass(type)
                .getConstructor()
                .newInstance();
    }

    /** Returns the labels and sequence numbers of all stored events, by entity id. */
    Map<String, List<String>> events() throws InterruptedException, ExecutionException {
        return PersistenceQuery.get(node)
                .getReadJournalFor(CurrentEventsByTagQuery.class, readJournal)
                .currentEventsByTag(Protocol.TAG, Offset.noOffset())
                .runWith(Sink.<EventEnvelope>seq(), node)
                .toCompletableFuture()
                .get()
                .stream()
                .sorted(Comparator.comparingLong(EventEnvelope::sequenceNr))
                .collect(Collectors.groupingBy(
                        stored -> PersistenceId.extractEntityId(stored.persistenceId()),
                        Collectors.mapping(
                                stored -> ((Protocol.Event) stored.event()).label() + " #" + stored.sequenceNr(),
                                Collectors.toList())));
    }
}
