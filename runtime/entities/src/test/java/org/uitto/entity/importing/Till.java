package org.uitto.entity.importing;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** An entity that adds up cents. */
final class Till extends ReplicatedBehavior<Till.Add, Till.Added, Till.Total> {
    static final String REGISTRATIONS = """
            uitto.kryo.registrations {
              "org.uitto.entity.importing.Till$Add" = 9100
              "org.uitto.entity.importing.Till$Added" = 9101
              "org.uitto.entity.importing.Till$Total" = 9102
            }
            """;

    /** Replies with the total. Adding 0 persists nothing. */
    record Add(long cents, ActorRef<Long> replyTo) implements KryoSerializable {}

    record Added(long cents) implements KryoSerializable {}

    /** Mutable, as many ported states are. */
    static final class Total implements KryoSerializable {
        private long cents;

        Total() {}

        Total(long cents) {
            this.cents = cents;
        }

        long cents() {
            return cents;
        }
    }

    @Override
    protected Total emptyState() {
        return new Total(0);
    }

    @Override
    protected CommandHandler<Add, Added, Total> commandHandler() {
        return (total, add) -> add.cents() == 0
                ? Effect().reply(add.replyTo(), total.cents())
                : Effect().persist(new Added(add.cents())).thenReply(add.replyTo(), Total::cents);
    }

    @Override
    protected EventHandler<Total, Added> eventHandler() {
        return (total, added) -> {
            total.cents += added.cents();
            return total;
        };
    }
}
