package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Pending;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.internal.testing.OneNode;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException;
import org.uitto.tools.server.LoopbackPorts;

/** Runs the command, the query and the procedure of README.md. */
@Tag("thorough")
class ReadmeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    static final class Wallet extends ReplicatedBehavior<Wallet.Deposit, Wallet.Deposited, Wallet.Balance> {
        static final EntityTypeKey<Deposit> KEY = EntityTypeKey.create(Deposit.class, "Wallet");

        record Deposit(long cents, ActorRef<Balance> replyTo) implements KryoSerializable {}

        record Deposited(long cents) implements KryoSerializable {}

        record Balance(long cents) implements KryoSerializable {}

        @Override
        protected Balance emptyState() {
            return new Balance(0);
        }

        @Override
        protected CommandHandler<Deposit, Deposited, Balance> commandHandler() {
            return (balance, deposit) -> balance.cents() + deposit.cents() < 0
                    ? Effect().reply(deposit.replyTo(), balance)
                    : Effect().persist(new Deposited(deposit.cents())).thenReply(deposit.replyTo(), after -> after);
        }

        @Override
        protected EventHandler<Balance, Deposited> eventHandler() {
            return (balance, deposited) -> new Balance(balance.cents() + deposited.cents());
        }
    }

    record Order(String customer, long cents) implements KryoSerializable {
        static final EntityTypeKey<RecordCommand<Order>> KEY = RecordBehavior.typeKey("Order");
    }

    record Buy(String orderId, Order order) implements Procedure<Pending<Wallet.Balance>> {
        @Override
        public Pending<Wallet.Balance> run(Transaction tx) {
            tx.create(Order.KEY, orderId, order);
            var wallet = tx.entityRefFor(Wallet.KEY, order.customer());
            return tx.write(wallet, replyTo -> new Wallet.Deposit(-order.cents(), replyTo));
        }
    }

    @Test
    void theExamplesGiveTheirResults(@TempDir Path folder) throws IOException {
        Config settings = OneNode.patientSettings(folder, LoopbackPorts.one());
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "readme", settings);
        try {
            View<Wallet.Balance, Long> byBalance = View.of(
                    Wallet.KEY,
                    "by-balance",
                    1,
                    (_, balance) -> List.of(View.row(Key.of(balance.cents()), balance.cents())));
            ClusterSharding sharding = ClusterSharding.get(system);
            sharding.init(Entity.of(Wallet.KEY, _ -> new Wallet()).withViews(byBalance));
            sharding.init(Entity.of(Order.KEY, context -> new RecordBehavior<Order>(context) {}));
            // This deposit also waits for the node to start, which can take long on a busy machine.
            join(sharding.entityRefFor(Wallet.KEY, "bert")
                    .<Wallet.Balance>ask(replyTo -> new Wallet.Deposit(250, replyTo), TIMEOUT));

            var reply = sharding.entityRefFor(Wallet.KEY, "anna")
                    .<Wallet.Balance>ask(replyTo -> new Wallet.Deposit(100, replyTo), Duration.ofSeconds(15));
            assertEquals(new Wallet.Balance(100), join(reply));
            var tenRichest = sharding.query(byBalance).descending().page(10, Duration.ofSeconds(15));

            assertEquals(
                    List.of("bert 250", "anna 100"),
                    join(tenRichest).rows().stream()
                            .map(row -> row.entityId() + " " + row.value())
                            .toList());

            var orders = Records.of(system, Order.KEY).withTimeout(TIMEOUT).blocking();
            assertEquals(Set.of(), orders.all().keySet()); // It also waits for the type to start.
            var left = Transactions.of(system).call(new Buy("order-1", new Order("anna", 30)));
            assertEquals(new Wallet.Balance(70), join(left).get());
            assertThrows(
                    ReplicationException.Refused.class,
                    () -> Transactions.of(system).blocking().call(new Buy("order-2", new Order("anna", 71))));
            assertEquals(Set.of("order-1"), orders.all().keySet());
        } finally {
            system.terminate();
            join(system.getWhenTerminated());
        }
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
