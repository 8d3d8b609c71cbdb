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
 * A bank account. A transfer debits it, and credits the recipient with a durable message. Stored data may also have <em>numbered</em> transfers, which
 * stay in the sender's state until {@link Teller#finish} has delivered them.
 */
public final class Account extends ReplicatedBehavior<Account.Command, Account.Event, Account.State> {
    /** The entity type of accounts. */
    public static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Account");

    /** The commands of an account. */
    public sealed interface Command extends KryoSerializable {}

    /** Deposits money; the reply has the new balance. */
    public record Deposit(long amount, ActorRef<StatusReply<Long>> replyTo) implements Command {}

    /** Withdraws money, if the balance suffices; the reply has the new balance. */
    public record Withdraw(long amount, ActorRef<StatusReply<Long>> replyTo) implements Command {}

    /** Starts a transfer to another account, if the balance suffices. */
    public record Send(String to, long amount, ActorRef<StatusReply<Transfer>> replyTo) implements Command {}

    /** Credits the money that another account has sent. */
    public record Credit(long amount) implements Command {}

    /** Credits a numbered transfer. Idempotent. */
    public record Receive(Transfer transfer, ActorRef<StatusReply<Long>> replyTo) implements Command {}

    /** Confirms that the recipient has received a numbered transfer. Idempotent. */
    public record Settle(Transfer transfer, ActorRef<StatusReply<Long>> replyTo) implements Command {}

    /** Requests the account's state. */
    public record Look(ActorRef<State> replyTo) implements Command {}

    /** The events of an account. */
    public sealed interface Event extends KryoSerializable {}

    /** Money was deposited, withdrawn or transferred. */
    public record Paid(long amount) implements Event {}

    /** A numbered transfer was started and debited. */
    public record Sent(Transfer transfer) implements Event {}

    /** A numbered transfer was credited. */
    public record Received(Transfer transfer) implements Event {}

    /** A numbered transfer was confirmed. */
    public record Settled(Transfer transfer) implements Event {}

    /** The {@code number}th transfer from one account to another; the number is 0 if it travels as a durable message. */
    public record Transfer(String from, String to, long number, long amount) implements KryoSerializable {}

    /**
     * The state of an account.
     *
     * @param onTheWay the numbered transfers that are not yet settled, oldest first
     * @param sent the number of transfers sent, by recipient
     * @param received the number of transfers received, by sender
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

    /** Creates the behavior of the account {@code id}. */
    public Account(String id) {
        this.id = id;
    }

    @Override
    protected State emptyState() {
        return new State(0, List.of(), new TreeMap<>(), new TreeMap<>());
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        return (state, command) -> switch (command) {
            case Deposit deposit -> pay(state, deposit.amount(), deposit.replyTo());
            case Withdraw withdraw -> pay(state, -withdraw.amount(), withdraw.replyTo());
            case Send send -> send(state, send);
            case Credit credit -> Effect().persist(new Paid(credit.amount()));
            case Receive receive -> receive(state, receive);
            case Settle settle -> settle(state, settle);
            case Look look -> Effect().reply(look.replyTo(), state);
        };
    }

    private Effect<Event, State> pay(State state, long amount, ActorRef<StatusReply<Long>> replyTo) {
        if (state.balance() + amount < 0) {
            return Effect().reply(replyTo, insufficientFunds(state));
        }
        return Effect().persist(new Paid(amount)).thenReply(replyTo, after -> StatusReply.success(after.balance()));
    }

    private Effect<Event, State> send(State state, Send send) {
        if (send.amount() <= 0 || send.amount() > state.balance()) {
            return Effect().reply(send.replyTo(), insufficientFunds(state));
        }
        return Effect()
                .persist(new Paid(-send.amount()))
                .thenSend(KEY, send.to(), new Credit(send.amount()))
                .thenReply(send.replyTo(), _ -> StatusReply.success(new Transfer(id, send.to(), 0, send.amount())));
    }

    private <T> StatusReply<T> insufficientFunds(State state) {
        return StatusReply.error("Insufficient funds: account " + id + " has only " + state.balance());
    }

    private Effect<Event, State> receive(State state, Receive receive) {
        Transfer transfer = receive.transfer();
        long next = state.received().getOrDefault(transfer.from(), 0L) + 1;
        if (transfer.number() < next) {
            return Effect().reply(receive.replyTo(), StatusReply.success(state.balance())); // A duplicate.
        } else if (transfer.number() > next) {
            return Effect()
                    .reply(
                            receive.replyTo(),
                            StatusReply.error(
                                    "The transfer arrived out of order: number " + next + " must be received first"));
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
        return (state, event) -> switch (event) {
            case Paid paid -> state.paid(paid.amount());
            case Sent sent -> state.sent(sent.transfer());
            case Received received -> state.received(received.transfer());
            case Settled settled -> state.settled(settled.transfer());
        };
    }
}
