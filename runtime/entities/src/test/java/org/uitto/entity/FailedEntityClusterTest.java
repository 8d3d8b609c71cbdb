package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.Notebook.POISON;
import static org.uitto.entity.Notebook.VICTIM;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.entity.Notebook.Fault;
import org.uitto.log.NodeId;
import org.uitto.metrics.UittoMetrics;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.SnapshotOutcome;

/** Nodes with disks that are restarted with a release that cannot run one entity, and then with one that can. */
@Timeout(300)
class FailedEntityClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String GROUP = Notebook.KEY.group();

    @TempDir
    private Path folder = Path.of("");

    private LoopbackCluster cluster = clusterOf("a");

    /** The node that sends commands and asks for statuses. */
    private String caller = "a";

    private static LoopbackCluster clusterOf(String... nodes) {
        return new LoopbackCluster(ConfigFactory.parseString("""
                        uitto.log.snapshot-store = "uitto.snapshot-store"
                        uitto.metrics.interval = 100 ms
                        """).withFallback(Notebook.REGISTRATIONS), nodes);
    }

    @AfterEach
    void end() {
        cluster.close();
        Notebook.ofClasses = Fault.NONE;
    }

    private String disk(String name) {
        return """
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve(name + "/journal"), folder.resolve(name + "/snapshots"));
    }

    private void restart(String node, Fault fault) {
        restart(node, fault, disk(node));
    }

    private void restart(String node, Fault fault, String settings) {
        cluster.stop(node);
        Notebook.ofClasses = fault;
        ActorSystem<Void> system = cluster.startNode(node, settings);
        ClusterSharding.get(system)
                .init(Entity.of(
                        Notebook.KEY, context -> new Notebook(context.getEntityId(), fault, system.ignoreRef())));
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private EntityRef<Notebook.Command> entity(String node, String id) {
        return ClusterSharding.get(cluster.system(node)).entityRefFor(Notebook.KEY, id);
    }

    private void write(String id, String... lines) throws Exception {
        for (String line : lines) {
            joined(entity(caller, id).<Integer>ask(replyTo -> new Notebook.Write(line, replyTo), PATIENCE));
        }
    }

    private String show(String id) throws Exception {
        return joined(entity(caller, id).<String>ask(Notebook.Show::new, PATIENCE));
    }

    private String read(String node) throws Exception {
        return joined(entity(node, VICTIM).<String>read(Consistency.linearizable(), Notebook.Show::new, PATIENCE));
    }

    private Operations operations() {
        return Raft.get(cluster.system(caller)).operations();
    }

    private ReplicaStatus status(String node) throws Exception {
        return joined(operations().status(GROUP, cluster.contact(node), PATIENCE));
    }

    private SnapshotOutcome.Result snapshot(String node) throws Exception {
        return joined(operations().takeSnapshot(GROUP, cluster.contact(node), PATIENCE))
                .result();
    }

    private static void assertRejectedByName(Callable<String> question) {
        Throwable failure =
                assertThrows(ExecutionException.class, question::call).getCause();
        String message =
                assertInstanceOf(ReplicationException.Rejected.class, failure).getMessage();
        assertTrue(String.valueOf(message).contains("Notebook entity \"victim\""), message);
    }

    @Tag("thorough")
    @Test
    void failsOnlyTheEntityAndReportsIt() throws Exception {
        restart("a", Fault.NONE);
        write(VICTIM, "one", POISON, "two");

        restart("a", Fault.EVENT_CONSTRUCTOR, disk("a") + "uitto.snapshot.after-log-bytes = 4 KiB");
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        UittoMetrics.bind(cluster.system("a"), meters);
        write("other", "x".repeat(20_000), "fine");

        assertEquals("xxxxxxxxxx fine", show("other"));
        assertRejectedByName(() -> show(VICTIM));
        assertRejectedByName(() -> read("a"));
        assertEquals(List.of(), joined(operations().readiness(PATIENCE)).reasons());
        await().until(() -> meters.find("uitto.entity.failed")
                        .tags("group", GROUP, "entity", VICTIM, "event", Notebook.Written.class.getName())
                        .gauge()
                != null);
        assertEquals(1, meters.get("uitto.node.failed.entities").gauge().value());

        restart("a", Fault.NONE);
        assertEquals("one poison two", show(VICTIM));
        assertEquals(FailedEntities.NONE, status("a").failedEntities());
    }

    @Tag("thorough")
    @Test
    void keepsAnEventOfAClassThatAReleaseHasRemoved() throws Exception {
        String withBookmarks =
                disk("a") + "uitto.kryo.registrations { \"" + Notebook.Bookmark.class.getName() + "\" = 1304 }";
        restart("a", Fault.NONE, withBookmarks);
        write(VICTIM, Notebook.BOOKMARK, "later");

        restart("a", Fault.NONE);
        assertRejectedByName(() -> show(VICTIM));
        write("other", "fine");
        assertEquals(SnapshotOutcome.Result.TAKEN, snapshot("a"));
        restart("a", Fault.NONE, withBookmarks);

        assertEquals("bookmark later", show(VICTIM));
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource(names = {"EVENT_HANDLER", "EVENT_CONSTRUCTOR", "STATE_CONSTRUCTOR"})
    void keepsTheEventsInSnapshotsAndBackups(Fault fault) throws Exception {
        restart("a", Fault.NONE);
        write(VICTIM, Notebook.REMIND, POISON);
        if (fault == Fault.STATE_CONSTRUCTOR) {
            assertEquals(SnapshotOutcome.Result.TAKEN, snapshot("a"));
        }
        write(VICTIM, "later");

        restart("a", fault);
        assertRejectedByName(() -> show(VICTIM));
        write("other", "fine");
        assertEquals(SnapshotOutcome.Result.TAKEN, snapshot("a"));
        restart("a", fault);
        assertRejectedByName(() -> show(VICTIM));
        Path file = folder.resolve("backup");
        joined(operations().backups().make(new Backups.Wanted(List.of(GROUP), file, Optional.empty(), PATIENCE)));
        cluster.stop("a");
        Restore.to(cluster.settingsOf("a", disk("restored")), BackupChain.endingWith(file));
        restart("a", Fault.NONE, disk("restored"));

        assertEquals("remind poison later", show(VICTIM));
        assertEquals("fine", show("other"));
    }

    @Tag("long")
    @Test
    void nodesWithDifferentCodeAgreeOnceItIsFixed() throws Exception {
        cluster = clusterOf("a", "b", "c");
        String noSpareLog = "uitto.snapshot.retained-log-bytes = 1 B\n";
        List.of("a", "b", "c").forEach(node -> restart(node, Fault.NONE));
        write(VICTIM, "one");
        write("other", "fine");
        restart("b", Fault.EVENT_HANDLER, disk("b") + noSpareLog);
        Optional<NodeId> a = Optional.of(new NodeId("a"));
        await().until(() -> {
            write("other", "waiting for a leader");
            joined(operations().transferLeadership(GROUP, a, PATIENCE));
            return status("a").group().leader().equals(a);
        });
        cluster.stop("c");

        write(VICTIM, POISON, "two");
        assertEquals("one poison two", show(VICTIM));
        assertEquals("one poison two", read("b"), "The leader serves it");
        ReplicaStatus faulty = status("b");
        assertEquals(VICTIM, faulty.failedEntities().named().getFirst().entityId());
        assertEquals(Optional.empty(), faulty.group().trouble());
        assertEquals("", faulty.stateDigest());

        assertEquals(SnapshotOutcome.Result.TAKEN, snapshot("b"));
        cluster.stop("a");
        restart("c", Fault.NONE);
        caller = "b";
        assertRejectedByName(() -> show(VICTIM));
        await().until(() -> status("c").appliedIndex() >= faulty.appliedIndex());
        assertTrue(status("c").group().log().snapshot().isPresent(), "c has received the snapshot of b");
        assertEquals(FailedEntities.NONE, status("c").failedEntities());

        restart("a", Fault.NONE);
        restart("b", Fault.NONE);
        write(VICTIM, "three");
        assertEquals("one poison two three", show(VICTIM));
        await().until(() -> {
            String digest = status("a").stateDigest();
            return !digest.isEmpty()
                    && digest.equals(status("b").stateDigest())
                    && digest.equals(status("c").stateDigest());
        });
    }
}
