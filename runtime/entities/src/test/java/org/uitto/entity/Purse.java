package org.uitto.entity;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** An entity that holds one owner's money and uses every entity feature. */
public class Purse extends ReplicatedBehavior<Purse.Command, Purse.Event, Purse.Coins>
        implements Deletable<Purse.Coins> {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Purse");

    public static final Config REGISTRATIONS = ConfigFactory.parseString("""
            uitto.kryo.registrations {
              "org.uitto.entity.Purse$Command" { Put = 1200, Take = 1201, Look = 1202, Burn = 1203, Rest = 1204, Change = 1208, Lose = 1209 }
              "org.uitto.entity.Purse$Event" { Changed = 1205, Burnt = 1206, Lost = 1210 }
              "org.uitto.entity.Purse$Coins" = 1207
            }
            """);

    sealed interface Command extends KryoSerializable {}

    record Put(long amount, ActorRef<Long> replyTo) implements Command {}

    record Take(long amount, ActorRef<StatusReply<Long>> replyTo) implements Command {}

    record Look(ActorRef<Long> replyTo) implements Command {}

    record Burn(ActorRef<Long> replyTo) implements Command {}

    record Rest() implements Command {}

    /** Deletes the purse and starts a new one. */
    record Change(long amount, ActorRef<Long> replyTo) implements Command {}

    record Lose() implements Command {}

    sealed interface Event extends KryoSerializable {}

    public record Changed(long by) implements Event {}

    record Burnt() implements Event {}

    /** Its event handler returns null. */
    record Lost() implements Event {}

    /** @param owner the entity id, which detects a state that reaches the wrong entity */
    record Coins(String owner, long amount, boolean isBurnt) implements KryoSerializable {}

    /** The states that the {@code thenRun} callbacks of all purses have seen. */
    static final List<Coins> SEEN = new CopyOnWriteArrayList<>();

    private final String owner;

    Purse(String owner) {
        this.owner = owner;
    }

    static Entity<Command, ShardingEnvelope<Command>> entity() {
        return Entity.of(KEY, context -> new Purse(context.getEntityId()));
    }

    @Override
    protected Coins emptyState() {
        return new Coins(owner, 0, false);
    }

    @Override
    protected CommandHandler<Command, Event, Coins> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Put.class,
                        (_, put) -> Effect()
                                .persist(new Changed(put.amount()))
                                .thenRun(after -> SEEN.add(after))
                                .thenReply(put.replyTo(), Coins::amount))
                .onCommand(
                        Take.class,
                        (state, take) -> state.amount() < take.amount()
                                ? Effect().reply(take.replyTo(), StatusReply.error("There are " + state.amount()))
                                : Effect()
                                        .persist(new Changed(-take.amount()))
                                        .thenReply(take.replyTo(), after -> StatusReply.success(after.amount())))
                .onCommand(Look.class, (state, look) -> Effect().reply(look.replyTo(), state.amount()))
                .onCommand(
                        Burn.class, (_, burn) -> Effect().persist(new Burnt()).thenReply(burn.replyTo(), Coins::amount))
                .onCommand(Rest.class, (_, _) -> Effect().stop())
                .onCommand(
                        Change.class,
                        (_, change) -> Effect()
                                .persist(List.of(new Burnt(), new Changed(change.amount())))
                                .thenReply(change.replyTo(), Coins::amount))
                .onCommand(Lose.class, (_, _) -> Effect().persist(new Lost()))
                .build();
    }

    @Override
    protected EventHandler<Coins, Event> eventHandler() {
        return newEventHandlerBuilder()
                .forAnyState()
                .onEvent(Changed.class, (state, changed) -> {
                    if (!state.owner().equals(owner)) {
                        throw new IllegalStateException(owner + " was given what " + state.owner() + " has");
                    }
                    return new Coins(owner, state.amount() + changed.by(), false);
                })
                .onEvent(Burnt.class, (state, _) -> new Coins(owner, state.amount(), true))
                .onEvent(Lost.class, (_, _) -> null)
                .build();
    }

    @Override
    public boolean isDeleted(Coins state) {
        return state.isBurnt();
    }
}
