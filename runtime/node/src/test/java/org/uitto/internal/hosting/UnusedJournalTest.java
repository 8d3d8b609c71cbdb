package org.uitto.internal.hosting;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.log.NodeId;
import org.uitto.role.GroupStatus.Role;

class UnusedJournalTest {
    @Tag("thorough")
    @Test
    void onlyANodesOwnJournalWithoutEntriesIsUnused(@TempDir Path folder) {
        String own = "uitto.data-directory = " + ConfigUtil.quoteString(folder.toString());
        Path journal = folder.resolve("journal");
        try (LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.empty(), "a", "b")) {
            ActorSystem<Void> reader = cluster.startClient("reader");
            Raft alone = start(cluster.startNode("a", own));
            await().until(() ->
                    alone.operations().statuses(Duration.ofSeconds(5)).toCompletableFuture().join().groups().stream()
                            .anyMatch(replica -> replica.group().role() != Role.RECOVERING));
            cluster.stop("a");

            assertTrue(UnusedJournal.isAt(journal, reader, new NodeId("a")));
            assertFalse(UnusedJournal.isAt(journal, reader, new NodeId("b")));

            start(cluster.startNode("a", own));
            start(cluster.startNode("b"));
            LoopbackCluster.increment(reader, "counter", 1);
            cluster.stop("a");

            assertFalse(UnusedJournal.isAt(journal, reader, new NodeId("a")));
            assertFalse(UnusedJournal.isAt(journal, reader, new NodeId("b")));
        }
    }

    private static Raft start(ActorSystem<Void> node) {
        Raft raft = Raft.get(node);
        raft.start(ReplicatedActor.of("counter", Counter::new));
        return raft;
    }
}
