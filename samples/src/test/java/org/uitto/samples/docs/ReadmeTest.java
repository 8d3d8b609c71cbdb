package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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
import org.uitto.internal.testing.OneNode;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.tools.server.LoopbackPorts;

/** Runs the entity of README.md. Its table is that of the tutorial, which {@link GettingStartedTest} runs. */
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

    @Test
    void theExamplesGiveTheirResults(@TempDir Path folder) throws IOException {
        Config settings = OneNode.patientSettings(folder, LoopbackPorts.one());
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "readme", settings);
        try {
            ClusterSharding sharding = ClusterSharding.get(system);
            sharding.init(Entity.of(Wallet.KEY, _ -> new Wallet()));
            // This deposit also waits for the node to start, which can take long on a busy machine.
            join(sharding.entityRefFor(Wallet.KEY, "bert")
                    .<Wallet.Balance>ask(replyTo -> new Wallet.Deposit(250, replyTo), TIMEOUT));

            var reply = sharding.entityRefFor(Wallet.KEY, "anna")
                    .<Wallet.Balance>ask(replyTo -> new Wallet.Deposit(100, replyTo), Duration.ofSeconds(15));
            assertEquals(new Wallet.Balance(100), join(reply));
        } finally {
            system.terminate();
            join(system.getWhenTerminated());
        }
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
