package org.uitto.laboratory.simulate.program;

import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.EventSeq;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.uitto.entity.Deletable;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Values.AdaptedChange;
import org.uitto.laboratory.simulate.program.Values.Change;
import org.uitto.laboratory.simulate.program.Values.Command;
import org.uitto.laboratory.simulate.program.Values.State;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.replicated.state.DurableStateBehavior;

/** Puts the handlers of a {@link Cart} into the behavior that the program has chosen. */
final class CartBehaviors {
    private CartBehaviors() {}

    static Behavior<Command> of(Cart cart) {
        return cart.program().has(Feature.ACTOR_TIMERS)
                ? Behaviors.withTimers(timers -> withoutContext(cart.with(timers)))
                : withoutContext(cart);
    }

    /** Timers and deletion need subclasses, because Uitto runs a behavior that declares them differently. */
    static ReplicatedBehavior<Command, ?, State> withoutContext(Cart cart) {
        boolean isFull = cart.program().has(Feature.DELETABLE) || cart.program().has(Feature.DURABLE_TIMERS);
        return switch (cart.program().style()) {
            case REPLICATED -> isFull ? new FullReplicated(cart) : new Replicated(cart);
            case EVENT_SOURCED -> isFull ? new FullEventSourced(cart) : new EventSourced(cart);
            case DURABLE_STATE -> isFull ? new FullDurable(cart) : new Durable(cart);
        };
    }

    private static class Replicated extends ReplicatedBehavior<Command, Change, State> {
        final Cart cart;

        Replicated(Cart cart) {
            this.cart = cart;
        }

        @Override
        protected State emptyState() {
            return cart.emptyState();
        }

        @Override
        protected CommandHandler<Command, Change, State> commandHandler() {
            return (state, command) -> cart.handle(Effect(), Effect()::persist, () -> 0, state, command);
        }

        @Override
        protected EventHandler<State, Change> eventHandler() {
            return cart::apply;
        }
    }

    private static class EventSourced extends EventSourcedBehavior<Command, Change, State> {
        final Cart cart;

        EventSourced(Cart cart) {
            super(PersistenceId.of(Cart.KEY.name(), cart.id()));
            this.cart = cart;
        }

        @Override
        protected State emptyState() {
            return cart.emptyState();
        }

        @Override
        protected CommandHandler<Command, Change, State> commandHandler() {
            return (state, command) ->
                    cart.handle(Effect(), Effect()::persist, this::lastSequenceNumber, state, command);
        }

        @Override
        protected EventHandler<State, Change> eventHandler() {
            return cart::apply;
        }

        @Override
        public EventAdapter<Change, ?> eventAdapter() {
            return cart.program().has(Feature.ADAPTERS) ? new ChangeAdapter() : super.eventAdapter();
        }

        @Override
        public SnapshotAdapter<State> snapshotAdapter() {
            return cart.program().has(Feature.ADAPTERS) ? new StateAdapter(cart) : super.snapshotAdapter();
        }
    }

    private static class Durable extends DurableStateBehavior<Command, State> {
        final Cart cart;

        Durable(Cart cart) {
            super(PersistenceId.of(Cart.KEY.name(), cart.id()));
            this.cart = cart;
        }

        @Override
        protected State emptyState() {
            return cart.emptyState();
        }

        @Override
        protected org.uitto.replicated.state.CommandHandler<Command, State> commandHandler() {
            return (state, command) -> (org.uitto.replicated.state.Effect<State>) cart.handle(
                    Effect(),
                    changes -> Effect().persist(cart.applyToCopy(state, changes)),
                    this::lastSequenceNumber,
                    state,
                    command);
        }

        @Override
        public SnapshotAdapter<State> snapshotAdapter() {
            return cart.program().has(Feature.ADAPTERS) ? new StateAdapter(cart) : super.snapshotAdapter();
        }
    }

    private static final class FullReplicated extends Replicated implements Deletable<State> {
        FullReplicated(Cart cart) {
            super(cart);
        }

        @Override
        protected Timers<Command> timers(State state) {
            return cart.timers(state);
        }

        @Override
        public boolean isDeleted(State state) {
            return Cart.isDeleted(state);
        }
    }

    private static final class FullEventSourced extends EventSourced implements Deletable<State> {
        FullEventSourced(Cart cart) {
            super(cart);
        }

        @Override
        protected Timers<Command> timers(State state) {
            return cart.timers(state);
        }

        @Override
        public boolean isDeleted(State state) {
            return Cart.isDeleted(state);
        }
    }

    private static final class FullDurable extends Durable implements Deletable<State> {
        FullDurable(Cart cart) {
            super(cart);
        }

        @Override
        protected Timers<Command> timers(State state) {
            return cart.timers(state);
        }

        @Override
        public boolean isDeleted(State state) {
            return Cart.isDeleted(state);
        }
    }

    private static final class ChangeAdapter extends EventAdapter<Change, AdaptedChange> {
        @Override
        public AdaptedChange toJournal(Change change) {
            return new AdaptedChange(change);
        }

        @Override
        public String manifest(Change change) {
            return "adapted";
        }

        @Override
        public EventSeq<Change> fromJournal(AdaptedChange adapted, String manifest) {
            return EventSeq.single(adapted.change());
        }
    }

    private record StateAdapter(Cart cart) implements SnapshotAdapter<State> {
        @Override
        public Object toJournal(State state) {
            return cart.release().adapted(state);
        }

        @Override
        public State fromJournal(Object adapted) {
            return cart.copyOf((State) adapted);
        }
    }
}
