package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoggedLines;
import org.uitto.LoopbackCluster;
import org.uitto.role.internal.RaftSetup;

/** Restarts a node whose entity type has its own groups under another name. */
@Tag("thorough")
class RenamedTypeWarningTest {
    private static void init(ActorSystem<Void> system, EntityTypeKey<Notebook.Command> key) {
        ClusterSharding.get(system)
                .init(Entity.of(
                        key, context -> new Notebook(context.getEntityId(), Notebook.Fault.NONE, system.ignoreRef())));
    }

    @Test
    void theWarningNamesTheStoredTypeAndNoUnreachableNode(@TempDir Path folder) {
        String disk = """
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 0 }
                """.formatted(folder);
        try (LoggedLines lines = new LoggedLines(RaftSetup.class);
                LoopbackCluster cluster = new LoopbackCluster(Notebook.REGISTRATIONS, "a")) {
            ActorSystem<Void> first = cluster.startNode("a", disk);
            init(first, Notebook.KEY);
            ClusterSharding.get(first)
                    .entityRefFor(Notebook.KEY, "ann")
                    .<Integer>ask(replyTo -> new Notebook.Write("kept", replyTo), Duration.ofMinutes(1))
                    .toCompletableFuture()
                    .join();
            cluster.stop("a");

            init(cluster.startNode("a", disk), EntityTypeKey.create(Notebook.Command.class, "Diary"));

            lines.await(
                    "Node a does not bootstrap group entities-Diary yet: Diary would start empty, while this node stores Notebook");
            assertEquals(
                    List.of(),
                    lines.all().stream()
                            .filter(line -> line.contains("nodes forget"))
                            .toList());
        }
    }
}
