package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.docs.OneNode;
import org.uitto.tools.commandline.ActorSystems;

/** A cluster of one node with a counter, for commands that are to be answered soon on a busy machine too. */
record NodeInThisProcess(ActorSystem<Void> system, Path client) implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /** One with its files in {@code folder}, whose leader is there. */
    static NodeInThisProcess start(Path folder) throws IOException {
        Config settings = OneNode.settings(folder);
        Path client = Files.writeString(
                folder.resolve("client.conf"),
                "include required(file(\"" + Path.of("../config/client.conf").toAbsolutePath() + "\"))\n"
                        + "uitto.contact-points = [\"" + settings.getString("uitto.members.a") + "\"]\n");
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "uitto", settings);
        NodeInThisProcess node = new NodeInThisProcess(system, client);
        SampleActor.COUNTER.start(system);
        long untilNanos = System.nanoTime() + PATIENCE.toNanos();
        for (CommandRun run = node.status(); run.exitCode() != 0; run = node.status()) {
            assertTrue(System.nanoTime() < untilNanos, run::toString);
        }
        return node;
    }

    private CommandRun status() {
        return CommandRun.of("status", "--timeout", "60", "--config", client.toString());
    }

    String contact() {
        return system.settings().config().getString("uitto.members.a");
    }

    @Override
    public void close() {
        ActorSystems.stop(system);
    }
}
