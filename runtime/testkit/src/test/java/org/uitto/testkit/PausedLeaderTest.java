package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.internal.proxy.ReadOnlyRequest;
import org.uitto.role.internal.RaftSettings;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.history.RegisterModel;
import org.uitto.testkit.internal.run.ReplicatedRegisters;

/** Tests reads from a leader that resumes after a pause, such as a long garbage collection. */
class PausedLeaderTest extends ScriptedGroup {
    private static final NodeId READER = new NodeId("reader");
    private static final NodeId WRITER = new NodeId("client");

    private final AtomicReference<@Nullable ActorRef<Object>> reader = new AtomicReference<>();

    /** A new leader is elected long before check-quorum would make the paused one step down. */
    @Override
    RaftSettings settings() {
        return ClusterSettings.withElectionTimeout(Duration.ofSeconds(1), Duration.ofSeconds(8))
                .withLease(Duration.ofMillis(950));
    }

    private CompletableFuture<String> read(Consistency consistency) {
        return AskPattern.<Object, String>ask(
                        Objects.requireNonNull(reader.get()),
                        replyTo -> new ReadOnlyRequest(
                                consistency, new ReplicatedRegisters.Execute(new RegisterModel.Get("key"), replyTo)),
                        Duration.ofSeconds(30),
                        system.system().scheduler())
                .toCompletableFuture();
    }

    private void assertNoStaleReadAfterAPause(Consistency consistency) {
        startGroup();
        cluster.startClient(READER, reader::set);
        done(new RegisterModel.Put("key", "old"));
        CompletableFuture<String> before = read(consistency);
        await("an answer", before::isDone);
        assertEquals("old", before.join());
        NodeId paused = leader();
        List<NodeId> others = ALL.stream().filter(node -> !node.equals(paused)).toList();

        world.node(paused)
                .pause(); // From now on only the reader can reach it, and the reader cannot learn of another leader.
        world.network().partition(List.of(READER), others);
        world.network()
                .partition(
                        List.of(paused),
                        Stream.concat(others.stream(), Stream.of(WRITER)).toList());
        done(new RegisterModel.Put("key", "new"));
        CompletableFuture<String> read = read(consistency);
        world.runFor(Duration.ofMillis(100));
        world.node(paused).resume();
        world.runFor(Duration.ofMillis(400));

        assertFalse(
                read.isDone() && !read.isCompletedExceptionally() && read.join().equals("old"));
        world.network().healAll();
        await("an outcome", read::isDone);
        if (!read.isCompletedExceptionally()) {
            assertEquals("new", read.join());
        }
    }

    @Test
    @DisplayName("F4 a leader that was paused for longer than its lease serves no lease read")
    void leaseExpiresWhileTheLeaderIsPaused() {
        assertNoStaleReadAfterAPause(Consistency.lease());
    }

    @Test
    @DisplayName("F4 a paused leader confirms its leadership before it serves a read")
    void resumedLeaderConfirmsLeadershipBeforeARead() {
        assertNoStaleReadAfterAPause(Consistency.linearizable());
    }
}
