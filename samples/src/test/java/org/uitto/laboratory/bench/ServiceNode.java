package org.uitto.laboratory.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;

/** A process of a {@link ServiceCluster}. It hosts the wallets, and sends the load that each input line names. */
final class ServiceNode {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    record Deposit(long cents, ActorRef<Balance> replyTo) implements KryoSerializable {}

    record Deposited(long cents) implements KryoSerializable {}

    record Balance(long cents) implements KryoSerializable {}

    /** The wallet of the tutorial. */
    @KeepEvents
    static final class Wallet extends ReplicatedBehavior<Deposit, Deposited, Balance> {
        @Override
        protected Balance emptyState() {
            return new Balance(0);
        }

        @Override
        protected CommandHandler<Deposit, Deposited, Balance> commandHandler() {
            return (balance, deposit) ->
                    Effect().persist(new Deposited(deposit.cents())).thenReply(deposit.replyTo(), after -> after);
        }

        @Override
        protected EventHandler<Balance, Deposited> eventHandler() {
            return (balance, deposited) -> new Balance(balance.cents() + deposited.cents());
        }
    }

    private final ActorSystem<Void> system;
    private final ClusterSharding sharding;
    private final List<EntityTypeKey<Deposit>> types;

    private ServiceNode(String settings, int typeCount) {
        system =
                ActorSystem.create(Behaviors.empty(), "uitto", ConfigFactory.load(ConfigFactory.parseString(settings)));
        sharding = ClusterSharding.get(system);
        types = IntStream.range(0, typeCount)
                .mapToObj(type -> EntityTypeKey.create(Deposit.class, "Wallet" + type))
                .toList();
        types.forEach(type -> sharding.init(Entity.of(type, context -> new Wallet())));
    }

    /** Arguments: the settings and the number of types. Replies once all types have acknowledged a write, and then to each line. */
    public static void main(String[] arguments) {
        try {
            ServiceNode node = new ServiceNode(arguments[0], Integer.parseInt(arguments[1]));
            node.types.stream()
                    .map(type -> node.firstDeposit(type, System.nanoTime()).toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);
            System.out.println(PerformanceProcess.REPLY);
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ", -1);
                Latencies.Phase phase = node.run(ServiceLoad.parse(words[0]), Integer.parseInt(words[1]));
                System.out.println(PerformanceProcess.REPLY + phase.perSecond() + " " + encode(phase.latencyNanos()));
            }
        } catch (Exception e) {
            System.err.println("A node of the service benchmark failed: " + e);
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    /** Retries, because the other nodes may not have started yet. */
    private CompletionStage<Balance> firstDeposit(EntityTypeKey<Deposit> type, long startNanos) {
        return deposit(type, 0)
                .exceptionallyComposeAsync(
                        failure -> System.nanoTime() - startNanos < START_TIMEOUT.toNanos()
                                ? firstDeposit(type, startNanos)
                                : CompletableFuture.failedFuture(failure),
                        system.executionContext());
    }

    private static String encode(Histogram histogram) {
        ByteBuffer bytes = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
        int length = histogram.encodeIntoByteBuffer(bytes);
        return Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), length));
    }

    private Latencies.Phase run(ServiceLoad load, int seconds) throws Exception {
        Latencies<Balance> replies = new Latencies<>();
        Latencies.Phase phase = load.isFixedRate() || load.amount() == 0
                ? replies.during(() -> sendAtFixedRate(load, seconds, replies))
                : replies.measure(
                        system, () -> deposit(load), load.amount(), Latencies.lasting(Duration.ofSeconds(seconds)));
        replies.requireNoFailure();
        return phase;
    }

    private void sendAtFixedRate(ServiceLoad load, int seconds, Latencies<Balance> replies)
            throws InterruptedException {
        int count = load.amount() * seconds;
        CountDownLatch pending = new CountDownLatch(count);
        long startNanos = System.nanoTime();
        for (int i = 0; i < count; i++) {
            long dueNanos = startNanos + i * 1_000_000_000L / load.amount();
            while (System.nanoTime() - dueNanos < 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            deposit(load)
                    .whenCompleteAsync(
                            (balance, failure) -> {
                                if (failure == null) {
                                    replies.onReply(dueNanos, balance);
                                } else {
                                    replies.onFailure(dueNanos, failure);
                                }
                                pending.countDown();
                            },
                            system.executionContext());
        }
        pending.await();
    }

    private CompletionStage<Balance> deposit(ServiceLoad load) {
        int wallet = ThreadLocalRandom.current().nextInt(ServiceLoad.WALLETS);
        return deposit(types.get(wallet % load.typeCount()), wallet / load.typeCount());
    }

    private CompletionStage<Balance> deposit(EntityTypeKey<Deposit> type, int wallet) {
        return sharding.entityRefFor(type, "w" + wallet).ask(replyTo -> new Deposit(1, replyTo), TIMEOUT);
    }
}
