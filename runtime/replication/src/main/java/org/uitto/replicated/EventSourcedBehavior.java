package org.uitto.replicated;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.BackoffSupervisorStrategy;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.typed.javadsl.Recovery;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/**
 * A replicated behavior with the methods of Pekko's {@code EventSourcedBehavior}, so that a subclass moves to Uitto by changing its
 * imports; see docs/guide/migrating-from-pekko.md.
 */
public abstract class EventSourcedBehavior<Command, Event, State> extends PersistentBehavior<Command, Event, State> {
    /** Creates a behavior whose events have {@code persistenceId} in queries. */
    protected EventSourcedBehavior(PersistenceId persistenceId) {
        super(persistenceId);
    }

    /** Like the other constructor. {@code onPersistFailure} has no effect: a node that cannot write gives up its leadership. */
    protected EventSourcedBehavior(PersistenceId persistenceId, BackoffSupervisorStrategy onPersistFailure) {
        super(persistenceId, List.of("onPersistFailure"));
    }

    @Override
    @SuppressWarnings("MethodName") // The same name as in Pekko.
    public final EffectFactories<Event, State> Effect() {
        return EffectFactories.instance();
    }

    @Override
    protected CommandHandlerBuilder<Command, Event, State> newCommandHandlerBuilder() {
        return CommandHandlerBuilder.builder();
    }

    @Override
    protected final EventHandlerBuilder<State, Event> newEventHandlerBuilder() {
        return EventHandlerBuilder.builder();
    }

    /** Has no effect: {@code uitto.snapshot} determines when a group takes a snapshot, and {@code uitto.events} which events it keeps. */
    public RetentionCriteria retentionCriteria() {
        return RetentionCriteria.disabled();
    }

    /** Has no effect, like {@link #retentionCriteria()}. */
    public boolean shouldSnapshot(State state, Event event, long sequenceNr) {
        return false;
    }

    /** Returns how the entities of this type recover. With other snapshot criteria than the latest, each is rebuilt from its events before its
     * first command on a leader. An entity type with {@code Recovery.disabled()} is refused. A single actor accepts only the default. */
    public Recovery recovery() {
        return Recovery.withSnapshotSelectionCriteria(snapshotSelectionCriteria());
    }

    /** Returns the criteria of the default {@link #recovery()}. */
    public SnapshotSelectionCriteria snapshotSelectionCriteria() {
        return SnapshotSelectionCriteria.latest();
    }

    /** Has no effect: the events are in the log of the group. */
    public String journalPluginId() {
        return "";
    }

    /** Has no effect, like {@link #journalPluginId()}. */
    public Optional<Config> journalPluginConfig() {
        return Optional.empty();
    }

    /** Only the plugin's {@code snapshot-is-optional} has an effect: the state is in the snapshot of the group. */
    public String snapshotPluginId() {
        return "";
    }

    /** Returns additional settings for {@link #snapshotPluginId()}. */
    public Optional<Config> snapshotPluginConfig() {
        return Optional.empty();
    }
}
