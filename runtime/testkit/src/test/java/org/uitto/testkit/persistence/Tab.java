package org.uitto.testkit.persistence;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.uitto.entity.Deletable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.SignalHandler;

/** A restaurant tab in the style of ported code: classes without equals, a mutable state, and replies from callbacks. */
class Tab extends EventSourcedBehavior<Tab.Command, Tab.Event, Tab.State> implements Deletable<Tab.State> {
    interface Json {}

    interface Command extends Json {}

    record Order(List<String> dishes, ActorRef<Long> replyTo) implements Command {}

    record Count(ActorRef<Integer> replyTo) implements Command {}

    record Unknown(ActorRef<Integer> replyTo) implements Command {}

    record Persist(Event event) implements Command {}

    record Pay() implements Command {}

    record AskForReceipt(ActorRef<Object> replyTo) implements Command {}

    record Leave() implements Command {}

    interface Event extends Json {}

    record Ordered(String dish) implements Event {}

    record Paid() implements Event {}

    /** Jackson writes it, but has no way to construct it. */
    static final class Unreadable implements Event {
        final int first;
        final int second;

        Unreadable(int sum, boolean isSplit) {
            this.first = isSplit ? sum / 2 : sum;
            this.second = sum - first;
        }

        Unreadable(String unused) {
            this(0, false);
        }
    }

    /** Makes the state hold a value that Jackson reads back as a map. */
    record Tipped() implements Event {}

    static final class State implements Json {
        final List<String> dishes = new ArrayList<>();
        boolean paid;
        Object tip = "";
    }

    /** The number of dishes and the sequence number at each recovery. */
    final List<String> recoveries = new CopyOnWriteArrayList<>();

    Tab(String id) {
        super(PersistenceId.of("Tab", id));
    }

    @Override
    public State emptyState() {
        return new State();
    }

    @Override
    public CommandHandler<Command, Event, State> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Order.class,
                        order -> Effect()
                                .persist(order.dishes().stream()
                                        .<Event>map(Ordered::new)
                                        .toList())
                                .thenRun(() -> order.replyTo().tell(lastSequenceNumber())))
                .onCommand(Count.class, (state, count) -> {
                    count.replyTo().tell(state.dishes.size());
                    return Effect().none();
                })
                .onCommand(Persist.class, command -> Effect().persist(command.event()))
                .onCommand(Pay.class, _ -> Effect().persist(new Paid()))
                .onCommand(
                        AskForReceipt.class,
                        ask -> Effect().persist(new Ordered("receipt")).thenReply(ask.replyTo(), _ -> new Thread()))
                .onCommand(Leave.class, _ -> Effect().stop())
                .onAnyCommand(_ -> Effect().unhandled());
    }

    @Override
    public EventHandler<State, Event> eventHandler() {
        return (state, event) -> {
            if (event instanceof Ordered ordered) {
                state.dishes.add(ordered.dish().strip());
            } else if (event instanceof Tipped) {
                state.tip = new Ordered("tip");
            }
            state.paid = event instanceof Paid;
            return state;
        };
    }

    @Override
    public SignalHandler<State> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(
                        RecoveryCompleted.instance(),
                        state -> recoveries.add(state.dishes.size() + " at " + lastSequenceNumber()))
                .build();
    }

    @Override
    public boolean isDeleted(State state) {
        return state.paid;
    }
}
