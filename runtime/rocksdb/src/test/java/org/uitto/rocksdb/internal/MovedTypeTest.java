package org.uitto.rocksdb.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.rocksdb.internal.NotebookCluster.KEPT;
import static org.uitto.rocksdb.internal.NotebookCluster.LINE;
import static org.uitto.rocksdb.internal.NotebookCluster.LOG;
import static org.uitto.rocksdb.internal.NotebookCluster.OTHER;
import static org.uitto.rocksdb.internal.NotebookCluster.PLAIN;
import static org.uitto.rocksdb.internal.NotebookCluster.TIMEOUT;
import static org.uitto.rocksdb.internal.NotebookCluster.add;
import static org.uitto.rocksdb.internal.NotebookCluster.join;
import static org.uitto.rocksdb.internal.NotebookCluster.key;
import static org.uitto.rocksdb.internal.NotebookCluster.read;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityMoves;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.internal.testing.Waiting;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;

/** Checks that a type keeps its copies, its data and its readers around a move, on real nodes. */
@Tag("thorough")
@Timeout(280)
class MovedTypeTest {
    @TempDir
    private Path folder = Path.of("");

    private static CompletionStage<Done> move(ActorSystem<?> system, String type, String log) {
        return EntityMoves.of(system).toSharedLog(key(type), log, TIMEOUT);
    }

    private static void assertFails(String text, CompletionStage<?> stage) {
        String failure =
                assertThrows(CompletionException.class, () -> join(stage)).toString();
        assertTrue(failure.contains(text), failure);
    }

    private static void change(NotebookCluster cluster, String group, MembershipChange change) {
        Waiting.waitAtMost(TIMEOUT)
                .until(() -> join(cluster.operations("a").changeMembers(group, change, TIMEOUT))
                                .result()
                        == MembershipOutcome.Result.DONE);
    }

    private static MembershipChange adding(NotebookCluster cluster, String node) {
        return MembershipChange.NONE.adding(new NodeId(node), Member.at(cluster.address(node)));
    }

    @Test
    void aMoveKeepsTheNumberOfVotersAndZones() {
        try (NotebookCluster cluster = new NotebookCluster(folder, "", "a")) {
            List<String> types = List.of(KEPT, OTHER, PLAIN);
            ActorSystem<Void> system = cluster.start("a", "uitto.zone = east", types);
            types.forEach(type -> add(system, type, "anna", "1"));
            cluster.start("b", "uitto.zone = east", types);
            cluster.start("c", "uitto.zone = west", types);
            change(cluster, key(KEPT).group(), adding(cluster, "b"));
            change(cluster, key(OTHER).group(), adding(cluster, "b"));
            change(cluster, key(OTHER).group(), adding(cluster, "c"));
            change(cluster, key(PLAIN).group(), adding(cluster, "c"));

            join(move(system, KEPT, "main"));

            assertEquals(
                    Set.of(new NodeId("a"), new NodeId("b")),
                    cluster.status("a").group().configuration().voters());
            assertFails(
                    "shared-main has fewer voters than the type: [a, b] instead of [a, b, c]",
                    move(system, OTHER, "main"));
            assertFails("shared-main has voters in fewer zones", move(system, PLAIN, "main"));
            change(cluster, LOG, adding(cluster, "c"));
            join(move(system, OTHER, "main"));
            assertEquals(List.of("1"), read(system, OTHER, "anna"));
        }
    }

    @Test
    void aMovedTypeDoesNotStartEmptyWithoutItsFirstGroup() throws IOException {
        try (NotebookCluster cluster = new NotebookCluster(folder, LINE, "a")) {
            ActorSystem<Void> first =
                    cluster.start("a", "uitto.entities.shared-log-by-type.Kept = none", List.of(KEPT, OTHER));
            add(first, KEPT, "anna", "1");
            join(move(first, KEPT, "main"));
            // Node b replaces a while the release lacks the type, and so gets only the log.
            cluster.start("a", "", List.of(OTHER));
            cluster.start("b", "", List.of(OTHER));
            Waiting.waitAtMost(TIMEOUT)
                    .until(() -> Raft.get(cluster.system("b")).groups().contains(new GroupId(LOG)));
            change(cluster, LOG, adding(cluster, "b").removing(new NodeId("a")));
            cluster.stop("a");
            Files.move(folder.resolve("a"), folder.resolve("lost"));
            String besideB =
                    "uitto { raft.bootstrap-delay = 1 s, contact-points = [\"" + cluster.address("b") + "\"] }\n";
            cluster.start("a", besideB, List.of(OTHER));

            Path file = folder.resolve("backup.uitto");
            BackupReport backup = join(cluster.operations("b")
                    .backups()
                    .make(new Backups.Wanted(List.of(), file, Optional.empty(), TIMEOUT)));
            assertEquals(Set.of("entities-Kept"), backup.failed().keySet());

            NotebookCluster.init(cluster.system("b"), KEPT);
            Waiting.waitAtMost(TIMEOUT)
                    .until(() -> reasons(cluster, "b").contains("shared-main has it as entities2-Kept"));
            ActorSystem<Void> withoutSetting =
                    cluster.start("a", besideB + "uitto.entities.shared-log = none", List.of(KEPT, OTHER));
            assertThrows(
                    CompletionException.class,
                    () -> join(ClusterSharding.get(withoutSetting).count(key(KEPT), Duration.ofSeconds(8))));
            assertEquals(
                    0,
                    join(cluster.operations("a").status("entities-Kept", cluster.address("a"), TIMEOUT))
                            .group()
                            .commitIndex());

            cluster.stop("a");
            Files.move(folder.resolve("a"), folder.resolve("empty"));
            Files.move(folder.resolve("lost"), folder.resolve("a"));
            cluster.start("a", "", List.of(KEPT, OTHER));
            assertEquals(
                    List.of("1"),
                    Waiting.waitAtMost(TIMEOUT)
                            .ignoreExceptions()
                            .until(() -> read(cluster.system("b"), KEPT, "anna"), _ -> true));
        }
    }

    private static String reasons(NotebookCluster cluster, String node) {
        return join(cluster.operations(node).readiness(TIMEOUT)).reasons().toString();
    }

    @Test
    void aCurrentOffsetOutlastsTheCompactionOfAMove() {
        try (NotebookCluster cluster = new NotebookCluster(folder, LINE, "a")) {
            add(cluster.startAll(List.of(PLAIN)), PLAIN, "anna", "1");
            for (String group : List.of("shared-other", "entities3-Plain")) {
                ActorSystem<Void> before = cluster.system("a");
                EventOffset outdated = endOffset(before);
                add(before, PLAIN, "anna", "missed");
                EventOffset stored = endOffset(before);
                join(
                        group.equals("shared-other")
                                ? move(before, PLAIN, "other")
                                : EntityMoves.of(before).toOwnGroup(key(PLAIN), TIMEOUT));
                Raft.get(before)
                        .groups()
                        .forEach(each -> join(
                                cluster.operations("a").takeSnapshot(each.value(), cluster.address("a"), TIMEOUT)));
                ActorSystem<Void> after = cluster.startAll(List.of(PLAIN));
                add(after, PLAIN, "anna", group);

                assertEquals(1, join(countEvents(after, stored)));
                assertFails("no longer retained", countEvents(after, outdated));
            }
        }
    }

    private static EventOffset endOffset(ActorSystem<?> system) {
        return join(Events.of(system).endOffset(key(PLAIN)).runWith(Sink.head(), system));
    }

    private static CompletionStage<Integer> countEvents(ActorSystem<?> system, EventOffset after) {
        return Events.of(system)
                .currentEventsBySlices(key(PLAIN), 0, 1023, after)
                .runWith(Sink.seq(), system)
                .thenApply(List::size);
    }

    @Test
    void aLogWithoutTypesCanBeRetiredWhileOtherTypesRun() {
        try (NotebookCluster cluster =
                new NotebookCluster(folder, "uitto.entities.shared-log-by-type.Kept = mian", "a", "b")) {
            ActorSystem<Void> first = cluster.startAll(List.of(KEPT, OTHER));
            add(first, KEPT, "anna", "1");
            assertFails("one by one", cluster.operations("a").retire("shared-mian", TIMEOUT));
            ActorSystem<Void> system = cluster.startAll(List.of(OTHER));
            add(system, OTHER, "anna", "1");
            Waiting.waitAtMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> join(cluster.operations("a").retire(key(KEPT).group(), TIMEOUT)) != null);

            join(cluster.operations("a").retire("shared-mian", TIMEOUT));

            assertFalse(Raft.get(cluster.system("b")).groups().contains(new GroupId("shared-mian")));
            ActorSystem<Void> restarted = cluster.startAll(List.of(OTHER));
            assertEquals(2, add(restarted, OTHER, "anna", "2"));
            assertEquals(
                    Set.of(new GroupId("entities-Other")),
                    Set.copyOf(Raft.get(restarted).groups()));
        }
    }
}
