package org.uitto.samples.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.samples.ReleasedJar;
import org.uitto.tools.server.LoopbackPorts;

/**
 * Follows "Data written by Uitto 0.1" in docs/reference/earlier-versions.md, and then reorders the fields of the stored
 * class.
 */
@Tag("long")
@Timeout(600)
class FirstReleaseRewriteTest {
    private static final String PROGRAM = """
            import com.typesafe.config.ConfigFactory;
            import java.time.Duration;
            import java.util.*;
            import org.apache.pekko.actor.typed.*;
            import org.apache.pekko.actor.typed.javadsl.*;
            import org.uitto.Raft;
            import org.uitto.kryo.KryoSerializable;
            import org.uitto.replicated.*;
            import org.uitto.*;

            public class Box extends ReplicatedBehavior<Box.Ask, Box.Size, Box.Size> {
                public record Ask(boolean isWrite, ActorRef<Size> replyTo) implements KryoSerializable {}
                public record Size(%s) implements KryoSerializable {}

                protected Size emptyState() { return new Size(0, 0); }
                protected EventHandler<Size, Size> eventHandler() { return (state, event) -> event; }
                protected CommandHandler<Ask, Size, Size> commandHandler() {
                    return (state, ask) -> ask.isWrite()
                            ? Effect().persist(new Size(3, 4)).thenReply(ask.replyTo(), after -> after)
                            : Effect().reply(ask.replyTo(), state);
                }

                public static void main(String[] args) {
                    try {
                        run(args[0]);
                    } catch (Throwable e) {
                        e.printStackTrace();
                    }
                    Runtime.getRuntime().halt(0);
                }

                static void run(String step) {
                    Duration timeout = Duration.ofSeconds(90);
                    ActorSystem<Void> system = null;
                    ActorRef<Ask> box = null;
                    for (String node : List.of("a", "b")) {
                        var settings = ConfigFactory.load(ConfigFactory.parseFile(new java.io.File(node + ".conf")));
                        system = ActorSystem.create(Behaviors.empty(), "uitto", settings);
                        box = Raft.get(system).start(ReplicatedActor.of("box", Box::new));
                    }
                    Size size = AskPattern.<Ask, Size>ask(box, to -> new Ask(step.equals("write"), to), timeout, system.scheduler())
                            .toCompletableFuture().join();
                    %s
                    System.out.println("width " + size.width() + ", height " + size.height());
                }
            }
            """;

    /** The API that the commands {@code transfer} and {@code snapshot} call. Release 0.1 lacks it. */
    private static final String REWRITE = """
            var operations = Raft.get(system).operations();
            System.out.println(operations.transferLeadership("box", Optional.empty(), timeout).toCompletableFuture().join());
            for (String node : operations.contacts()) {
                System.out.println(operations.takeSnapshot("box", node, timeout).toCompletableFuture().join());
            }
            """;

    private static final String ORDINARY_ACTOR = """
            import com.typesafe.config.ConfigFactory;
            import org.apache.pekko.actor.*;
            import org.apache.pekko.persistence.*;
            import org.uitto.kryo.KryoSerializable;

            public class Box extends AbstractPersistentActor {
                public record Size(%s) implements KryoSerializable {}
                private Size size = new Size(0, 0);

                public String persistenceId() { return "box"; }
                public Receive createReceiveRecover() {
                    return receiveBuilder()
                            .match(Size.class, event -> size = event)
                            .match(SnapshotOffer.class, offer -> size = (Size) offer.snapshot())
                            .build();
                }
                public Receive createReceive() {
                    return receiveBuilder()
                            .matchEquals("write", step -> persist(new Size(3, 4), event -> { size = event; context().stop(self()); }))
                            .matchEquals("rewrite", step -> saveSnapshot(size))
                            .match(SaveSnapshotSuccess.class, saved -> deleteMessages(saved.metadata().sequenceNr()))
                            .matchAny(last -> context().stop(self()))
                            .build();
                }
                public void postStop() {
                    System.out.println("width " + size.width() + ", height " + size.height());
                    Runtime.getRuntime().halt(0);
                }

                public static void main(String[] args) {
                    var settings = ConfigFactory.load(ConfigFactory.parseFile(new java.io.File("box.conf")));
                    ActorSystem.create("box", settings).actorOf(Props.create(Box.class)).tell(args[0], null);
                }
            }
            """;

    @TempDir
    private Path folder = Path.of("");

    @Test
    void aTransferAndSnapshotsLetTheFieldsBeReordered() throws Exception {
        int[] ports = {LoopbackPorts.one(), LoopbackPorts.one()};
        for (int i = 0; i < ports.length; i++) {
            char node = (char) ('a' + i);
            Files.createDirectories(folder.resolve(node + "/journal"));
            Files.writeString(folder.resolve(node + ".conf"), """
                    uitto {
                      node = %1$s
                      members { a = "127.0.0.1:%3$s", b = "127.0.0.1:%4$s" }
                      journal.directory = %1$s/journal
                      snapshot-store.directory = %1$s/snapshots
                      kryo.registrations { "Box$Ask" = 5000, "Box$Size" = 5001 }
                      proxy.give-up-after = 90 s
                    }
                    pekko.actor.provider = remote
                    pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %2$s }
                    pekko.remote.artery.bind.bind-timeout = 60 s
                    """.formatted(node, ports[i], ports[0], ports[1]));
        }

        rewriteAndReorder(PROGRAM);
    }

    @Test
    void aSnapshotLetsTheFieldsOfAnOrdinaryActorBeReordered() throws Exception {
        Files.writeString(folder.resolve("box.conf"), """
                uitto { journal.directory = journal, snapshot-store.directory = snapshots }
                uitto.kryo.registrations { "Box$Size" = 5001 }
                pekko.persistence { journal.plugin = uitto.journal, snapshot-store.plugin = uitto.snapshot-store }
                """);

        rewriteAndReorder(ORDINARY_ACTOR);
    }

    private void rewriteAndReorder(String program) throws Exception {
        run(ReleasedJar.path(), program.formatted("long width, long height", ""), "write");
        run(LocalCluster.OWN_CLASS_PATH, program.formatted("long width, long height", REWRITE), "rewrite");
        run(LocalCluster.OWN_CLASS_PATH, program.formatted("long height, long width", ""), "read");
    }

    private void run(String library, String program, String step) throws Exception {
        Path source = Files.writeString(folder.resolve("Box.java"), program);
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", library, source.toString()));
        String java =
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString();
        Process process = new ProcessBuilder(
                        java, "-XX:TieredStopAtLevel=1", "-cp", "." + File.pathSeparator + library, "Box", step)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        process.waitFor();
        assertTrue(output.contains("width 3, height 4"), step + ": " + output);
    }
}
