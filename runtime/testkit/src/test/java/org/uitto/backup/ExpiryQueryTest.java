package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.backup.internal.BackupStatusMessage.Report;
import org.uitto.log.NodeId;
import org.uitto.testkit.internal.world.World;

/** Tests how a client finds the node that makes the backups. The agents are scripted. */
@Tag("thorough")
class ExpiryQueryTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final Instant EXPIRY = Instant.ofEpochMilli(1_000);

    private final World world = World.ofSeed(1);
    private final DiaryCluster cluster = new DiaryCluster(world, 3, "");
    private NodeId holder = N2;
    private List<NodeId> agents = List.of();
    private Duration pointDuration = Duration.ZERO;

    ExpiryQueryTest() {
        cluster.release("Order");
    }

    private void startAgents(List<NodeId> nodes, Duration duration) {
        agents = nodes;
        pointDuration = duration;
    }

    private CompletableFuture<Optional<Report>> reply(String contact, Duration timeout, boolean makesPoint) {
        NodeId node = new NodeId(contact.substring(0, contact.indexOf(':')));
        Report report =
                new Report(node.value(), node.equals(holder), "", 1, 1, 1, 1, EXPIRY.toEpochMilli(), "", List.of());
        CompletableFuture<Optional<Report>> reply = new CompletableFuture<>();
        world.after(timeout, () -> reply.completeExceptionally(new TimeoutException()));
        world.after(makesPoint ? pointDuration : Duration.ZERO, () -> {
            if (world.node(node).isUp()) {
                reply.complete(Optional.of(report).filter(_ -> agents.contains(node)));
            }
        });
        return reply;
    }

    private CompletableFuture<Optional<Instant>> query(List<NodeId> contactPoints, Duration timeout) {
        var client = cluster.startOperator(contactPoints);
        world.runFor(Duration.ZERO);
        BackupCluster real = client.raft().operations().backups().cluster();
        BackupCluster scripted = (BackupCluster) Proxy.newProxyInstance(
                BackupCluster.class.getClassLoader(),
                new Class<?>[] {BackupCluster.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "report" -> reply((String) arguments[0], (Duration) arguments[1], false);
                    case "requestPoint" -> reply((String) arguments[0], (Duration) arguments[1], true);
                    default -> method.invoke(real, arguments);
                });
        return new ExpiryQuery(cluster.actors, scripted, Set.of("entities-Order"), timeout)
                .run()
                .toCompletableFuture();
    }

    @Test
    void findsAHolderThatIsNoContactPoint() {
        startAgents(cluster.nodes(), Duration.ofSeconds(1));

        assertEquals(Optional.of(EXPIRY), cluster.platform.join(query(List.of(N1), Duration.ofSeconds(5))));
    }

    @Test
    void findsBackupsThatItsContactPointDoesNotMake() {
        startAgents(List.of(N2), Duration.ofSeconds(1));

        assertEquals(Optional.of(EXPIRY), cluster.platform.join(query(List.of(N1), Duration.ofSeconds(5))));
    }

    @Test
    void isEmptyWithoutBackups() {
        assertEquals(Optional.empty(), cluster.platform.join(query(List.of(N1), Duration.ofSeconds(5))));
    }

    @Test
    void waitsForASlowPoint() {
        startAgents(cluster.nodes(), Duration.ofSeconds(20));

        assertEquals(Optional.of(EXPIRY), cluster.platform.join(query(cluster.nodes(), Duration.ofSeconds(22))));
    }

    @Test
    void asksTheNextHolderAfterACrash() {
        startAgents(cluster.nodes(), Duration.ofSeconds(5));
        CompletableFuture<Optional<Instant>> expiry = query(cluster.nodes(), Duration.ofHours(1));
        world.runFor(Duration.ofSeconds(2));
        assertFalse(expiry.isDone());

        world.node(N2).kill();
        holder = N1;
        world.runFor(Duration.ofSeconds(20));

        assertEquals(Optional.of(EXPIRY), expiry.getNow(Optional.empty()));
    }

    @Test
    void endsInTimeAlthoughANodeDoesNotRespond() {
        startAgents(cluster.nodes(), Duration.ofSeconds(5));
        world.node(N2).kill();

        CompletableFuture<Optional<Instant>> expiry = query(cluster.nodes(), Duration.ofSeconds(1));
        world.runFor(Duration.ofMillis(1_600));

        String failure = assertThrows(CompletionException.class, () -> expiry.getNow(Optional.empty()))
                .toString();
        assertTrue(failure.contains("No node makes backups"), failure);
    }
}
