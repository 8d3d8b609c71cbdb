package org.uitto.samples.accounts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.Entities;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.samples.accounts.Account.Command;
import org.uitto.samples.accounts.Account.Deposit;
import org.uitto.samples.accounts.Account.Event;
import org.uitto.samples.accounts.Account.Look;
import org.uitto.samples.accounts.Account.Receive;
import org.uitto.samples.accounts.Account.Send;
import org.uitto.samples.accounts.Account.State;
import org.uitto.samples.accounts.Account.Transfer;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.entity.EntityTestKit;

/**
 * The accounts, in the synchronous test kit and on simulated nodes. docs/guide/testing.md quotes parts of this class.
 */
class AccountsTest {
    private static ReplicatedTestKit<EntityCommand<Command>, EntityEvent, Entities> accounts() {
        return ReplicatedTestKit.in(
                "accounts",
                system -> Entity.of(Account.KEY, context -> new Account(context.getEntityId()))
                        .hostBehavior(system));
    }

    @Test
    void receivesEachTransferOnce() {
        ReplicatedBehaviorTestKit<Command, Event, State> bert = ReplicatedBehaviorTestKit.of(new Account("bert"));
        Transfer first = new Transfer("anna", "bert", 1, 30);
        Transfer second = new Transfer("anna", "bert", 2, 5);

        State once = bert.handle(bert.emptyState(), new Receive(first, ReplicatedBehaviorTestKit.replyTo()))
                .state();
        State twice = bert.handle(once, new Receive(first, ReplicatedBehaviorTestKit.replyTo()))
                .state();
        State both = bert.handle(twice, new Receive(second, ReplicatedBehaviorTestKit.replyTo()))
                .state();
        var tooEarly = bert.handle(bert.emptyState(), new Receive(second, ReplicatedBehaviorTestKit.replyTo()));

        assertEquals(30, once.balance());
        assertEquals(once, twice);
        assertEquals(35, both.balance());
        assertEquals(
                StatusReply.error("The transfer arrived out of order: number 1 must be received first")
                        .toString(),
                tooEarly.reply().toString());
    }

    @Tag("long")
    @Test
    void eachAccountIsLinearizable() {
        accounts()
                .clients(4)
                .commands((random, replyTo) -> new ShardingEnvelope<>(
                        "account-" + random.between(1, 3),
                        random.chance(0.7)
                                ? new Deposit(random.between(1, 100), replyTo.narrow())
                                : new Look(replyTo.narrow())))
                .faults(Faults.random())
                .withoutExamination()
                .seeds(1, 60)
                .check(Models.sequential(command -> ((ShardingEnvelope<Command>) command).entityId()));
    }

    @Test
    void conservesTheTotalBalance() {
        List<String> owners = List.of("anna", "bert", "cleo");
        EntityTestKit.of(Entity.of(Account.KEY, context -> new Account(context.getEntityId()))
                        .withGroups(2))
                .faults(Faults.random())
                .seeds(1, 3)
                .check(run -> {
                    for (int i = 0; i < 12; i++) {
                        String from = owners.get(i % 3);
                        String to = owners.get(run.random().below(3));
                        run.ask(Account.KEY, from, replyTo -> new Deposit(10, replyTo.narrow()));
                        run.submit(Account.KEY, from, replyTo -> new Send(to, 7, replyTo.narrow()));
                        run.runFor(Duration.ofMillis(500));
                    }
                    run.settle();
                    assertEquals(
                            120,
                            owners.stream()
                                    .mapToLong(id ->
                                            run.ask(Account.KEY, id, Look::new).balance())
                                    .sum());
                });
    }
}
