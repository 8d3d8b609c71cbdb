package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.Rehearsal;

/**
 * Tests an entity whose handlers mutate their state, as many Pekko behaviors do. Each deposit must still count only
 * once.
 */
class MutableEntityStateTest {
    record Deposit(long amount, ActorRef<Long> replyTo) implements KryoSerializable {}

    record Deposited(long amount) implements KryoSerializable {}

    static final class Account implements KryoSerializable {
        long balance;
    }

    static final class Accounts extends ReplicatedBehavior<Deposit, Deposited, Account> {
        static final EntityTypeKey<Deposit> KEY = EntityTypeKey.create(Deposit.class, "Account");

        @Override
        protected Account emptyState() {
            return new Account();
        }

        @Override
        protected CommandHandler<Deposit, Deposited, Account> commandHandler() {
            return (_, deposit) -> Effect()
                    .persist(new Deposited(deposit.amount()))
                    .thenReply(deposit.replyTo(), after -> after.balance);
        }

        @Override
        protected EventHandler<Account, Deposited> eventHandler() {
            return (account, deposited) -> {
                account.balance += deposited.amount();
                return account;
            };
        }
    }

    @Test
    void appliesEachEventOnce() {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString("""
                        uitto.kryo.registrations {
                          "org.uitto.entity.MutableEntityStateTest$Deposit" = 1300
                          "org.uitto.entity.MutableEntityStateTest$Deposited" = 1301
                          "org.uitto.entity.MutableEntityStateTest$Account" = 1302
                        }
                        """).withFallback(ConfigFactory.load()));
        try {
            var host = Rehearsal.of(Entity.of(Accounts.KEY, _ -> new Accounts()).hostBehavior(kit.system()));
            Entities entities = host.emptyState();
            for (long balance = 100; balance <= 500; balance += 100) {
                var outcome =
                        host.handle(entities, new ShardingEnvelope<>("anna", new Deposit(100, Rehearsal.asker())));
                assertEquals(balance, outcome.reply());
                entities = outcome.state();
            }
        } finally {
            kit.shutdownTestKit();
        }
    }
}
