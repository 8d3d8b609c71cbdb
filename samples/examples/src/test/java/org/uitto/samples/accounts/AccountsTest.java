package org.uitto.samples.accounts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.Entities;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.log.NodeId;
import org.uitto.samples.accounts.Account.Command;
import org.uitto.samples.accounts.Account.Deposit;
import org.uitto.samples.accounts.Account.Event;
import org.uitto.samples.accounts.Account.Look;
import org.uitto.samples.accounts.Account.Receive;
import org.uitto.samples.accounts.Account.Send;
import org.uitto.samples.accounts.Account.Settle;
import org.uitto.samples.accounts.Account.State;
import org.uitto.samples.accounts.Account.Transfer;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.ScriptedRun;

/**
 * The accounts, in the synchronous test kit and on simulated nodes. docs/guide/entities.md quotes parts of this class.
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

    private static <R> R done(
            ScriptedRun<EntityCommand<Command>> run, String account, Function<ActorRef<R>, Command> command) {
        return run.done("teller", replyTo -> new ShardingEnvelope<>(account, command.apply(replyTo)));
    }

    /** Leaders crash between the steps of transfers, and tellers repeat steps that they have already completed. */
    @Test
    void conservesTheTotalBalance() {
        accounts()
                .withoutExamination()
                .script(run -> {
                    SplittableRandom random = new SplittableRandom(run.leader().hashCode());
                    List<String> owners = List.of("anna", "bert", "cleo");
                    owners.forEach(owner ->
                            done(run, owner, (ActorRef<StatusReply<Long>> replyTo) -> new Deposit(100, replyTo)));
                    List<Transfer> carried = new ArrayList<>();
                    for (int i = 0; i < 12; i++) {
                        String from = owners.get(i % 3);
                        String to = owners.get((i + 1 + random.nextInt(2)) % 3);
                        long amount = random.nextLong(1, 60);
                        done(run, from, (ActorRef<StatusReply<Transfer>> replyTo) -> new Send(to, amount, replyTo));
                        if (i % 4 == 1) {
                            NodeId leader = run.leader();
                            run.crash(leader);
                            run.leader();
                            run.restart(leader);
                        }
                        carried.addAll(finish(run, from));
                        if (random.nextInt(3) == 0) {
                            finishAgain(run, carried);
                        }
                    }
                    long sum = owners.stream()
                            .mapToLong(owner -> AccountsTest.<State>done(run, owner, Look::new)
                                    .balance())
                            .sum();
                    assertEquals(300, sum);
                    assertTrue(carried.size() > 3, carried::toString);
                })
                .seeds(1, 3)
                .check(Models.none());
    }

    private static List<Transfer> finish(ScriptedRun<EntityCommand<Command>> run, String from) {
        List<Transfer> onTheWay = AccountsTest.<State>done(run, from, Look::new).onTheWay();
        finishAgain(run, onTheWay);
        return onTheWay;
    }

    private static void finishAgain(ScriptedRun<EntityCommand<Command>> run, List<Transfer> transfers) {
        for (Transfer transfer : transfers) {
            done(run, transfer.to(), (ActorRef<StatusReply<Long>> replyTo) -> new Receive(transfer, replyTo));
            done(run, transfer.from(), (ActorRef<StatusReply<Long>> replyTo) -> new Settle(transfer, replyTo));
        }
    }
}
