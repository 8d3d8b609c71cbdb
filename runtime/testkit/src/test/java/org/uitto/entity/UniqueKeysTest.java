package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.CLIENT;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.Notebook.Lines;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException.DuplicateKey;
import org.uitto.replicated.ReplicationException.Rejected;
import org.uitto.replicated.ReplicationException.UniqueUnavailable;
import org.uitto.replicated.ViewStatus;
import org.uitto.store.internal.rows.RowKey;

/** Runs unique constraints on three simulated nodes, with either store. */
@Tag("thorough")
class UniqueKeysTest {
    private static final Unique<Lines> LAST = lastLine(1, line -> line);

    private final NotebookCluster cluster = NotebookCluster.stopped(Long.getLong("seed", 1));

    /** An empty line is no key. */
    private static Unique<Lines> lastLine(int version, UnaryOperator<String> normalize) {
        return Unique.of(
                Notebook.KEY,
                "last",
                version,
                lines -> Optional.of(lines.all().getLast())
                        .filter(line -> !line.isEmpty())
                        .map(normalize)
                        .map(Key::of));
    }

    private void start(boolean isOnDisk, Unique<?>... constraints) {
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0);
        cluster.restart(CLIENT);
        deploy(constraints);
    }

    private void deploy(Unique<?>... constraints) {
        declare(constraints);
        cluster.restartAll();
    }

    private void declare(Unique<?>... constraints) {
        cluster.nodes().forEach(node -> cluster.constraints.put(node, constraints));
    }

    private CompletionStage<Integer> send(String id, String line) {
        return sendFrom(CLIENT, id, line);
    }

    private CompletionStage<Integer> sendFrom(NodeId sender, String id, String line) {
        return cluster.on(sender).ask(id, replyTo -> new Notebook.Write(line, replyTo), TIMEOUT.plusSeconds(5));
    }

    private int write(String id, String line) {
        return cluster.join(send(id, line));
    }

    private CompletionStage<Optional<String>> lookup(Unique<?> constraint, String line) {
        return cluster.client().constraints().lookup(constraint, Key.of(line), TIMEOUT);
    }

    private String ownerOf(String line) {
        return cluster.join(lookup(LAST, line)).orElse("");
    }

    private <T extends Throwable> T assertFails(Class<T> type, String text, CompletionStage<?> stage) {
        T failure = assertInstanceOf(
                type,
                assertThrows(CompletionException.class, () -> cluster.join(stage))
                        .getCause());
        assertTrue(failure.toString().contains(text), failure::toString);
        return failure;
    }

    private void assertDuplicate(CompletionStage<?> stage) {
        assertEquals("last", assertFails(DuplicateKey.class, "Notebook", stage).constraint());
    }

    private List<String> conflicts() {
        List<String> ids = new ArrayList<>();
        Optional<RowKey> next = Optional.empty();
        do {
            var page = cluster.join(cluster.client().constraints().inspect(next, TIMEOUT));
            page.conflicts().forEach(conflict -> ids.add(conflict.entityId()));
            next = page.next();
        } while (next.isPresent());
        return ids;
    }

    /** Deletes the entity if {@code line} is null. */
    private CompletionStage<?> repair(String id, @Nullable String line) {
        var client = cluster.client().repairs();
        Optional<String> json = Optional.ofNullable(line).map(text -> "{\"all\":[\"" + text + "\"]}");
        return client.repair(id, json, Optional.empty())
                .thenCompose(preview -> client.repair(id, json, Optional.of(preview.code())));
    }

    private ViewStatus status() {
        return cluster.statusOf(cluster.leader()).views().getFirst();
    }

    private void allowRemoval() {
        cluster.join(cluster.client().constraints().allowRemoval("last", TIMEOUT));
    }

    private boolean isStored(String text) {
        return cluster.nodes().stream()
                .anyMatch(node -> cluster.world()
                        .disks()
                        .of(node)
                        .contents(cluster.system().system())
                        .contains(text));
    }

    private void create(int count, IntFunction<String> lines) {
        for (int first = 0; first < count; first += 100) {
            IntStream.range(first, first + 100)
                    .mapToObj(i -> send("id-" + i, lines.apply(i)))
                    .toList()
                    .forEach(cluster::join);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void uncommittedCommandsTakeAndFreeKeys(boolean isOnDisk) {
        start(isOnDisk, LAST);
        assertEquals("", ownerOf("x"));

        var replies = List.of(send("a", "x"), send("b", "x"), send("a", "y"), send("b", "x"), send("a", Notebook.END));

        assertDuplicate(replies.get(1));
        assertEquals(1, cluster.join(replies.get(3)));
        cluster.join(replies.get(4));
        cluster.snapshot();
        cluster.restartAll();
        assertEquals(List.of("b", ""), List.of(ownerOf("x"), ownerOf("y")));
        assertDuplicate(send("c", "x"));
        assertEquals(List.of(2, 1), cluster.write(List.of("b", "c"), ""));
        assertEquals("", ownerOf("x"));
    }

    @Test
    void aRejectionDoesNotUseAnIdempotencyKey() {
        start(true, LAST);
        write("a", "x");
        assertInstanceOf(
                DuplicateKey.class,
                assertThrows(CompletionException.class, () -> cluster.writeOnce("b", "x"))
                        .getCause());

        write("a", "y");

        assertEquals(List.of(1, 1), List.of(cluster.writeOnce("b", "x"), cluster.writeOnce("b", "x")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void existingDuplicatesAreListedAndKeepWorking(boolean isOnDisk) {
        start(isOnDisk);
        List<String> ids = List.of("a", "b\0", "c\uD800 long");
        cluster.write(ids, "x");
        create(600, _ -> "z");
        cluster.snapshot();
        declare(LAST);
        cluster.nodes().forEach(cluster::restart);

        assertDuplicate(send("d", "x")); // It waits for the index.

        assertEquals(ids, conflicts().subList(0, 3));
        assertEquals(603, conflicts().size());
        assertTrue(status().text().contains("duplicate key (603)"), status()::text);
        assertDuplicate(lookup(LAST, "x"));
        assertEquals(2, write("a", "x"));
        write("a", "y");
        write(ids.get(2), Notebook.END);
        create(600, i -> "z" + i);
        assertEquals("b\0", ownerOf("x"));
        assertEquals(List.of(), conflicts());
        assertTrue(status().isServed());
    }

    @Test
    void aLargeTypeIsIndexedAcrossAFailoverWhileItServesOtherCommands() {
        start(false);
        create(10_100, i -> "key-" + i);
        declare(LAST);
        cluster.nodes().forEach(cluster::restart);

        var same = send("id-1", "key-1");
        var freed = send("id-2", "");
        assertFails(UniqueUnavailable.class, "is being built", send("new", "key-3"));
        assertEquals(List.of(2, 2), List.of(cluster.join(same), cluster.join(freed)));
        cluster.restart(cluster.leader());
        cluster.settle();

        assertEquals(List.of("id-1", ""), List.of(ownerOf("key-1"), ownerOf("key-2")));
        IntStream.range(1, 100).forEach(i -> assertDuplicate(send("new", "key-" + 101 * i)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReleaseWithoutTheConstraintWritesOnlyOnceItsRemovalIsAllowed(boolean isOnDisk) {
        start(isOnDisk, LAST);
        write("a", "x");
        write("b", "y");

        deploy();

        assertFails(UniqueUnavailable.class, "--allow-removal last", send("c", "x"));
        write("b", Notebook.END);
        assertEquals(List.of("x", "a", ""), List.of(cluster.show("a"), ownerOf("x"), ownerOf("y")));
        assertFails(Rejected.class, "cannot be split", cluster.client().split(512, TIMEOUT));
        allowRemoval();
        assertEquals(1, write("c", "x"));
        assertFails(UniqueUnavailable.class, "has no index", lookup(LAST, "x"));
        deploy(LAST);
        assertEquals(List.of("a", "c"), conflicts());
        assertDuplicate(send("d", "x"));
        deploy();
        cluster.join(cluster.client().split(512, Duration.ofMinutes(1)));
    }

    @Test
    void aNodeWithoutTheConstraintIsNotReadyAndHandsOverItsLeadership() {
        start(false, LAST);
        write("a", "x");
        deploy();
        NodeId updated = cluster.follower();

        cluster.constraints.put(updated, new Unique<?>[] {LAST});
        cluster.restart(updated);
        cluster.settle();

        assertEquals(updated, cluster.leader());
        assertDuplicate(send("b", "x"));
        NodeId old = cluster.follower();
        cluster.restart(old);
        cluster.settle();
        var readiness = cluster.join(
                cluster.processOf(old).orElseThrow().raft().operations().readiness(TIMEOUT));
        assertFalse(readiness.isReady());
        assertTrue(readiness.toString().contains("--allow-removal last"), readiness::toString);
    }

    @Test
    void aHigherVersionReplacesALowerOneButNotConversely() {
        start(true, LAST);
        write("a", "x");
        write("b", "X");
        write("c", "Y");
        Unique<Lines> second = lastLine(2, line -> line.toLowerCase(Locale.ROOT));

        deploy(LAST, second);
        assertEquals("b", ownerOf("X"));
        deploy(second);

        assertEquals(List.of("a", "b"), conflicts());
        assertDuplicate(send("d", "y"));
        assertFails(UniqueUnavailable.class, "replaced", lookup(LAST, "x"));
        deploy(LAST);
        assertFails(UniqueUnavailable.class, "(version 2)", send("d", "y"));
        allowRemoval();
        assertEquals(1, write("d", "y"));
        assertEquals(List.of(), conflicts());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFunctionThatHasChangedUnderTheSameVersionIsDetected(boolean isOnDisk) {
        start(isOnDisk, LAST);
        create(600, i -> "X" + i);
        declare(lastLine(1, line -> line.toLowerCase(Locale.ROOT)));

        cluster.nodes().forEach(cluster::restart);

        IntStream.range(0, 20).mapToObj(i -> send("new", "x" + i)).toList().forEach(this::assertDuplicate);
        assertEquals(List.of("id-7", ""), List.of(ownerOf("x7"), ownerOf("X7")));
    }

    @Test
    void aChangedFunctionAdmitsNoDuplicateOfTheLastEntityInThePass() {
        start(false, LAST);
        create(1_000, i -> "x" + i);
        write(cluster.list(1_000).get(999), "RARE");
        declare(lastLine(1, line -> line.toLowerCase(Locale.ROOT)));

        cluster.nodes().forEach(cluster::restart);

        assertDuplicate(send("new", "rare"));
    }

    private void restartWith(NodeId node, Unique<?>... constraints) {
        cluster.constraints.put(node, constraints);
        cluster.restart(node);
        cluster.settle();
    }

    private void elect(NodeId node) {
        cluster.join(cluster.processOf(node)
                .orElseThrow()
                .raft()
                .operations()
                .transferLeadership(Notebook.KEY.group(), Optional.of(node), TIMEOUT));
    }

    @Test
    void aLargeTypeTakesNoKeyUntilANewReleaseHasConfirmedItsIndex() {
        start(false, LAST);
        create(10_100, i -> "x" + i);
        write(cluster.list(1_000).get(10_099), "RARE");
        NodeId old = cluster.leader();
        NodeId updated = cluster.follower();
        cluster.release("second", List.of(updated));
        restartWith(updated, lastLine(1, line -> line.toLowerCase(Locale.ROOT)));

        elect(updated);
        var free = send("other", "free");
        assertDuplicate(send("new", "rare"));
        assertEquals(1, cluster.join(free));

        elect(old); // It has verified the index before. This pass takes too long to wait for.
        assertEquals(2, write("id-1", "x1"));
        var late = send("new", "RARE");
        cluster.world().node(old).clock().jump(Duration.ofSeconds(3).toNanos());
        assertFails(UniqueUnavailable.class, "new release", late);
        cluster.settle();
        assertDuplicate(send("new", "RARE"));
        assertEquals(List.of(), conflicts());

        cluster.world().node(updated).kill();
        declare(lastLine(1, line -> line.toLowerCase(Locale.ROOT))); // A setting, with no follower that has checked it.
        cluster.nodes().stream().filter(node -> !node.equals(updated)).forEach(cluster::restart);
        assertDuplicate(send("new", "rare"));
    }

    private void restartUntilReady(NodeId node) {
        cluster.restart(node);
        cluster.world().runFor(Duration.ofMillis(100));
        var operations = cluster.processOf(node).orElseThrow().raft().operations();
        for (int left = 10_000; !cluster.join(operations.readiness(TIMEOUT)).isReady(); left--) {
            assertTrue(left > 0, "The node does not become ready");
            cluster.world().runFor(Duration.ofMillis(10));
        }
    }

    /** Elects a node, and ends the time for which commands would wait for its pass. */
    private void electWithoutWaiting(NodeId node) {
        elect(node);
        // A simulated release has another system name, so its leader may not know the client's session.
        cluster.join(send("without a key", "").exceptionally(_ -> 0));
        write("without a key", "");
        cluster.world().node(node).clock().jump(Duration.ofSeconds(3).toNanos());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRolloutOfALargeTypeRefusesNoFreeKeyAndNoticesAChangedSetting(boolean isOnDisk) {
        start(isOnDisk, LAST);
        create(10_100, i -> "x" + i);
        cluster.snapshot();
        NodeId old = cluster.leader();
        NodeId updated = cluster.follower();
        cluster.release("second", List.of(updated));
        restartUntilReady(updated);

        for (NodeId leader : List.of(updated, old)) {
            write("id-1", "before " + leader);
            electWithoutWaiting(leader);
            assertEquals(1, write("new " + leader, "free " + leader));
            assertDuplicate(send("other", "before " + leader));
        }

        NodeId third = cluster.nodes().stream()
                .filter(node -> !node.equals(old) && !node.equals(updated))
                .findFirst()
                .orElseThrow();
        declare(lastLine(1, line -> line.toLowerCase(Locale.ROOT))); // In the release of the leader.
        restartUntilReady(third);
        write(cluster.list(1_000).get(10_099), "RARE"); // After the follower's scan.
        electWithoutWaiting(third);
        assertFails(UniqueUnavailable.class, "Retry later", send("other", "rare"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowerNoticesKeysThatAnotherLeaderHasCorrected(boolean isOnDisk) {
        start(isOnDisk, LAST);
        create(300, i -> "X" + i);
        NodeId old = cluster.leader();
        NodeId other = cluster.follower();
        restartWith(other, lastLine(1, line -> line.toLowerCase(Locale.ROOT)));

        for (NodeId leader : List.of(other, old, other, old)) {
            elect(leader);
            assertDuplicate(send("new", "X7"));
            cluster.settle();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeclaringNodeTakesTheLeadershipBeforeItsFirstCommandOrLookup(boolean isOnDisk) {
        start(isOnDisk);
        write("a", "X");
        NodeId first = cluster.follower();
        restartWith(first, LAST);

        assertDuplicate(sendFrom(first, "b", "X"));
        assertDuplicate(send("b", "X"));

        Unique<Lines> lowerCase = lastLine(2, line -> line.toLowerCase(Locale.ROOT));
        NodeId second = cluster.follower();
        restartWith(second, lowerCase);
        assertEquals(
                Optional.of("a"),
                cluster.join(cluster.on(second).constraints().lookup(lowerCase, Key.of("x"), TIMEOUT)));
        restartWith(first, LAST);
        assertDuplicate(sendFrom(first, "b", "x"));
        assertEquals(second, cluster.leader());
    }

    @Test
    void aDeclaringClientSendsNothingUntilTheGroupHasTheConstraint() {
        start(false);
        write("a", "x");
        restartWith(CLIENT, LAST);

        assertFails(UniqueUnavailable.class, "not by the leader", send("b", "x"));
        assertEquals("x", cluster.show("a"));
        assertEquals(1, cluster.join(sendFrom(cluster.follower(), "c", "y")));

        var waiting = List.of(send("b", "z"), send("b", "x"), send("b", "w"));
        deploy(LAST);
        assertDuplicate(waiting.get(1));
        assertEquals(List.of(1, 2), List.of(cluster.join(waiting.get(0)), cluster.join(waiting.get(2))));
    }

    @Test
    void duplicatesOfAnOldSenderAndAnOldLeaderAreReported() {
        start(false);
        write("a", "x");
        declare(LAST);
        NodeId old = cluster.leader();
        cluster.nodes().stream().filter(node -> !node.equals(old)).forEach(node -> {
            cluster.restart(node);
            cluster.settle();
        });
        assertFails(UniqueUnavailable.class, "has no index", lookup(LAST, "x"));
        write("b", "x");

        cluster.restart(old);
        cluster.settle();

        assertEquals(List.of("a", "b"), conflicts());
        assertTrue(status().text().contains("duplicate key (2)"), status()::text);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysFollowRepairsAndRebuilds(boolean isOnDisk) {
        start(isOnDisk, LAST);
        write("a", "x");
        write("b", "y");

        assertDuplicate(repair("a", "y"));
        cluster.join(repair("a", "z"));
        assertEquals("a", ownerOf("z"));
        write("b", "x");
        assertEquals(1, cluster.join(cluster.client().rebuild().run()).refusedCount());
        assertEquals("z", cluster.show("a"));
        cluster.join(repair("b", null));
        assertEquals(1, cluster.join(cluster.client().rebuild().run()).changedCount());

        assertEquals(List.of("a", ""), List.of(ownerOf("x"), ownerOf("z")));
    }

    /** Its function throws for the entities whose first line is "old". */
    private static Unique<Lines> failingForOld(int version) {
        return Unique.of(Notebook.KEY, "last", version, lines -> {
            if (lines.all().getFirst().equals("old")) {
                throw new IllegalStateException("an old notebook");
            }
            return LAST.keyOf(lines);
        });
    }

    private List<String> reasonsOf(NodeId node) {
        return cluster.join(cluster.processOf(node)
                        .orElseThrow()
                        .raft()
                        .operations()
                        .readiness(TIMEOUT))
                .reasons();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFunctionThatStartsToThrowFreesNoKey(boolean isOnDisk) {
        start(isOnDisk, LAST);
        write("a", "old");
        write("a", "x");
        write("b", "y");

        deploy(failingForOld(1));

        assertFails(UniqueUnavailable.class, "an old notebook", send("a", "x"));
        assertFails(UniqueUnavailable.class, "an old notebook", send("a", "y"));
        assertDuplicate(send("stranger", "x"));
        assertEquals(2, write("b", "z"));
        cluster.settle();
        assertTrue(status().text().contains("stored entity \"a\""), status()::text);
        cluster.nodes().forEach(node -> assertEquals(List.of(), reasonsOf(node), "All nodes share the fault"));

        cluster.join(repair("a", "x"));
        cluster.settle();
        cluster.nodes()
                .forEach(node -> assertEquals(
                        Optional.empty(),
                        cluster.statusOf(node).views().getFirst().problem()));
        assertEquals("a", ownerOf("x"));
    }

    @ParameterizedTest
    @CsvSource({"false, 1, false", "true, 1, true", "true, 2, false", "false, 2, true"})
    void aFunctionThatThrowsForAStoredEntityKeepsItsCanaryUnready(
            boolean isOnDisk, int version, boolean takesSnapshot) {
        start(isOnDisk, LAST);
        create(300, i -> "x" + i);
        write("a", "old");
        if (takesSnapshot) {
            cluster.snapshot();
        }
        NodeId canary = cluster.follower();
        cluster.constraints.put(canary, new Unique<?>[] {failingForOld(version)});

        cluster.restart(canary);
        for (int i = 0; i < 100; i++) {
            cluster.world().runFor(Duration.ofMillis(20));
            assertNotEquals(List.of(), reasonsOf(canary));
        }

        String reasons = reasonsOf(canary).toString();
        assertTrue(reasons.contains("stored entity \"a\"") && reasons.contains("an old notebook"), reasons);
        cluster.constraints.put(canary, new Unique<?>[] {LAST});
        restartUntilReady(canary);
    }

    @Test
    void aLeaderWhoseFunctionThrowsHandsOverToOneThatCanChangeTheEntity() {
        start(false, LAST);
        write("a", "old");
        NodeId canary = cluster.follower();
        cluster.release("second", List.of(canary));
        restartWith(canary, failingForOld(1));

        elect(canary);
        cluster.settle();

        assertNotEquals(canary, cluster.leader());
        assertEquals(2, write("a", "x"));
    }

    @Test
    void aHigherVersionWhoseFunctionThrowsGivesNoKeyAway() {
        start(false, LAST);
        write("a", "old");
        write("a", "x");
        write("b", "y");

        deploy(failingForOld(2));

        assertFails(UniqueUnavailable.class, "its new function throws", send("stranger", "x"));
        assertEquals(2, write("b", "y"));
        cluster.join(repair("a", "x"));
        assertDuplicate(send("stranger", "x"));
        assertEquals(1, write("stranger", "z"));
    }

    @Test
    void aFunctionThatThrowsRejectsOnlyNewStates() {
        start(false);
        write("a", "x");

        deploy(lastLine(1, line -> line.substring(0, 2)));

        assertEquals(List.of("a"), conflicts());
        assertFails(Rejected.class, "StringIndexOutOfBounds", send("b", "y"));
        write("b", "yy");
        write("a", "z");
        write("a", "zz");
        assertEquals(List.of(), conflicts());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noKeyIsTakenWhileThatOfAFailedEntityIsUnknown(boolean isOnDisk) {
        start(isOnDisk);
        write("a", Notebook.POISON);
        cluster.nodes().forEach(node -> cluster.faults.put(node, Notebook.Fault.EVENT_HANDLER));
        deploy(LAST);

        assertFails(UniqueUnavailable.class, "cannot be read", send("b", "x"));
        assertEquals(List.of("a"), conflicts());
        cluster.faults.clear();
        cluster.restartAll();
        assertEquals("a", ownerOf(Notebook.POISON));

        cluster.nodes().forEach(node -> cluster.faults.put(node, Notebook.Fault.EVENT_HANDLER));
        cluster.restartAll();
        assertEquals("a", ownerOf(Notebook.POISON));
        assertEquals(1, write("b", "x"));
        cluster.join(repair("a", null));
        assertEquals("", ownerOf(Notebook.POISON));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErasureRemovesFormerKeys(boolean isOnDisk) {
        start(isOnDisk, lastLine(1, line -> line.toUpperCase(Locale.ROOT)));
        for (String line : List.of("former secret", "present secret")) {
            write("a", line);
            cluster.snapshot();
        }
        assertTrue(isStored("FORMER SECRET"));

        cluster.join(cluster.client().erasure().erase(Notebook.KEY, "a", TIMEOUT));
        cluster.settle();

        assertFalse(isStored("SECRET"));
        assertEquals(1, write("b", "present secret"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysSurviveARestoreIntoTheOtherStore(boolean isOnDisk, @TempDir Path folder) throws IOException {
        start(isOnDisk, LAST);
        write("a", "x");
        cluster.snapshot();
        write("b", "y");
        cluster.backUp(folder.resolve("backup"), Optional.empty());
        write("a", "z");

        cluster.nodes().forEach(cluster::wipe);
        cluster.restoreOnFirstNode(folder.resolve("backup"));
        start(!isOnDisk); // Without the function, only the backup can supply the keys.
        cluster.settle();

        assertEquals(List.of("a", "b", ""), List.of(ownerOf("x"), ownerOf("y"), ownerOf("z")));
    }

    @Test
    void aSplitTypeRefusesTheConstraint() {
        start(false);
        write("a", "x");
        cluster.join(cluster.client().split(512, Duration.ofMinutes(1)));

        deploy(LAST);

        IntStream.range(0, 10)
                .forEach(i -> assertFails(UniqueUnavailable.class, "one group", send(i * 97 + "-id", "y")));
        assertFails(UniqueUnavailable.class, "one group", lookup(LAST, "x"));
        assertTrue(status().text().contains("one group"));
        deploy();
        assertEquals(1, write("b", "x"));
    }

    @Test
    void anInvalidDeclarationIsRefused() {
        var entity = Entity.of(Notebook.KEY, _ -> Behaviors.empty());
        var other = EntityTypeKey.create(String.class, "Other");

        assertThrows(
                IllegalArgumentException.class, () -> entity.withUnique(LAST).withGroups(2));
        assertThrows(IllegalArgumentException.class, () -> entity.withGroups(2).withUnique(LAST));
        assertThrows(IllegalArgumentException.class, () -> entity.withUnique(LAST, LAST));
        assertThrows(
                IllegalArgumentException.class,
                () -> entity.withUnique(Unique.of(other, "a", 1, _ -> Optional.empty())));
        assertThrows(IllegalArgumentException.class, () -> Unique.of(other, "a\"b", 1, _ -> Optional.empty()));
        assertThrows(IllegalArgumentException.class, () -> lastLine(0, line -> line));
        assertEquals(1, entity.withUnique(LAST).groups(ConfigFactory.parseString("uitto.entities.groups = 4")));
    }
}
