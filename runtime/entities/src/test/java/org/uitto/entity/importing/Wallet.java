package org.uitto.entity.importing;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Instant;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;

/**
 * An entity whose state depends on the order of its payments. A timer counts it once, as soon as the sum reaches
 * {@link #MUCH}.
 */
final class Wallet extends ReplicatedBehavior<Wallet.Command, Wallet.Event, Wallet.Content> {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Wallet");

    static final long MUCH = 1_000;

    static final Config REGISTRATIONS = ConfigFactory.parseString("""
            uitto.kryo.registrations {
              "org.uitto.entity.importing.Wallet$Command" { Pay = 1300, Look = 1301, Count = 1302 }
              "org.uitto.entity.importing.Wallet$Event" { Paid = 1303, Counted = 1304 }
              "org.uitto.entity.importing.Wallet$Content" = 1305
            }
            """);

    sealed interface Command extends KryoSerializable {}

    record Pay(long amount, ActorRef<Content> replyTo) implements Command {}

    record Look(ActorRef<Content> replyTo) implements Command {}

    record Count() implements Command {}

    sealed interface Event extends KryoSerializable {}

    /** The event handler throws for an amount of zero. */
    record Paid(long amount) implements Event {}

    record Counted() implements Event {}

    /** @param order a hash that depends on the order of the amounts */
    record Content(long sum, long order, boolean isCounted) implements KryoSerializable {
        static final Content NONE = new Content(0, 1, false);

        Content with(long amount) {
            return new Content(sum + amount, 31 * order + amount, isCounted);
        }

        /** Returns the state after these amounts were paid in order. */
        static Content of(long... amounts) {
            Content all = NONE;
            for (long amount : amounts) {
                all = all.with(amount);
            }
            return all;
        }
    }

    static Entity<Command, ShardingEnvelope<Command>> entity() {
        return Entity.of(KEY, _ -> new Wallet());
    }

    @Override
    protected Content emptyState() {
        return Content.NONE;
    }

    @Override
    protected Timers<Command> timers(Content content) {
        return content.isCounted() || content.sum() < MUCH
                ? Timers.none()
                : Timers.<Command>none().at("count", Instant.EPOCH, new Count());
    }

    @Override
    protected CommandHandler<Command, Event, Content> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Pay.class,
                        (_, pay) -> Effect().persist(new Paid(pay.amount())).thenReply(pay.replyTo(), after -> after))
                .onCommand(Look.class, (content, look) -> Effect().reply(look.replyTo(), content))
                .onCommand(Count.class, (_, _) -> Effect().persist(new Counted()))
                .build();
    }

    @Override
    protected EventHandler<Content, Event> eventHandler() {
        return newEventHandlerBuilder()
                .forAnyState()
                .onEvent(Paid.class, (content, paid) -> {
                    if (paid.amount() == 0) {
                        throw new IllegalStateException("Nothing was paid");
                    }
                    return content.with(paid.amount());
                })
                .onEvent(Counted.class, (content, _) -> new Content(content.sum(), content.order(), true))
                .build();
    }
}
