package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
import org.uitto.entity.transactions.Transactions;
import org.uitto.internal.testing.OneNode;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.tools.server.LoopbackPorts;

/** Runs the command, the query and the transaction of README.md. */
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
            return (balance, deposit) ->
                    Effect().persist(new Deposited(deposit.cents())).thenReply(deposit.replyTo(), after -> after);
        }

        @Override
        protected EventHandler<Balance, Deposited> eventHandler() {
            return (balance, deposited) -> new Balance(balance.cents() + deposited.cents());
        }
    }

    @Test
    void theExamplesGiveTheirResults(@TempDir Path folder) throws IOException {
        Config settings = ConfigFactory.parseString("uitto.entities.shared-log = main")
                .withFallback(OneNode.patientSettings(folder, LoopbackPorts.one()));
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "readme", settings);
        try {
            View<Wallet.Balance, Long> byBalance = View.of(
                    Wallet.KEY,
                    "by-balance",
                    1,
                    (id, balance) -> List.of(View.row(Key.of(balance.cents()), balance.cents())));
            ClusterSharding sharding = ClusterSharding.get(system);
            sharding.init(Entity.of(Wallet.KEY, context -> new Wallet()).withViews(byBalance));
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

            var anna = sharding.entityRefFor(Wallet.KEY, "anna");
            var bert = sharding.entityRefFor(Wallet.KEY, "bert");
            CompletionStage<Wallet.Balance> left = Transactions.of(system).submit(tx -> {
                tx.write(bert, (ActorRef<Wallet.Balance> replyTo) -> new Wallet.Deposit(30, replyTo));
                return tx.write(anna, replyTo -> new Wallet.Deposit(-30, replyTo));
            });
            assertEquals(new Wallet.Balance(70), join(left));
            assertEquals(
                    new Wallet.Balance(280),
                    join(bert.<Wallet.Balance>ask(replyTo -> new Wallet.Deposit(0, replyTo), TIMEOUT)));
        } finally {
            system.terminate();
            join(system.getWhenTerminated());
        }
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
