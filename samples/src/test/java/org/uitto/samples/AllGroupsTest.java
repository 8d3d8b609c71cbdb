package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.OneNode;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/** {@code all} in place of a group's name. */
@Tag("thorough")
@Timeout(600)
class AllGroupsTest {
    @TempDir
    private Path folder = Path.of("");

    private static CommandRun run(NodeInThisProcess node, String command) {
        return CommandRun.of(
                Stream.concat(Stream.of(command.split(" ")), Stream.of("--timeout=60", "--config=" + node.client()))
                        .toArray(String[]::new));
    }

    private static String succeeds(NodeInThisProcess node, String command) {
        CommandRun run = run(node, command);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    @Test
    void everyCommandAcceptsAllAsTheGroup() throws IOException {
        try (NodeInThisProcess a = NodeInThisProcess.start(folder)) {
            SampleActor.KV.start(a.system());
            succeeds(a, "kv put key value");
            ActorSystem<Void> b = ActorSystems.start(
                    ConfigFactory.parseString("uitto { node = b, contact-points = [\"" + a.contact() + "\"] }")
                            .withFallback(OneNode.settings(folder.resolve("b"), LoopbackPorts.one())
                                    .withoutPath("uitto.members.a")),
                    Behaviors.empty());
            try {
                SampleActor.COUNTER.start(b);
                SampleActor.KV.start(b);

                assertEquals(
                        "The voters of counter are [a, b].",
                        succeeds(
                                        a,
                                        "members add all b=127.0.0.1:"
                                                + b.address().port().get())
                                .substring(0, 33));
                assertEquals(4, succeeds(a, "status all --json").lines().count());
                assertEquals(4, succeeds(a, "members list all --json").lines().count());
                assertEquals("a leads counter.\na leads kv.\n", succeeds(a, "transfer all a"));
                assertTrue(succeeds(a, "snapshot all a").matches("counter, node a: .*\nkv, node a: .*\n"));
                succeeds(a, "balance --groups all --replicas 1");

                assertTrue(succeeds(a, "members remove kv b --force").contains("b is still a member of counter"));
                assertEquals(
                        "The voters of counter are [a].\n[b] can be stopped permanently.\n",
                        succeeds(a, "members remove all b --force"));
                assertTrue(run(a, "members remove all b").err().startsWith("No group has any of [b] as a member."));
            } finally {
                ActorSystems.stop(b);
            }
        }
    }
}
