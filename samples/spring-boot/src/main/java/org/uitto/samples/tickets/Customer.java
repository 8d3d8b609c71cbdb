package org.uitto.samples.tickets;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** A customer's bill for all shows. */
final class Customer extends ReplicatedBehavior<Customer.Command, Customer.Charged, Customer.Bill> {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Customer");

    sealed interface Command extends KryoSerializable {}

    record Charge(long cents) implements Command {}

    record GetBill(ActorRef<Bill> replyTo) implements Command {}

    record Charged(long cents) implements KryoSerializable {}

    record Bill(long cents) implements KryoSerializable {}

    @Override
    protected Bill emptyState() {
        return new Bill(0);
    }

    @Override
    protected CommandHandler<Command, Charged, Bill> commandHandler() {
        return (bill, command) -> switch (command) {
            case Charge charge -> Effect().persist(new Charged(charge.cents()));
            case GetBill get -> Effect().reply(get.replyTo(), bill);
        };
    }

    @Override
    protected EventHandler<Bill, Charged> eventHandler() {
        return (bill, charged) -> new Bill(bill.cents() + charged.cents());
    }
}
