package org.uitto.samples.accounts;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * An account. Money that it sends to another one is in it until that has received it: {@link Teller} carries it there, as often as need be.
 * The two number what passes from one to the other, so what comes a second time is known.
 */
public final class Account extends ReplicatedBehavior<Account.Command, Account.Event, Account.State> {
    /** The accounts of this bank. */
    public static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Account");

    /** What an account is told. */
    public sealed interface Command extends KryoSerializable {}

    /** Pays money in; the reply has the balance. */
    public record Deposit(long amount, ActorRef<StatusReply<Long>> replyTo) implements Command {}

    /** Pays money out, if there is as much; the reply has the balance. */
    public record Withdraw(long amount, ActorRef<StatusReply<Long>> replyTo) implements Command {}

    /** Puts money on its way to another account, if there is as much. */
    public record Send(String to, long amount, ActorRef<StatusReply<Transfer>> replyTo) implements Command {}

    /** Brings money from another account. */
    public record Receive(Transfer transfer, ActorRef<StatusReply<Long>> replyTo) implements Command {}

    /** Says that money has arrived. */
    public record Settle(Transfer transfer, ActorRef<StatusReply<Long>> replyTo) implements Command {}

    /** Asks for all that there is to know. */
    public record Look(ActorRef<State> replyTo) implements Command {}

    /** What has happened to an account. */
    public sealed interface Event extends KryoSerializable {}

    /** Money came in or went out over the counter. */
    public record Paid(long amount) implements Event {}

    /** Money was put on its way. */
    public record Sent(Transfer transfer) implements Event {}

    /** Money has come from another account. */
    public record Received(Transfer transfer) implements Event {}

    /** Money is where it was to go. */
    public record Settled(Transfer transfer) implements Event {}

    /** Money on its way: the {@code number}th time from the one to the other. */
    public record Transfer(String from, String to, long number, long amount) implements KryoSerializable {}

    /**
     * An account.
     *
     * @param onTheWay what has left it and is yet to be settled, in the order in which it left
     * @param sent how often it has sent something, by whom it was for
     * @param received how often it has received something, by whom it was from
     */
    @Immutable
    public record State(
            long balance, List<Transfer> onTheWay, TreeMap<String, Long> sent, TreeMap<String, Long> received)
            implements KryoSerializable {
        private State paid(long amount) {
            return new State(balance + amount, onTheWay, sent, received);
        }

        private State sent(Transfer transfer) {
            List<Transfer> more = new ArrayList<>(onTheWay);
            more.add(transfer);
            return new State(
                    balance - transfer.amount(),
                    List.copyOf(more),
                    with(sent, transfer.to(), transfer.number()),
                    received);
        }

        private State received(Transfer transfer) {
            return new State(
                    balance + transfer.amount(), onTheWay, sent, with(received, transfer.from(), transfer.number()));
        }

        private State settled(Transfer transfer) {
            return new State(
                    balance,
                    onTheWay.stream().filter(each -> !each.equals(transfer)).toList(),
                    sent,
                    received);
        }

        private static TreeMap<String, Long> with(TreeMap<String, Long> numbers, String account, long number) {
            TreeMap<String, Long> next = new TreeMap<>(numbers);
            next.put(account, number);
            return next;
        }
    }

    private final String id;

    /** The account of this id. */
    public Account(String id) {
        this.id = id;
    }

    @Override
    protected State emptyState() {
        return new State(0, List.of(), new TreeMap<>(), new TreeMap<>());
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(Deposit.class, (state, deposit) -> pay(state, deposit.amount(), deposit.replyTo()))
                .onCommand(Withdraw.class, (state, withdraw) -> pay(state, -withdraw.amount(), withdraw.replyTo()))
                .onCommand(Send.class, this::send)
                .onCommand(Receive.class, this::receive)
                .onCommand(Settle.class, this::settle)
                .onCommand(Look.class, (state, look) -> Effect().reply(look.replyTo(), state))
                .build();
    }

    private Effect<Event, State> pay(State state, long amount, ActorRef<StatusReply<Long>> replyTo) {
        if (state.balance() + amount < 0) {
            return Effect().reply(replyTo, StatusReply.error("There are only " + state.balance() + " in " + id));
        }
        return Effect().persist(new Paid(amount)).thenReply(replyTo, after -> StatusReply.success(after.balance()));
    }

    private Effect<Event, State> send(State state, Send send) {
        if (send.amount() <= 0 || send.amount() > state.balance()) {
            return Effect().reply(send.replyTo(), StatusReply.error("There are only " + state.balance() + " in " + id));
        }
        long number = state.sent().getOrDefault(send.to(), 0L) + 1;
        Transfer transfer = new Transfer(id, send.to(), number, send.amount());
        return Effect().persist(new Sent(transfer)).thenReply(send.replyTo(), after -> StatusReply.success(transfer));
    }

    private Effect<Event, State> receive(State state, Receive receive) {
        Transfer transfer = receive.transfer();
        long next = state.received().getOrDefault(transfer.from(), 0L) + 1;
        if (transfer.number() < next) {
            return Effect().reply(receive.replyTo(), StatusReply.success(state.balance())); // It is here already.
        } else if (transfer.number() > next) {
            return Effect().reply(receive.replyTo(), StatusReply.error("Number " + next + " is to come before"));
        }
        return Effect()
                .persist(new Received(transfer))
                .thenReply(receive.replyTo(), after -> StatusReply.success(after.balance()));
    }

    private Effect<Event, State> settle(State state, Settle settle) {
        return state.onTheWay().contains(settle.transfer())
                ? Effect()
                        .persist(new Settled(settle.transfer()))
                        .thenReply(settle.replyTo(), after -> StatusReply.success(after.balance()))
                : Effect().reply(settle.replyTo(), StatusReply.success(state.balance()));
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return newEventHandlerBuilder()
                .forAnyState()
                .onEvent(Paid.class, (state, paid) -> state.paid(paid.amount()))
                .onEvent(Sent.class, (state, sent) -> state.sent(sent.transfer()))
                .onEvent(Received.class, (state, received) -> state.received(received.transfer()))
                .onEvent(Settled.class, (state, settled) -> state.settled(settled.transfer()))
                .build();
    }
}
