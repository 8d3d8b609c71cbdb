package org.uitto.entity.transactions;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityContext;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;

/** An account as it is ported from Pekko. */
public final class Account extends EventSourcedBehavior<Account.Command, Account.Booked, Long> {
    public static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Account");

    /** The same entities inside {@code Behaviors.setup}, with an actor, so that each write has a barrier. */
    public static final EntityTypeKey<Command> PORTED = EntityTypeKey.create(Command.class, "PortedAccount");

    /** What the callbacks of {@link Announce} have seen. */
    public static final List<String> ANNOUNCED = new CopyOnWriteArrayList<>();

    public sealed interface Command extends KryoSerializable {}

    public record Deposit(long amount, ActorRef<Long> replyTo) implements Command {}

    public record Withdraw(long amount, ActorRef<StatusReply<Long>> replyTo) implements Command {}

    public record GetBalance(ActorRef<Long> replyTo) implements Command {}

    /** Deposits, and replies only from {@code thenRun}. */
    public record Announce(long amount, ActorRef<Long> replyTo) implements Command {}

    /** Sends a {@link Credit} to another account, and persists nothing. */
    public record Forward(EntityRef<Command> to, long amount) implements Command {}

    public record Credit(long amount) implements Command {}

    public record Defer() implements Command {}

    /** Replies with an error that has no serializer of its own. */
    public record Decline(ActorRef<StatusReply<Long>> replyTo) implements Command {}

    public record Booked(long amount) implements KryoSerializable {}

    private final String id;

    Account(EntityContext<Command> context) {
        super(PersistenceId.of(context.getEntityTypeKey().name(), context.getEntityId()));
        this.id = context.getEntityId();
    }

    public static Entity<Command, ?> entity() {
        return Entity.of(KEY, Account::new);
    }

    public static Entity<Command, ?> ported() {
        return Entity.of(
                PORTED,
                context -> Behaviors.setup(actor -> {
                    actor.getSelf();
                    return new Account(context);
                }));
    }

    @Override
    protected Long emptyState() {
        return 0L;
    }

    @Override
    protected CommandHandler<Command, Booked, Long> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Deposit.class,
                        deposit -> Effect()
                                .persist(new Booked(deposit.amount()))
                                .thenReply(deposit.replyTo(), balance -> balance))
                .onCommand(Withdraw.class, this::withdraw)
                .onCommand(GetBalance.class, (balance, get) -> Effect().reply(get.replyTo(), balance))
                .onCommand(
                        Announce.class,
                        announce -> Effect()
                                .persist(new Booked(announce.amount()))
                                .thenRun((Long balance) -> {
                                    ANNOUNCED.add(id + " " + balance);
                                    announce.replyTo().tell(balance);
                                }))
                .onCommand(
                        Forward.class, forward -> Effect().none().thenSend(forward.to(), new Credit(forward.amount())))
                .onCommand(Credit.class, credit -> Effect().persist(new Booked(credit.amount())))
                .onCommand(Defer.class, _ -> Effect().stash())
                .onCommand(
                        Decline.class,
                        objection ->
                                Effect().reply(objection.replyTo(), StatusReply.error(new ArithmeticException("No"))))
                .build();
    }

    private Effect<Booked, Long> withdraw(Long balance, Withdraw withdraw) {
        return balance < withdraw.amount()
                ? Effect().reply(withdraw.replyTo(), StatusReply.error("The balance is " + balance))
                : Effect().persist(new Booked(-withdraw.amount())).thenReply(withdraw.replyTo(), StatusReply::success);
    }

    @Override
    protected EventHandler<Long, Booked> eventHandler() {
        return (balance, booked) -> balance + booked.amount();
    }
}
