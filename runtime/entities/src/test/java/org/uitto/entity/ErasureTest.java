package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.entity.Notebook.Fault;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.internal.testing.FileSearch;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.MembershipOutcome;

/** Erases entities on nodes with real disks, and searches all their files for the erased text. */
@Timeout(300)
class ErasureTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String GROUP = Notebook.KEY.group();
    private static final String SECRET = "1 Secret Lane";

    /** Kryo changes the last byte of a string, so files are searched for less than {@link #SECRET}. */
    private static final String MARKER = "Secret";

    @TempDir
    private Path folder = Path.of("");

    private LoopbackCluster cluster = clusterOf("a");
    private String settings = "uitto.events.keep = all";

    private static LoopbackCluster clusterOf(String... nodes) {
        return new LoopbackCluster(ConfigFactory.parseString("""
                        uitto.log.snapshot-store = "uitto.snapshot-store"
                        uitto.erasure.delay = 100 ms
                        uitto.proxy.give-up-after = 90 s
                        """).withFallback(Notebook.REGISTRATIONS), nodes);
    }

    @AfterEach
    void stop() {
        cluster.close();
        Notebook.ofClasses = Fault.NONE;
    }

    private String disk(String name) {
        return settings + """

                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve(name + "/journal"), folder.resolve(name + "/snapshots"));
    }

    private void start(String... nodes) {
        for (String node : nodes) {
            startOn(node, node);
        }
    }

    private void startOn(String node, String disk) {
        cluster.stop(node);
        ActorSystem<Void> system = cluster.startNode(node, disk(disk));
        ClusterSharding.get(system)
                .init(Entity.of(
                        Notebook.KEY, context -> new Notebook(context.getEntityId(), Fault.NONE, system.ignoreRef())));
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(2, TimeUnit.MINUTES);
    }

    private Operations operations() {
        return Raft.get(cluster.system("a")).operations();
    }

    private EntityErasure erasure() {
        return EntityErasure.of(cluster.system("a"));
    }

    private void change(MembershipChange change) throws Exception {
        assertEquals(
                MembershipOutcome.Result.DONE,
                joined(operations().changeMembers(GROUP, change, PATIENCE)).result());
    }

    private int write(String id, String line) throws Exception {
        return joined(ClusterSharding.get(cluster.system("a"))
                .entityRefFor(Notebook.KEY, id)
                .<Integer>ask(replyTo -> new Notebook.Write(line, replyTo), PATIENCE));
    }

    private void takeSnapshot(String node) throws Exception {
        joined(operations().takeSnapshot(GROUP, cluster.contact(node), PATIENCE));
    }

    private void eraseCompletely(String id) throws Exception {
        joined(erasure().erase(Notebook.KEY, id, PATIENCE));
        assertCompletes(id);
    }

    private void assertCompletes(String id) throws Exception {
        assertEquals(new ErasureStatus(true, List.of()), joined(erasure().awaitCompletion(Notebook.KEY, id, PATIENCE)));
    }

    private List<EventEnvelope<EntityEvent>> events(String node, String id) throws Exception {
        ActorSystem<Void> system = cluster.system(node);
        return joined(Events.of(system)
                .currentEventsByEntityId(Notebook.KEY, id, EventOffset.NONE)
                .runWith(Sink.seq(), system));
    }

    private List<String> lines(String node, String id) throws Exception {
        return events(node, id).stream()
                .map(envelope -> envelope.event() instanceof EntityEvent.Happened happened
                        ? ((Notebook.Written) happened.event()).line()
                        : "deleted")
                .toList();
    }

    /** Returns the files with the marker, relative to the folder of all nodes. */
    private List<Path> filesWithSecret() {
        return FileSearch.filesWith(folder, MARKER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"all", "log"})
    void removesOneEntityFromAllFilesAndKeepsTheOthers(String keep) throws Exception {
        settings = "uitto.events.keep = " + keep;
        start("a");
        write("bob", "first");
        for (int round = 0; round < 3; round++) {
            write("ann", SECRET);
            write("bob", "line " + round);
            takeSnapshot("a");
        }
        write("ann", SECRET);
        List<EventEnvelope<EntityEvent>> ofBob = events("a", "bob");
        assertTrue(filesWithSecret().size() >= 3, "two snapshots and a segment");
        assertFalse(joined(erasure().status(Notebook.KEY, "ann", PATIENCE)).isErased());

        joined(erasure().erase(Notebook.KEY, "ann", PATIENCE));
        assertEquals(List.of("deleted"), lines("a", "ann"));
        assertEquals(1, write("ann", "new life"));
        assertCompletes("ann");

        assertEquals(List.of(), filesWithSecret());
        start("a");
        assertEquals(ofBob, events("a", "bob"));
        assertEquals(List.of("deleted", "new life"), lines("a", "ann"));
        assertEquals(5, write("bob", "last"));
        assertCompletes("ann");
    }

    @Test
    @Tag("long")
    void reachesEveryGroupThatHasOwnedTheEntity() throws Exception {
        start("a");
        write("bob", "first");
        write("ann", SECRET);
        ActorSystem<Void> unaware = cluster.startClient("client");
        joined(ClusterSharding.get(unaware).count(Notebook.KEY, PATIENCE));
        int slice = Notebook.KEY.sliceOf("ann");
        for (int firstSlice : List.of(slice - 1, slice)) {
            joined(EntitySplitting.of(cluster.system("a")).split(Notebook.KEY, firstSlice, PATIENCE));
            write("ann", SECRET);
        }

        this.<Boolean>ask(GroupLayout.nameOf(Notebook.KEY, 2), replyTo -> new EntityCommand.Erase<>("ann", replyTo));
        List<String> interrupted = joined(erasure().status(Notebook.KEY, "ann", PATIENCE)).outstanding().stream()
                .filter(group -> group.reason().contains("erase it again"))
                .map(ErasureStatus.Outstanding::group)
                .toList();
        assertEquals(List.of(GROUP, GroupLayout.nameOf(Notebook.KEY, 1)), interrupted);
        joined(EntityErasure.of(unaware).erase(Notebook.KEY, "ann", PATIENCE));

        assertEquals(List.of("deleted"), lines("a", "ann"));
        assertEquals(1, write("ann", "new life"));
        assertCompletes("ann");
        assertEquals(List.of(), filesWithSecret());
        assertEquals(List.of("deleted", "new life"), lines("a", "ann"));
        assertEquals(List.of("first"), lines("a", "bob"));
    }

    /** Sends the parent the commands of a split itself, so that the handover lasts. */
    @Test
    @Tag("long")
    void isOutstandingUntilAHandoverIsReleasedAndPurged() throws Exception {
        start("a");
        write("bob", "first");
        write("ann", SECRET);
        Split split = new Split(1, 0, Notebook.KEY.sliceOf("ann"), EntityTypeKey.SLICES, Split.Phase.CUTTING, Map.of());
        this.<Boolean>ask(GROUP, replyTo -> new SplitCommand.MoveSlices<>(split, replyTo));

        this.<Boolean>ask(GROUP, replyTo -> new SplitCommand.EraseMoved<>("ann", replyTo));
        takeSnapshot("a");
        start("a");
        joined(erasure().status(Notebook.KEY, PATIENCE));
        assertThrows(
                ExecutionException.class,
                () -> joined(erasure().awaitCompletion(Notebook.KEY, "ann", Duration.ofSeconds(4))));
        ErasureStatus held = joined(erasure().status(Notebook.KEY, "ann", PATIENCE));
        assertEquals(
                List.of(new ErasureStatus.Outstanding(
                        GROUP, "a", "it keeps a copy until the split of " + GROUP + " is done")),
                held.outstanding());
        assertFalse(joined(erasure().status(Notebook.KEY, PATIENCE)).isComplete());
        assertFalse(filesWithSecret().isEmpty());

        this.<Boolean>ask(GROUP, replyTo -> new SplitCommand.ReleaseSlices<>(1, replyTo));
        // Asks the parent, because the status of an entity needs its owner, and this split has created no group.
        waitAtMost(PATIENCE)
                .until(
                        () -> joined(operations().erasureStatus(GROUP, Optional.of("ann"), PATIENCE)),
                        new ErasureStatus(true, List.of())::equals);
        assertEquals(List.of(), filesWithSecret());
    }

    @Test
    @Tag("thorough")
    void aNodeWithDataOfARemovedTypeIsRetiredOnlyAfterThatType() throws Exception {
        cluster = clusterOf("a", "b").withJoining("b");
        start("a");
        write("ann", SECRET);
        cluster.stop("a");
        for (String node : List.of("a", "b")) {
            Raft.get(cluster.startNode(node, disk(node))).start(ReplicatedActor.of("kept", Counter::new));
        }
        Supplier<CompletableFuture<String>> retire = () -> Raft.get(cluster.system("b"))
                .operations()
                .retireNodes(Set.of(new NodeId("a")), Duration.ofSeconds(5), PATIENCE, _ -> {})
                .handle((_, failure) -> failure == null ? "retired" : failure.toString())
                .toCompletableFuture();
        await().until(
                        () -> joined(operations().nodes().status(PATIENCE))
                                .map(status -> status.nodes().size()),
                        Optional.of(2)::equals);

        String refusal = joined(retire.get());
        assertTrue(refusal.contains("nothing has changed: Node a has data of [" + GROUP + "]"), refusal);

        joined(operations().retire(GROUP, PATIENCE));
        assertEquals("retired", joined(retire.get()));
        assertEquals(List.of(), filesWithSecret());
    }

    @Test
    @Tag("thorough")
    void aNodeWhoseJournalCannotListItsGroupsIsRetiredOnlyWhenStopped() throws Exception {
        cluster = clusterOf("a", "b").withJoining("b");
        start("a");
        write("ann", SECRET);
        settings += "\nuitto.log.journal = pekko.persistence.journal.inmem";
        start("b");
        List<String> lines = new CopyOnWriteArrayList<>();
        Supplier<CompletionStage<?>> retire =
                () -> operations().retireNodes(Set.of(new NodeId("b")), Duration.ofSeconds(3), PATIENCE, lines::add);
        await().until(
                        () -> joined(operations().nodes().status(PATIENCE))
                                .map(status -> status.nodes().size()),
                        Optional.of(2)::equals);

        String refusal = assertThrows(ExecutionException.class, () -> joined(retire.get()))
                .toString();
        assertTrue(refusal.contains("nothing has changed: The journal plugin of node b cannot list"), refusal);

        cluster.stop("b");
        joined(retire.get());
        assertTrue(lines.stream().anyMatch(line -> line.startsWith("Node b may still have data")), lines::toString);
    }

    private <T> void ask(String group, Function<ActorRef<T>, Object> command) throws Exception {
        ActorSystem<Void> system = cluster.system("a");
        joined(AskPattern.ask(Raft.get(system).ref(Object.class, group), command, PATIENCE, system.scheduler()));
    }

    @Test
    @Tag("thorough")
    void erasesEventsThatTheClassesCannotReadAndStaysErasedInANewBackup() throws Exception {
        start("a");
        write("bob", "first");
        write("ann", SECRET);
        write("ann", Notebook.POISON);
        Notebook.ofClasses = Fault.EVENT_CONSTRUCTOR;
        start("a");

        eraseCompletely("ann");
        Path backup = folder.resolve("backup.uitto");
        joined(operations().backups().make(new Backups.Wanted(List.of(), backup, Optional.empty(), PATIENCE)));
        cluster.stop("a");
        Restore.to(cluster.settingsOf("a", disk("restored")), BackupChain.endingWith(backup));
        startOn("a", "restored");

        assertEquals(List.of("deleted"), lines("a", "ann"));
        assertEquals(List.of("first"), lines("a", "bob"));
        assertCompletes("ann");
        assertEquals(List.of(), filesWithSecret());
    }

    @Test
    @Tag("long")
    void reachesAMemberThatWasDownAndOneThatJoinsLater() throws Exception {
        cluster = clusterOf("a", "b", "c", "d").withJoining("d");
        start("a", "b", "c");
        write("bob", "first");
        write("ann", SECRET);
        assertEquals(List.of(SECRET), lines("c", "ann"));
        takeSnapshot("c");
        cluster.stop("c");

        joined(erasure().erase(Notebook.KEY, "ann", PATIENCE));
        ErasureStatus status = await().until(
                        () -> joined(erasure().status(Notebook.KEY, PATIENCE)),
                        seen -> seen.outstanding().size() <= 1);
        assertEquals(
                List.of(new ErasureStatus.Outstanding(GROUP, "c", "no reply from " + cluster.contact("c"))),
                status.outstanding());
        assertEquals(
                List.of(Path.of("c")),
                filesWithSecret().stream()
                        .map(file -> file.getName(0))
                        .distinct()
                        .toList());

        start("c", "d");
        change(MembershipChange.NONE.replacing(new NodeId("b"), new NodeId("d"), Member.at(cluster.contact("d"))));
        assertCompletes("ann");

        assertEquals(List.of(), filesWithSecret());
        for (String node : List.of("a", "c", "d")) {
            assertEquals(List.of("deleted"), lines(node, "ann"));
            assertEquals(List.of("first"), lines(node, "bob"));
        }
    }
}
