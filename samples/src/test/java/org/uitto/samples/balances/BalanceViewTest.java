package org.uitto.samples.balances;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityEvent;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.NodeStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.samples.LongTimeoutClient;
import org.uitto.samples.accounts.Account;
import org.uitto.samples.accounts.Account.Deposit;
import org.uitto.samples.accounts.Account.State;
import org.uitto.samples.accounts.Teller;
import org.uitto.samples.journals.PostgresqlServer;
import org.uitto.tools.commandline.ActorSystems;

/** The view in a real PostgreSQL has every event exactly once, while leaders and the projection process are killed. */
@Tag("long")
@Timeout(600)
class BalanceViewTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int ACCOUNTS = 50;
    private static final int KILLS = 2;
    private static final int TRANSFERS_BETWEEN = 100;

    @TempDir
    private Path folder = Path.of("");

    /** An account as stored in the view, or as computed from all events. */
    private record Row(long balance, long events) {}

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void appliesEachEventOnceDespiteCrashes() throws Exception {
        Optional<Path> programs = PostgresqlServer.programs();
        assumeTrue(programs.isPresent(), "PostgreSQL is not installed. On Debian: apt-get install postgresql");
        LocalCluster.Options options = new LocalCluster.Options(
                "uitto.events.keep = all\nuitto.snapshot { after-log-bytes = 32 KiB, retained-log-bytes = 1 KiB }",
                List.of());
        try (PostgresqlServer server = PostgresqlServer.start(programs.get());
                LocalCluster cluster = LocalCluster.create(SampleActor.ACCOUNTS, options)) {
            server.createDatabase("balances");
            String url = "jdbc:postgresql://" + server.address() + "/balances?user=uitto&password=of-this-test";
            cluster.startAll();
            ActorSystem<Void> client = LongTimeoutClient.of(cluster);
            Process projecting = ProjectingProcess.start(cluster.clientConfig(), url, folder.resolve("projecting"));
            try {
                awaitAll(client, cluster);
                List<CompletionStage<Long>> deposits = new ArrayList<>();
                for (int i = 0; i < ACCOUNTS; i++) {
                    deposits.add(ClusterSharding.get(client)
                            .entityRefFor(Account.KEY, "account-" + i)
                            .askWithStatus(replyTo -> new Deposit(1_000, replyTo), TIMEOUT));
                }
                for (CompletionStage<Long> deposit : deposits) {
                    assertEquals(1_000, joined(deposit));
                }
                Teller teller = new Teller(client);
                LongAdder completed = new LongAdder();
                ClosedLoopLoadGenerator<Object, Done> load = new ClosedLoopLoadGenerator<>(
                        client,
                        () -> teller.send(randomAccount(), randomAccount(), 1),
                        new ClosedLoopLoadGenerator.Listener<>() {
                            @Override
                            public void onReply(long sentNanos, Done reply) {
                                completed.increment();
                            }

                            @Override
                            public void onFailure(long sentNanos, Throwable failure) {}
                        });
                load.start(16);
                for (int i = 0; i < KILLS; i++) {
                    long before = completed.sum();
                    waitAtMost(TIMEOUT)
                            .pollInterval(Duration.ofMillis(50))
                            .timeoutMessage(cluster::lastOutput)
                            .until(() -> completed.sum() > before + TRANSFERS_BETWEEN);
                    String leader = leader(client, cluster);
                    cluster.kill(leader);
                    projecting.destroyForcibly().waitFor();
                    projecting = ProjectingProcess.start(cluster.clientConfig(), url, folder.resolve("projecting"));
                    long since = completed.sum();
                    waitAtMost(TIMEOUT)
                            .pollInterval(Duration.ofMillis(50))
                            .timeoutMessage(cluster::lastOutput)
                            .until(() -> completed.sum() > since + TRANSFERS_BETWEEN);
                    cluster.start(leader);
                }
                load.stop().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                awaitAll(client, cluster);
                joined(teller.finishAll());

                Map<String, Row> expected = ofAllEvents(client);
                assertEquals(ACCOUNTS, expected.size());
                for (Map.Entry<String, Row> account : expected.entrySet()) {
                    State state = joined(ClusterSharding.get(client)
                            .entityRefFor(Account.KEY, account.getKey())
                            .<State>ask(Account.Look::new, TIMEOUT));
                    assertEquals(state.balance(), account.getValue().balance());
                }
                long count = expected.values().stream().mapToLong(Row::events).sum();
                waitAtMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(50))
                        .timeoutMessage(cluster::lastOutput)
                        .until(() -> sum(view(server)) >= count);
                assertEquals(expected, view(server), this::projectionOutput);
                System.out.println("Events in the view: " + count);
            } finally {
                projecting.destroyForcibly().waitFor();
                ActorSystems.stop(client);
            }
        }
    }

    private static void awaitAll(ActorSystem<Void> client, LocalCluster cluster) throws Exception {
        for (String node : cluster.nodes()) {
            new NodeStatuses(client, cluster)
                    .await(
                            node,
                            Account.KEY.group(),
                            Duration.ofMillis(200),
                            TIMEOUT,
                            replica -> replica.group().leader().isPresent());
        }
    }

    private String projectionOutput() {
        try {
            return Files.readString(folder.resolve("projecting"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static String randomAccount() {
        return "account-" + ThreadLocalRandom.current().nextInt(ACCOUNTS);
    }

    private static long sum(Map<String, Row> rows) {
        return rows.values().stream().mapToLong(Row::events).sum();
    }

    private static Map<String, Row> ofAllEvents(ActorSystem<?> system) throws Exception {
        Map<String, Row> rows = new TreeMap<>();
        Source<EventEnvelope<EntityEvent>, NotUsed> events =
                Events.of(system).currentEventsBySlices(Account.KEY, 0, 1023, EventOffset.NONE);
        for (EventEnvelope<EntityEvent> envelope : joined(events.runWith(Sink.seq(), system))) {
            EntityEvent.Happened happened = (EntityEvent.Happened) envelope.event();
            long change = Balances.change((Account.Event) happened.event());
            rows.merge(
                    happened.entityId(),
                    new Row(change, 1),
                    (before, added) -> new Row(before.balance() + added.balance(), before.events() + 1));
        }
        return rows;
    }

    private static Map<String, Row> view(PostgresqlServer server) {
        Map<String, Row> rows = new TreeMap<>();
        try (Connection connection = server.connect("balances");
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SELECT account, balance, events FROM balances")) {
            while (result.next()) {
                rows.put(result.getString(1), new Row(result.getLong(2), result.getLong(3)));
            }
            return rows;
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    private static String leader(ActorSystem<Void> client, LocalCluster cluster) throws InterruptedException {
        NodeStatuses statuses = new NodeStatuses(client, cluster);
        while (true) {
            for (String node : cluster.nodes()) {
                if (statuses.of(node).stream()
                        .flatMap(status -> status.groups().stream())
                        .map(ReplicaStatus::group)
                        .anyMatch(group -> group.role() == Role.LEADER)) {
                    return node;
                }
            }
        }
    }
}
