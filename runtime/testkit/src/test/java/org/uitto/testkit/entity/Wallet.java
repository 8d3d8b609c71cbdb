package org.uitto.testkit.entity;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** A balance with every way of replying, as an entity or a single actor. */
final class Wallet extends ReplicatedBehavior<Wallet.Command, Wallet.Changed, Wallet.State> {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Wallet");
    static final EntityTypeKey<Command> SAVINGS = EntityTypeKey.create(Command.class, "Savings");
    static final Config CONFIG = ConfigFactory.parseString("""
    uitto.kryo.registrations {
      "org.uitto.testkit.entity.Wallet$Command" { Add = 7100, AddThenRun = 7101, Credit = 7102, Pay = 7103, Get = 7104, Lock = 7105 }
      "org.uitto.testkit.entity.Wallet$Changed" = 7106
      "org.uitto.testkit.entity.Wallet$State" = 7107
    }
    """);
    static final List<Entity<?, ?>> TYPES =
            List.of(Entity.of(KEY, _ -> new Wallet()), Entity.of(SAVINGS, _ -> new Wallet()));
    static final long REFUSED = -1;

    sealed interface Command extends KryoSerializable {}

    /** Stashed while the wallet is locked, refused if it would be overdrawn, and rejected for 0. */
    record Add(long amount, ActorRef<Long> replyTo) implements Command {}

    record AddThenRun(long amount, ActorRef<Long> replyTo) implements Command {}

    record Credit(long amount) implements Command {}

    record Pay(EntityRef<Command> to, long amount, ActorRef<Long> replyTo) implements Command {}

    record Get(ActorRef<Long> replyTo) implements Command {}

    record Lock(boolean isLocked, ActorRef<Long> replyTo) implements Command {}

    record Changed(long amount, boolean isLocked) implements KryoSerializable {}

    record State(long balance, boolean isLocked) implements KryoSerializable {}

    static EntityTestKit kit(String settings) {
        return EntityTestKit.in(_ -> TYPES)
                .config(ConfigFactory.parseString("uitto.entities.shared-log = none\n" + settings)
                        .withFallback(CONFIG))
                .seeds(1, 1);
    }

    @Override
    protected State emptyState() {
        return new State(0, false);
    }

    @Override
    protected CommandHandler<Command, Changed, State> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(Add.class, this::add)
                .onCommand(
                        AddThenRun.class,
                        (state, add) -> change(state, add.amount())
                                .thenRun((State after) -> add.replyTo().tell(after.balance())))
                .onCommand(Credit.class, (state, credit) -> change(state, credit.amount()))
                .onCommand(
                        Pay.class,
                        (state, pay) -> change(state, -pay.amount())
                                .thenSend(pay.to(), new Credit(pay.amount()))
                                .thenReply(pay.replyTo(), State::balance))
                .onCommand(Get.class, (state, get) -> Effect().reply(get.replyTo(), state.balance()))
                .onCommand(
                        Lock.class,
                        (_, lock) -> Effect()
                                .persist(new Changed(0, lock.isLocked()))
                                .thenReply(lock.replyTo(), State::balance)
                                .thenUnstashAll())
                .build();
    }

    private Effect<Changed, State> add(State state, Add add) {
        if (state.isLocked()) {
            return Effect().stash();
        }
        return state.balance() + add.amount() < 0
                ? Effect().reply(add.replyTo(), REFUSED)
                : change(state, add.amount()).thenReply(add.replyTo(), State::balance);
    }

    private Effect<Changed, State> change(State state, long amount) {
        if (amount == 0) {
            throw new IllegalArgumentException("no amount");
        }
        return Effect().persist(new Changed(amount, state.isLocked()));
    }

    @Override
    protected EventHandler<State, Changed> eventHandler() {
        return (state, changed) -> new State(state.balance() + changed.amount(), changed.isLocked());
    }
}
