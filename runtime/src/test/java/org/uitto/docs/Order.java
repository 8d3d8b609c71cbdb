package org.uitto.docs;

import java.time.Instant;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** The entity of {@link OpenOrders}. Each event is its whole state. */
final class Order extends ReplicatedBehavior<Order.Save, Order.State, Order.State> {
    static final EntityTypeKey<Save> KEY = EntityTypeKey.create(Save.class, "Order");

    record Save(State state, ActorRef<Done> replyTo) implements KryoSerializable {}

    record State(String customer, Instant placed, long cents, boolean isOpen) implements KryoSerializable {}

    @Override
    protected State emptyState() {
        return new State("", Instant.EPOCH, 0, false);
    }

    @Override
    protected CommandHandler<Save, State, State> commandHandler() {
        return (_, save) -> Effect().persist(save.state()).thenReply(save.replyTo(), _ -> Done.getInstance());
    }

    @Override
    protected EventHandler<State, State> eventHandler() {
        return (_, saved) -> saved;
    }
}
