package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.log.MembershipChange;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.MembershipOutcome;

/** Nodes on loopback that host {@link Purse}s on real disks, and one client. */
final class PurseCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final List<String> OWNERS =
            IntStream.range(0, 60).mapToObj(number -> "owner-" + number * 37).toList();

    final LoopbackCluster nodes;
    private Path folder;

    PurseCluster(Path folder, String settings, List<String> members, String... joining) {
        this.folder = folder;
        this.nodes = new LoopbackCluster(
                        ConfigFactory.parseString(settings + "\nuitto.log.snapshot-store = \"uitto.snapshot-store\"")
                                .withFallback(Purse.REGISTRATIONS),
                        Stream.concat(members.stream(), Stream.of(joining)).toArray(String[]::new))
                .withJoining(joining);
        nodes.startClient("client");
    }

    static <T> T joined(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(90, TimeUnit.SECONDS).join();
    }

    /** Gives the nodes other disks from their next start on. */
    void useFolder(Path other) {
        folder = other;
    }

    Path snapshotsOf(String node) {
        return folder.resolve(node + "/snapshots");
    }

    private String dataOf(String node) {
        return """
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve(node + "/journal"), snapshotsOf(node));
    }

    Config settingsOf(String node) {
        return nodes.settingsOf(node, dataOf(node));
    }

    void start(String node) {
        ClusterSharding.get(nodes.startNode(node, dataOf(node))).init(Purse.entity());
    }

    ActorSystem<Void> client() {
        return nodes.system("client");
    }

    Operations operations() {
        return operations("client");
    }

    Operations operations(String node) {
        return Raft.get(nodes.system(node)).operations();
    }

    void change(String group, MembershipChange change) {
        waitAtMost(TIMEOUT)
                .alias(change + " of " + group)
                .until(() -> joined(operations().changeMembers(group, change, TIMEOUT))
                                .result()
                        == MembershipOutcome.Result.DONE);
    }

    CompletionStage<EntityGroup> split(int slice) {
        return EntitySplitting.of(client()).split(Purse.KEY, slice, TIMEOUT);
    }

    GroupLayout layout() {
        return joined(ClusterSharding.get(client()).groupsOf(Purse.KEY).refresh());
    }

    /** Puts 1 into every purse, and checks that each then has {@code expected}. */
    void putAll(long expected) {
        putAll(expected, "client");
    }

    void putAll(long expected, String system) {
        OWNERS.stream()
                .map(owner -> ClusterSharding.get(nodes.system(system))
                        .entityRefFor(Purse.KEY, owner)
                        .<Long>ask(replyTo -> new Purse.Put(1, replyTo), TIMEOUT))
                .toList()
                .forEach(amount -> assertEquals(expected, joined(amount)));
        Purse.SEEN.clear();
    }

    /** Checks that every purse exists once and has {@code expected}, as read through {@code system}. */
    void assertAll(long expected, String system) {
        ClusterSharding sharding = ClusterSharding.get(nodes.system(system));
        OWNERS.stream()
                .map(owner -> sharding.entityRefFor(Purse.KEY, owner)
                        .<Long>read(Consistency.linearizable(), Purse.Look::new, TIMEOUT))
                .toList()
                .forEach(amount -> assertEquals(expected, joined(amount)));
        assertEquals(OWNERS.size(), joined(sharding.count(Purse.KEY, TIMEOUT)));
    }

    @Override
    public void close() {
        nodes.close();
    }
}
