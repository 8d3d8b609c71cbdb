package org.uitto.testkit;

import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.uitto.log.NodeId;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.internal.behavior.InterceptedBehavior;

/**
 * Replicas whose state is made another than the others': each of them forgets one event, as if its memory had gone bad. Nothing in
 * the log tells.
 */
final class StateCorruptor {
    private final Set<NodeId> toForget = new TreeSet<>();
    private final Set<NodeId> spoiled = new TreeSet<>();

    /** The replica of {@code node} forgets the next event that it applies and that changes its state. */
    void spoil(NodeId node) {
        toForget.add(node);
    }

    /** The nodes whose state was ever spoiled. */
    Set<NodeId> spoiled() {
        return Set.copyOf(spoiled);
    }

    /** What is left of {@code after}, the state that {@code node} has just come to from {@code before}. */
    <State> State keep(NodeId node, State before, State after) {
        if (!Objects.equals(before, after) && toForget.remove(node)) {
            spoiled.add(node);
            return before;
        }
        return after;
    }

    /** Has the replica of {@code node} forget what it is to forget. */
    <Command, Event, State> InterceptedBehavior.Interceptor<Command, Event, State> on(NodeId node) {
        return new InterceptedBehavior.Interceptor<>() {
            @Override
            public Effect<Event, State> command(
                    State state, Command command, CommandHandler<Command, Event, State> handler) {
                return handler.apply(state, command);
            }

            @Override
            public State event(State state, Event event, EventHandler<State, Event> handler) {
                return keep(node, state, handler.apply(state, event));
            }
        };
    }
}
