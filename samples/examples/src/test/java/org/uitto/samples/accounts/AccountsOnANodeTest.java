package org.uitto.samples.accounts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityRef;
import org.uitto.entity.ImportAnswer;
import org.uitto.entity.OldEvent;
import org.uitto.internal.testing.OneNode;
import org.uitto.replicated.IdempotentRef;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.samples.accounts.Account.Deposit;
import org.uitto.samples.accounts.Account.Look;
import org.uitto.samples.accounts.Account.State;
import org.uitto.tools.server.LoopbackPorts;

/** The accounts of docs/guide/entities.md, on a real node that is restarted. */
@Timeout(180)
@Tag("thorough")
class AccountsOnANodeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder = Path.of("");

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private static ActorSystem<Void> start(Config settings) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "page", settings);
        ClusterSharding.get(system).init(Entity.of(Account.KEY, context -> new Account(context.getEntityId())));
        return system;
    }

    private static void stop(ActorSystem<Void> system) throws Exception {
        system.terminate();
        get(system.getWhenTerminated());
    }

    @Test
    void accountsSurviveARestart() throws Exception {
        Config settings = OneNode.settings(folder, LoopbackPorts.one());
        ActorSystem<Void> system = start(settings);
        EntityRef<Account.Command> anna = ClusterSharding.get(system).entityRefFor(Account.KEY, "anna");
        CompletionStage<Long> balance = anna.askWithStatus(replyTo -> new Deposit(100, replyTo), TIMEOUT);
        assertEquals(100, get(balance));
        get(new Teller(system).transfer("anna", "bert", 30));
        assertThrows(
                IllegalArgumentException.class,
                () -> new Teller(system).transfer("anna", "bert\0", 30),
                "no database could hold it");
        String contact = Raft.get(system).operations().contacts().getFirst();
        SnapshotOutcome snapshot =
                get(Raft.get(system).operations().takeSnapshot(Account.KEY.group(), contact, TIMEOUT));
        assertEquals(SnapshotOutcome.Result.TAKEN, snapshot.result());
        get(new Teller(system).transfer("bert", "cleo", 10));
        stop(system);

        ActorSystem<Void> again = start(settings);

        assertEquals(70, balanceOf(again, "anna"));
        assertEquals(20, balanceOf(again, "bert"));
        assertEquals(10, balanceOf(again, "cleo"));
        assertEquals(
                3,
                get(ClusterSharding.get(again).entityIds(Account.KEY, Optional.empty(), 10, TIMEOUT))
                        .entityIds()
                        .size());
        assertDepositsOnce(ClusterSharding.get(again).entityRefFor(Account.KEY, "anna"));
        stop(again);
    }

    /** The example of docs/guide/idempotency.md, on an account with a balance of 70. */
    private static void assertDepositsOnce(EntityRef<Account.Command> anna) throws Exception {
        IdempotentRef<Account.Command> once = anna.withIdempotencyKey("request-17");
        CompletionStage<Long> first = once.askWithStatus(replyTo -> new Deposit(50, replyTo), TIMEOUT);
        CompletionStage<Long> repeat = once.askWithStatus(replyTo -> new Deposit(50, replyTo), TIMEOUT);

        assertEquals(List.of(120L, 120L), List.of(get(first), get(repeat)));
        assertEquals(120, get(anna.<State>ask(Look::new, TIMEOUT)).balance());
    }

    /** The events are those of a teller that crashed before delivering one transfer, and before settling another. */
    @Test
    void finishesInterruptedNumberedTransfers() throws Exception {
        ActorSystem<Void> system = start(OneNode.settings(folder, LoopbackPorts.one()));
        Account.Transfer first = new Account.Transfer("anna", "bert", 1, 30);
        store(
                system,
                "anna",
                new Account.Paid(100),
                new Account.Sent(first),
                new Account.Sent(new Account.Transfer("anna", "bert", 2, 5)));
        store(system, "bert", new Account.Received(first));

        get(new Teller(system).send("anna", "bert", 1));
        get(new Teller(system).finishAll());
        get(new Teller(system).finishAll());

        assertEquals(List.of(64L, 36L), List.of(balanceOf(system, "anna"), balanceOf(system, "bert")));
        stop(system);
    }

    private static void store(ActorSystem<Void> system, String id, Account.Event... events) throws Exception {
        List<OldEvent> numbered = IntStream.range(0, events.length)
                .mapToObj(i -> new OldEvent(i + 1, List.of(events[i])))
                .toList();
        get(AskPattern.<Object, ImportAnswer>ask(
                Raft.get(system).ref(Object.class, Account.KEY.group()),
                replyTo -> new EntityCommand.Import<>(id, "old", 0, numbered, true, replyTo),
                TIMEOUT,
                system.scheduler()));
    }

    private static long balanceOf(ActorSystem<Void> system, String id) throws Exception {
        EntityRef<Account.Command> account = ClusterSharding.get(system).entityRefFor(Account.KEY, id);
        return get(account.<State>ask(Look::new, TIMEOUT)).balance();
    }
}
