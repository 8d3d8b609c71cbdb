package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;

/** A node of the {@link ServiceBenchmark}. It hosts the wallets, and sends the load that each input line names. */
final class ServiceNode implements ServiceProcess.Application {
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
            return (_, deposit) ->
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

    private ServiceNode(ActorSystem<Void> system, int typeCount) {
        this.system = system;
        sharding = ClusterSharding.get(system);
        types = IntStream.range(0, typeCount)
                .mapToObj(type -> EntityTypeKey.create(Deposit.class, "Wallet" + type))
                .toList();
        types.forEach(type -> sharding.init(Entity.of(type, _ -> new Wallet())));
    }

    /** Arguments: the settings and the number of types. */
    public static void main(String[] arguments) {
        ServiceProcess.serve(arguments[0], system -> new ServiceNode(system, Integer.parseInt(arguments[1])));
    }

    @Override
    public List<Supplier<CompletionStage<?>>> firstRequests() {
        return types.stream()
                .<Supplier<CompletionStage<?>>>map(type -> () -> deposit(type, 0))
                .toList();
    }

    /** Handles a load and its seconds, and fails if one of its commands does. */
    @Override
    public String handle(String[] request) throws Exception {
        return ServiceProcess.describe(run(ServiceLoad.parse(request[0]), Integer.parseInt(request[1])), 0);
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
        return sharding.entityRefFor(type, "w" + wallet)
                .ask(replyTo -> new Deposit(1, replyTo), ServiceProcess.TIMEOUT);
    }
}
