package org.uitto.sql.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.tools.cli.OperatorCommand;

/** Real nodes on loopback, and the operator's commands for them. */
final class Nodes implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);
    static final String SHARED_LOG = "uitto.entities.shared-log = main\n";

    /** The exit code and the output of a command. */
    record Run(int exitCode, String out, String err) {
        List<String> lines() {
            assertEquals(0, exitCode, err);
            return out.lines().toList();
        }
    }

    private final Path folder;
    private final String settings;
    private final Consumer<ClusterSharding> application;
    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<String, ActorSystem<Void>> systems = new ConcurrentHashMap<>();

    Nodes(Path folder, String settings, Consumer<ClusterSharding> application, String... names) throws IOException {
        this.folder = folder;
        this.settings = settings;
        this.application = application;
        Stream.of(names).forEach(name -> ports.put(name, PortAllocator.next()));
        Files.writeString(folder.resolve("client.conf"), """
                include required(classpath("uitto.conf"))
                uitto.contact-points = %s
                """.formatted(ports.values().stream()
                .map(port -> "\"127.0.0.1:" + port + "\"")
                .toList()));
        Stream.of(names).forEach(this::start);
    }

    void start(String name) {
        start(name, settings, application);
    }

    /** Starts a node with other settings and entity types than the rest. */
    void start(String name, String ownSettings, Consumer<ClusterSharding> ownApplication) {
        String members = ports.entrySet().stream()
                .map(node -> "uitto.members." + node.getKey() + " = \"127.0.0.1:" + node.getValue() + "\"\n")
                .collect(Collectors.joining());
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "uitto",
                ConfigFactory.load(ConfigFactory.parseString("""
                        include required(classpath("uitto.conf"))
                        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
                        uitto { node = %s, data-directory = %s, proxy.give-up-after = 60 s, store.min-free-space = 1 MiB }
                        uitto.entities.shared-log = none
                        uitto.journal { segment-size = 4 MiB, reserve = 1 MiB }
                        """.formatted(
                                ports.get(name),
                                name,
                                ConfigUtil.quoteString(folder.resolve(name).toString()))
                        + members
                        + ownSettings)));
        systems.put(name, system);
        ownApplication.accept(ClusterSharding.get(system));
    }

    ActorSystem<Void> system(String name) {
        return Objects.requireNonNull(systems.get(name));
    }

    /** Stops a node without a handover of its leadership. */
    void kill(String name) {
        ActorSystem<Void> system = Objects.requireNonNull(systems.remove(name));
        CoordinatedShutdown.get(system)
                .run(CoordinatedShutdown.unknownReason(), Optional.of(CoordinatedShutdown.PhaseActorSystemTerminate()));
        system.getWhenTerminated().toCompletableFuture().join();
    }

    <T> Records<T> records(EntityTypeKey<RecordCommand<T>> key) {
        return Records.of(system("a"), key).withTimeout(TIMEOUT);
    }

    <T> void create(EntityTypeKey<RecordCommand<T>> key, Map<String, T> records) {
        Records<T> all = records(key);
        records.entrySet().stream()
                .map(each -> all.create(each.getKey(), each.getValue()).toCompletableFuture())
                .toList()
                .forEach(CompletableFuture::join);
    }

    Run run(String... command) {
        return run(() -> {}, command);
    }

    /** Runs a command, and {@code interruption} while it prints its first output. */
    Run run(Runnable interruption, String... command) {
        StringWriter out = new StringWriter() {
            @Override
            public void write(String text, int offset, int length) {
                if (getBuffer().isEmpty()) {
                    interruption.run();
                }
                super.write(text, offset, length);
            }
        };
        StringWriter err = new StringWriter();
        int exitCode = new OperatorCommand()
                .parser(command[0])
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(Stream.concat(Stream.of(command), Stream.of("--config", folder + "/client.conf"))
                        .toArray(String[]::new));
        return new Run(exitCode, out.toString(), err.toString());
    }

    @Override
    public void close() {
        List.copyOf(systems.keySet()).forEach(this::kill);
    }
}
