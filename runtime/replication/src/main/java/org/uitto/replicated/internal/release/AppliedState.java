package org.uitto.replicated.internal.release;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.internal.codec.PerTermEventSchemas;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.session.Sessions;

/**
 * The committed state of one state machine and what is known about its data, as the {@link ReleaseChecks} read them.
 */
public interface AppliedState<State> {
    State state();

    /** Returns the status of each part of a shared log. */
    List<PartStatus> partStatuses();

    /** Returns the states of the running parts of a shared log by name, or else the state under the empty name. */
    Map<String, @Nullable Object> partStates();

    Sessions sessions();

    ValueCodec codec();

    EntityAddressing entities();

    /** Returns the index of the last applied entry; 0 before the first. */
    long index();

    /** Returns the last index of the log at startup. */
    long replayEnd();

    /** Returns whether the entries that the log had at startup are still being applied. */
    boolean isReplaying();

    /** Returns whether the state was released, because it does not fit into memory or its store has failed. */
    boolean isDiscarded();

    /** Returns the data that was skipped and is missing from the state. */
    UnknownDataTracker skipped();

    /** Returns the {@linkplain StateOrigin origin} of the state; 0 unless a migration was rolled back. */
    long origin();

    /** Returns what the store knows of other versions, and records the data that it has skipped since the last call. */
    StateStore.Versions storeVersions();

    /** Returns the schemas of the events in the term of {@link #index()}. */
    PerTermEventSchemas schemas();

    /** Returns the schemas of the latest term with events, unless that had ended before this replica started. */
    ClassShapes recentSchemas();

    /** Returns a copy of the schemas of the restored snapshot and of the applied events. */
    Set<ClassSchema> storedSchemas();

    GroupClasses classes();

    RemovedFields removedFields();

    void observeVersions(VersionObserver observer);
}
