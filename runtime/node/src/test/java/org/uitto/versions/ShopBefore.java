package org.uitto.versions;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** A shop, in the version that runs everywhere before the update. */
public final class ShopBefore extends ReplicatedBehavior<ShopBefore.Command, ShopBefore.Event, ShopBefore.State> {
    static final String CLASSES = """
            uitto.kryo.registrations {
              "org.uitto.versions.ShopBefore$Buy" = 3000
              "org.uitto.versions.ShopBefore$Show" = 3001
              "org.uitto.versions.ShopBefore$Shown" = 3002
              "org.uitto.versions.ShopBefore$Bought" = 3003
              "org.uitto.versions.ShopBefore$Line" = 3004
              "org.uitto.versions.ShopBefore$State" = 3005
            }
            """;

    sealed interface Command extends KryoSerializable {}

    record Buy(String item, int count, ActorRef<Shown> replyTo) implements Command {}

    record Show(ActorRef<Shown> replyTo) implements Command {}

    record Shown(List<Line> lines) implements KryoSerializable {}

    sealed interface Event extends KryoSerializable {}

    record Bought(Line line) implements Event {}

    record Line(String item, int count) {}

    record State(List<Line> lines) implements KryoSerializable {}

    @Override
    protected State emptyState() {
        return new State(List.of());
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Buy.class,
                        (_, buy) -> Effect()
                                .persist(new Bought(new Line(buy.item(), buy.count())))
                                .thenReply(buy.replyTo(), after -> new Shown(after.lines())))
                .onCommand(Show.class, (state, show) -> Effect().reply(show.replyTo(), new Shown(state.lines())))
                .build();
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return newEventHandlerBuilder()
                .forAnyState()
                .onEvent(Bought.class, (state, bought) -> {
                    List<Line> lines = new ArrayList<>(state.lines());
                    lines.add(bought.line());
                    return new State(List.copyOf(lines));
                })
                .build();
    }
}
