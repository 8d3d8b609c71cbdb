package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.internal.testing.OneNode;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.docs.Block;
import org.uitto.samples.docs.DocumentedCommand;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/** An in-process single-node cluster with a counter. It replies quickly even on a busy machine. */
record NodeInThisProcess(ActorSystem<Void> system, Path client) implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Starts a node with its files in {@code folder} and waits until it is the leader. */
    static NodeInThisProcess start(Path folder) throws IOException {
        return start(folder, OneNode.settings(folder, LoopbackPorts.one()));
    }

    /** Like {@link #start(Path)}, but each entity type gets a group of its own. */
    static NodeInThisProcess withoutSharedLog(Path folder) throws IOException {
        return start(
                folder,
                ConfigFactory.parseString("uitto.entities.shared-log = none")
                        .withFallback(OneNode.settings(folder, LoopbackPorts.one())));
    }

    /** Like {@link #start(Path)}, with settings that extend those of {@link OneNode}. */
    static NodeInThisProcess start(Path folder, Config settings) throws IOException {
        Path client = Files.writeString(
                folder.resolve("client.conf"),
                "include required(file(\"" + Path.of("../config/client.conf").toAbsolutePath() + "\"))\n"
                        + "uitto.contact-points = [\"" + settings.getString("uitto.members.a") + "\"]\n");
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "uitto", settings);
        NodeInThisProcess node = new NodeInThisProcess(system, client);
        SampleActor.COUNTER.start(system);
        waitAtMost(TIMEOUT).until(node::status, run -> run.exitCode() == 0);
        return node;
    }

    private CommandRun status() {
        return CommandRun.of("status", "--timeout", "60", "--config", client.toString());
    }

    /** Runs the operator commands of a page's block against this node, and compares their output. */
    void runAsShown(Block block) {
        for (DocumentedCommand shown : DocumentedCommand.of(block)) {
            CommandRun run = CommandRun.ofOperator(Stream.of((shown.command() + " --timeout 60").split(" "))
                    .skip(1)
                    .map(word -> word.equals("config/client.conf") ? client.toString() : word)
                    .toArray(String[]::new));
            assertEquals(0, run.exitCode(), run::toString);
            shown.assertPrinted(run.out());
        }
    }

    String contact() {
        return system.settings().config().getString("uitto.members.a");
    }

    @Override
    public void close() {
        ActorSystems.stop(system);
    }
}
