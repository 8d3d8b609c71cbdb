package org.uitto.values;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** The base class of the generated behaviors: a request adds one item to the state, and the reply describes all of it. */
public abstract class Program<Event, State> extends ReplicatedBehavior<Program.Request, Event, State> {
    /** Adds the item with this number, or only reads if the number is negative. */
    public record Request(int number, ActorRef<String> replyTo) {}

    protected abstract Event event(int number);

    protected abstract State apply(State state, Event event);

    protected abstract String describe(State state);

    @Override
    protected CommandHandler<Request, Event, State> commandHandler() {
        return (state, request) -> request.number() < 0
                ? Effect().reply(request.replyTo(), describe(state))
                : Effect().persist(event(request.number())).thenReply(request.replyTo(), this::describe);
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return this::apply;
    }

    /** Returns the reply after these numbers when nothing is ever serialized or copied. */
    final String expectedAfter(Iterable<Integer> numbers) {
        State state = emptyState();
        for (int number : numbers) {
            state = apply(state, event(number));
        }
        return describe(state);
    }
}
