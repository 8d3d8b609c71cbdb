package org.uitto.samples.balances;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import javax.sql.DataSource;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityEvent;
import org.uitto.events.EventEnvelope;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.NodeStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.projection.EventProvider;
import org.uitto.samples.LongTimeoutClient;
import org.uitto.samples.accounts.Account;
import org.uitto.samples.accounts.Account.Deposit;
import org.uitto.tools.commandline.ActorSystems;

/**
 * Measures the time from sending a command until its event reaches a projection in the same process. This is an upper
 * bound on the delay after the commit.
 */
@Tag("long")
@Timeout(300)
class ProjectionDelayTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int WARM_UP = Integer.getInteger("uitto.delay.warm-up", 2_000);
    private static final int EVENTS = Integer.getInteger("uitto.delay.events", 4_000);
    private static final int IN_FLIGHT = Integer.getInteger("uitto.delay.in-flight", 16);

    private final AtomicLongArray sentNanos = new AtomicLongArray(WARM_UP + EVENTS);
    private final Histogram replies = new ConcurrentHistogram(3);
    private final Histogram handled = new ConcurrentHistogram(3);
    private final AtomicInteger next = new AtomicInteger();
    private final Set<Integer> seen = ConcurrentHashMap.newKeySet(); // Delivery is at least once.
    private final CompletableFuture<Done> all = new CompletableFuture<>();

    /** Records the arrival time of each event. A unique amount identifies each event. */
    private final class DelayRecorder extends Handler<EventEnvelope<EntityEvent>> {
        @Override
        public CompletionStage<Done> process(EventEnvelope<EntityEvent> envelope) {
            Account.Paid paid = (Account.Paid) ((EntityEvent.Happened) envelope.event()).event();
            int number = Math.toIntExact(paid.amount()) - 1;
            if (seen.add(number) && number >= WARM_UP) {
                handled.recordValue(System.nanoTime() - sentNanos.get(number));
            }
            if (seen.size() == WARM_UP + EVENTS) {
                all.complete(Done.getInstance());
            }
            return CompletableFuture.completedFuture(Done.getInstance());
        }
    }

    private CompletionStage<Long> deposit(ClusterSharding sharding) {
        int number = next.getAndIncrement();
        sentNanos.set(number, System.nanoTime());
        return sharding.entityRefFor(Account.KEY, "account-" + number % 100)
                .<Long>askWithStatus(replyTo -> new Deposit(number + 1, replyTo), TIMEOUT)
                .thenApply(balance -> {
                    if (number >= WARM_UP) {
                        replies.recordValue(System.nanoTime() - sentNanos.get(number));
                    }
                    return balance;
                });
    }

    @Test
    void eventsReachAProjectionSoonAfterTheirCommit() throws Exception {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.ACCOUNTS)) {
            cluster.startAll();
            ActorSystem<Void> client = LongTimeoutClient.of(
                    cluster, ConfigFactory.parseString("pekko.projection.jdbc.dialect = h2-dialect"));
            try {
                for (String node : cluster.nodes()) {
                    new NodeStatuses(client, cluster)
                            .await(
                                    node,
                                    Account.KEY.group(),
                                    Duration.ofMillis(100),
                                    TIMEOUT,
                                    replica -> replica.group().leader().isPresent());
                }
                DataSource offsets = ProjectingProcess.connect("jdbc:h2:mem:delay");
                JdbcProjection.createTablesIfNotExists(() -> new Transaction(offsets), client)
                        .toCompletableFuture()
                        .get(1, TimeUnit.MINUTES);
                client.systemActorOf(
                        ProjectionBehavior.create(JdbcProjection.atLeastOnceAsync(
                                ProjectionId.of("delay", "all"),
                                EventProvider.eventsBySlices(client, Account.KEY, 0, 1023),
                                () -> new Transaction(offsets),
                                DelayRecorder::new,
                                client)),
                        "delay",
                        Props.empty());

                ClosedLoopLoadGenerator<Object, Long> load = new ClosedLoopLoadGenerator<>(
                        client, () -> deposit(ClusterSharding.get(client)), new ClosedLoopLoadGenerator.Listener<>() {
                            @Override
                            public void onReply(long sentNanos, Long reply) {}

                            @Override
                            public void onFailure(long sentNanos, Throwable failure) {
                                all.completeExceptionally(failure);
                            }
                        });
                load.start(IN_FLIGHT, WARM_UP + EVENTS);

                all.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertEquals(WARM_UP + EVENTS, seen.size());
                assertTrue(handled.getValueAtPercentile(50) < TimeUnit.SECONDS.toNanos(1));
                System.out.println("From sending a command, ms: its reply " + percentiles(replies)
                        + "; its event in the projection " + percentiles(handled));
            } finally {
                ActorSystems.stop(client);
            }
        }
    }

    private static String percentiles(Histogram nanos) {
        return String.format(
                Locale.ROOT,
                "p50 %.1f, p99 %.1f, p99.9 %.1f",
                nanos.getValueAtPercentile(50) / 1e6,
                nanos.getValueAtPercentile(99) / 1e6,
                nanos.getValueAtPercentile(99.9) / 1e6);
    }
}
