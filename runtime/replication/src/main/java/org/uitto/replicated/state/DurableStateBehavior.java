package org.uitto.replicated.state;

import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.BackoffSupervisorStrategy;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.EventSeq;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.PersistentBehavior;

/**
 * A replicated behavior with the methods of Pekko's {@code DurableStateBehavior}. Each persisted state is replicated as an event that
 * replaces the previous state, and its sequence number is the revision.
 */
public abstract class DurableStateBehavior<Command, State> extends PersistentBehavior<Command, State, State> {
    /** Creates a behavior whose events have {@code persistenceId} in queries. */
    protected DurableStateBehavior(PersistenceId persistenceId) {
        super(persistenceId);
    }

    /** Like the other constructor. {@code onPersistFailure} has no effect: a node that cannot write gives up its leadership. */
    protected DurableStateBehavior(PersistenceId persistenceId, BackoffSupervisorStrategy onPersistFailure) {
        super(persistenceId, List.of("onPersistFailure"));
    }

    @Override
    @SuppressWarnings("MethodName") // The same name as in Pekko.
    public final EffectFactories<State> Effect() {
        return EffectFactories.instance();
    }

    @Override
    protected abstract CommandHandler<Command, State> commandHandler();

    @Override
    protected CommandHandlerBuilder<Command, State> newCommandHandlerBuilder() {
        return new CommandHandlerBuilder<>();
    }

    @Override
    protected final EventHandler<State, State> eventHandler() {
        return (_, next) -> next;
    }

    /** Returns the tag that is stored with each state, for queries by tag. The default, an empty string, is none. */
    public String tag() {
        return "";
    }

    @Override
    public final Set<String> tagsFor(State state) {
        return tag().isEmpty() ? Set.of() : Set.of(tag());
    }

    /** Returns the {@link #snapshotAdapter()} as an event adapter. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public final EventAdapter<State, ?> eventAdapter() {
        SnapshotAdapter<State> adapter = snapshotAdapter();
        return adapter == super.snapshotAdapter() ? super.eventAdapter() : new StateAdapter<>(adapter);
    }

    /** Has no effect: the state is in the log and the snapshot of the group. */
    public String durableStateStorePluginId() {
        return "";
    }

    private static final class StateAdapter<State> extends EventAdapter<State, Object> {
        private final SnapshotAdapter<State> adapter;

        StateAdapter(SnapshotAdapter<State> adapter) {
            this.adapter = adapter;
        }

        @Override
        public Object toJournal(State state) {
            return adapter.toJournal(state);
        }

        @Override
        public String manifest(State state) {
            return "";
        }

        @Override
        public EventSeq<State> fromJournal(Object stored, String manifest) {
            return EventSeq.single(adapter.fromJournal(stored));
        }
    }
}
