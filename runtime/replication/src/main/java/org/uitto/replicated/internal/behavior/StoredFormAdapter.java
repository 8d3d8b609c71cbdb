package org.uitto.replicated.internal.behavior;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.NoOpEventAdapter;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.internal.NoOpSnapshotAdapter;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.Inside;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.codec.NumberedEvent;
import org.uitto.replicated.state.DurableStateBehavior;
import scala.jdk.javaapi.CollectionConverters;

/** Converts between the events and states of a {@link PersistentBehavior} and their stored forms. */
public final class StoredFormAdapter<Event, State> {
    private final PersistentBehavior<?, Event, State> behavior;
    private final EventAdapter<Event, Object> events;
    private final SnapshotAdapter<State> snapshots;

    @SuppressWarnings("unchecked") // fromJournal gets what a version of toJournal has returned.
    private StoredFormAdapter(PersistentBehavior<?, Event, State> behavior) {
        this.behavior = behavior;
        this.events = (EventAdapter<Event, Object>) behavior.eventAdapter();
        this.snapshots = behavior.snapshotAdapter();
    }

    /** Returns whether the behavior has an event adapter or a snapshot adapter. */
    boolean hasAdapters() {
        return adaptsEvents() || adaptsSnapshots();
    }

    boolean adaptsSnapshots() {
        return !(snapshots instanceof NoOpSnapshotAdapter);
    }

    private boolean adaptsEvents() {
        return !(events instanceof NoOpEventAdapter);
    }

    Optional<Integer> stashCapacity() {
        return behavior.stashCapacity();
    }

    void setSequenceNr(long sequenceNr) {
        Inside.setSequenceNr(behavior, sequenceNr);
    }

    /** @param defaultId the persistence id that need not be stored */
    NumberedEvent toStored(Event event, long sequenceNr, String defaultId) {
        Set<String> tags = behavior.tagsFor(event);
        String id = behavior.persistenceId().id();
        return new NumberedEvent(
                sequenceNr,
                tags.size() > 1 ? tags.stream().sorted().toList() : List.copyOf(tags),
                Objects.requireNonNullElse(events.manifest(event), ""),
                id.equals(defaultId) ? "" : id,
                Objects.requireNonNull(events.toJournal(event), "toJournal of the event adapter returned null"));
    }

    @SuppressWarnings("unchecked")
    List<Event> eventsOf(NumberedEvent stored) {
        return adaptsEvents()
                ? CollectionConverters.asJava(
                        events.fromJournal(stored.event(), stored.manifest()).events())
                : List.of((Event) stored.event());
    }

    /** Stores a null state, which Pekko allows after an event too, as {@link Done}. */
    Object toSnapshot(@Nullable State state) {
        return state == null
                ? Done.getInstance()
                : Objects.requireNonNull(snapshots.toJournal(state), "toJournal of the snapshot adapter returned null");
    }

    @Nullable
    State fromSnapshot(Object stored) {
        return stored instanceof Done ? null : snapshots.fromJournal(stored);
    }

    /** Returns null unless {@code behavior} is a {@link PersistentBehavior}. */
    static <Event, State> @Nullable StoredFormAdapter<Event, State> of(ReplicatedBehavior<?, Event, State> behavior) {
        return behavior instanceof PersistentBehavior<?, Event, State> persistent
                ? new StoredFormAdapter<>(persistent)
                : null;
    }

    /**
     * Returns instructions to make {@code behavior} serializable as a hosted behavior; empty if no problem was found.
     */
    public static Optional<String> missingClasses(ActorSystem<?> system, ReplicatedBehavior<?, ?, ?> behavior) {
        KryoCodec.get(system).declareClassesOf(behavior.getClass());
        StoredFormAdapter<?, ?> storedForm = of(behavior);
        return storedForm != null && storedForm.hasAdapters()
                ? Optional.empty() // The stored classes are not declared.
                : BehaviorSerializabilityCheck.missingForHosted(system, behavior);
    }

    /** Returns whether {@code behavior} overrides {@code tagsFor}, has a tagger, or is a durable state behavior with a tag. */
    public static boolean hasTags(ReplicatedBehavior<?, ?, ?> behavior) {
        if (behavior instanceof DurableStateBehavior<?, ?> durable) {
            return !durable.tag().isEmpty();
        } else if (behavior instanceof Inside.OptionalTagger optional) {
            return optional.hasTagger();
        }
        return behavior instanceof PersistentBehavior
                && Arrays.stream(behavior.getClass().getMethods())
                        .anyMatch(method -> method.getName().equals("tagsFor")
                                && method.getDeclaringClass() != PersistentBehavior.class);
    }

    /**
     * Returns {@code behavior}, which is about to start as a single replicated actor.
     *
     * @throws IllegalArgumentException if it has tags or adapters, which only a host supports
     */
    public static <B extends ReplicatedBehavior<?, ?, ?>> B requireStandalone(B behavior) {
        StoredFormAdapter<?, ?> storedForm = of((ReplicatedBehavior<?, ?, ?>) behavior);
        if (storedForm != null && (storedForm.hasAdapters() || hasTags(behavior))) {
            throw new IllegalArgumentException(
                    behavior.getClass().getName() + " has tags, an event adapter or a snapshot adapter, which a single"
                            + " replicated actor does not support. Start it with ClusterSharding.init, as an entity with a fixed id.");
        }
        if (behavior instanceof EventSourcedBehavior<?, ?, ?> ported
                && !ported.recovery().toClassic().equals(Recovery.create())) {
            throw new IllegalArgumentException(
                    behavior.getClass().getName()
                            + " overrides recovery() or snapshotSelectionCriteria(), but a single replicated actor always recovers its"
                            + " latest state. Remove the override, or start it with ClusterSharding.init, as an entity with a fixed id.");
        }
        return behavior;
    }
}
