package org.uitto.versions;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * The next version of {@link ShopBefore}: lines gain a note and a colour between their existing fields, and can be
 * cancelled.
 */
public final class ShopAfter extends ReplicatedBehavior<ShopAfter.Command, ShopAfter.Event, ShopAfter.State> {
    static final String CLASSES = """
            uitto.kryo.registrations {
              "org.uitto.versions.ShopAfter$Buy" = 3000
              "org.uitto.versions.ShopAfter$Show" = 3001
              "org.uitto.versions.ShopAfter$Shown" = 3002
              "org.uitto.versions.ShopAfter$Bought" = 3003
              "org.uitto.versions.ShopAfter$Line" = 3004
              "org.uitto.versions.ShopAfter$State" = 3005
              "org.uitto.versions.ShopAfter$Cancel" = 3006
              "org.uitto.versions.ShopAfter$Cancelled" = 3007
              "org.uitto.versions.ShopAfter$Colour" = 3008
            }
            """;

    sealed interface Command extends KryoSerializable {}

    record Buy(String item, Optional<String> note, int count, ActorRef<Shown> replyTo) implements Command {}

    record Cancel(String item, ActorRef<Shown> replyTo) implements Command {}

    record Show(ActorRef<Shown> replyTo) implements Command {}

    record Shown(int total, List<Line> lines) implements KryoSerializable {}

    sealed interface Event extends KryoSerializable {}

    record Bought(Line line) implements Event {}

    record Cancelled(String item) implements Event {}

    enum Colour {
        RED
    }

    record Line(String item, Optional<String> note, Optional<Colour> colour, int count) {}

    record State(int cancelled, List<Line> lines) implements KryoSerializable {}

    @Override
    protected State emptyState() {
        return new State(0, List.of());
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Buy.class,
                        (_, buy) -> Effect()
                                .persist(new Bought(new Line(
                                        buy.item(), buy.note(), buy.note().map(_ -> Colour.RED), buy.count())))
                                .thenReply(buy.replyTo(), ShopAfter::shown))
                .onCommand(
                        Cancel.class,
                        (_, cancel) -> Effect()
                                .persist(new Cancelled(cancel.item()))
                                .thenReply(cancel.replyTo(), ShopAfter::shown))
                .onCommand(Show.class, (state, show) -> Effect().reply(show.replyTo(), shown(state)))
                .build();
    }

    private static Shown shown(State state) {
        return new Shown(state.lines().stream().mapToInt(Line::count).sum(), state.lines());
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return newEventHandlerBuilder()
                .forAnyState()
                .onEvent(Bought.class, (state, bought) -> {
                    List<Line> lines = new ArrayList<>(state.lines());
                    lines.add(bought.line());
                    return new State(state.cancelled(), List.copyOf(lines));
                })
                .onEvent(
                        Cancelled.class,
                        (state, cancelled) -> new State(
                                state.cancelled() + 1,
                                state.lines().stream()
                                        .filter(line -> !line.item().equals(cancelled.item()))
                                        .toList()))
                .build();
    }
}
