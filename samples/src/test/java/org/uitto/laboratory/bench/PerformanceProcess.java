package org.uitto.laboratory.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.samples.shop.Cart;

/** A node or the client of a {@link PerformanceCluster}. The client replies to each input line with one line of numbers. */
final class PerformanceProcess {
    /** Marks a reply among the log lines. */
    static final String REPLY = "reply ";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final int CARTS = 100_000;
    private static final int FAILOVER_CARTS = 30;
    private static final List<String> GROUPS = List.of("first", "second", "third");

    /** What the client sends. Cluster Sharding runs only {@link #CART}. */
    enum Workload {
        WRITE,
        READ,
        THREE_GROUPS,
        CART,
        QUERY
    }

    /** The orders for {@link Workload#QUERY}. A class of its own, because release 0.4 has no views. */
    private static final class Orders {
        private static final int COUNT = 100_000;
        private static final BenchOrder.Population TYPE = BenchOrder.Population.SMALL;

        static void host(ActorSystem<?> system) {
            ClusterSharding.get(system)
                    .init(Entity.of(TYPE.key(), _ -> new BenchOrder()).withViews(TYPE.view()));
        }

        static void create(ActorSystem<?> client) {
            for (int first = 0; first < COUNT; first += BenchOrder.PER_CUSTOMER) {
                IntStream.range(first, first + BenchOrder.PER_CUSTOMER)
                        .mapToObj(order -> ClusterSharding.get(client)
                                .entityRefFor(TYPE.key(), "order-" + order)
                                .<Long>ask(replyTo -> new TextEntity.Write(new byte[100], replyTo), TIMEOUT)
                                .toCompletableFuture())
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        }

        static Supplier<CompletionStage<Object>> pages(ActorSystem<?> client) {
            var query = ClusterSharding.get(client).query(TYPE.view());
            return () -> query.prefix(
                            BenchOrder.customerOf(ThreadLocalRandom.current().nextInt(COUNT)))
                    .page(ViewsBenchmark.PAGE_ROWS, TIMEOUT)
                    .thenApply(page -> ViewsBenchmark.requireFull(page.rows()));
        }
    }

    private final ActorSystem<Void> system;
    private final boolean isSharding;
    private final byte[] payload = new byte[100];

    private PerformanceProcess(Config config) {
        this.system = ActorSystem.create(Behaviors.empty(), "uitto", config);
        this.isSharding = config.getString("pekko.actor.provider").equals("cluster");
        ThreadLocalRandom.current().nextBytes(payload);
        if (isSharding) {
            org.uitto.samples.shop.pekko.Cart.init(system);
        } else if (!config.getString("uitto.node").isEmpty()) {
            Cart.init(system);
            GROUPS.forEach(group -> Raft.get(system).start(ReplicatedActor.of(group, AppendLog::new)));
        }
    }

    /** Runs with the settings in a file, until the standard input ends. */
    public static void main(String[] arguments) {
        try {
            PerformanceProcess process = new PerformanceProcess(ConfigFactory.load(
                    ConfigFactory.parseFile(new File(arguments[0])).withFallback(ConfigFactory.defaultApplication())));
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                System.out.println(REPLY + process.run(line.split(" ", -1)));
            }
        } catch (Exception e) {
            System.err.println("The benchmark process of " + arguments[0] + " failed: " + e);
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    private String run(String[] words) throws Exception {
        if (words[0].equals("leader")) {
            return Raft.get(system)
                    .operations()
                    .status(Cart.KEY.group(), words[1], TIMEOUT)
                    .toCompletableFuture()
                    .get()
                    .group()
                    .leader()
                    .orElseThrow()
                    .value()
                    .substring(1);
        } else if (words[0].equals("host-orders")) {
            Orders.host(system);
            return "0";
        } else if (words[0].equals("create-orders")) {
            Orders.create(system);
            return "0";
        } else if (words[0].equals("reach")) {
            long startNanos = System.nanoTime();
            IntStream.range(0, FAILOVER_CARTS)
                    .mapToObj(cart -> addUntilAcknowledged(cart, startNanos))
                    .toList()
                    .forEach(CompletableFuture::join);
            return Long.toString((System.nanoTime() - startNanos) / 1_000_000);
        }
        Latencies<Object> replies = new Latencies<>();
        Latencies.Phase phase = replies.measure(
                system,
                requestOf(Workload.valueOf(words[0])),
                Integer.parseInt(words[1]),
                Latencies.lasting(Duration.ofMillis(Long.parseLong(words[2]))));
        replies.requireNoFailure();
        return phase.perSecond() + " " + phase.micros(50) + " " + phase.micros(99);
    }

    private Supplier<CompletionStage<Object>> requestOf(Workload workload) {
        if (workload == Workload.CART) {
            return () -> addItem(ThreadLocalRandom.current().nextInt(CARTS), TIMEOUT);
        } else if (workload == Workload.QUERY) {
            return Orders.pages(system);
        }
        List<ActorRef<AppendLog.Command>> actors = GROUPS.stream()
                .limit(workload == Workload.THREE_GROUPS ? GROUPS.size() : 1)
                .map(group -> Raft.get(system).ref(AppendLog.Command.class, group))
                .toList();
        return () -> AskPattern.ask(
                actors.get(ThreadLocalRandom.current().nextInt(actors.size())),
                replyTo -> workload == Workload.READ
                        ? new AppendLog.Count(replyTo.narrow())
                        : new AppendLog.Append(payload, replyTo.narrow()),
                TIMEOUT,
                system.scheduler());
    }

    private CompletionStage<Object> addItem(int cart, Duration timeout) {
        String id = "cart-" + cart;
        return isSharding
                ? org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding.get(system)
                        .entityRefFor(org.uitto.samples.shop.pekko.Cart.KEY, id)
                        .ask(
                                replyTo -> new org.uitto.samples.shop.pekko.Cart.AddItem("socks", 1, replyTo.narrow()),
                                timeout)
                : ClusterSharding.get(system)
                        .entityRefFor(Cart.KEY, id)
                        .ask(replyTo -> new Cart.AddItem("socks", 1, replyTo.narrow()), timeout);
    }

    /** Cluster Sharding loses the commands to a failed node, so they are retried. */
    private CompletableFuture<Object> addUntilAcknowledged(int cart, long startNanos) {
        return addItem(cart, RETRY_AFTER)
                .toCompletableFuture()
                .exceptionallyComposeAsync(
                        failure -> System.nanoTime() - startNanos < TIMEOUT.toNanos()
                                ? addUntilAcknowledged(cart, startNanos)
                                : CompletableFuture.failedFuture(failure),
                        system.executionContext());
    }
}
