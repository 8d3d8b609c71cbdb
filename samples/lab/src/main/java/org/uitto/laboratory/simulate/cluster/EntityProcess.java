package org.uitto.laboratory.simulate.cluster;

import org.uitto.Operations;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.testkit.internal.cluster.SimulatedProcess;

/** A running node or client, and its access to the entity type. */
public record EntityProcess(SimulatedProcess process, SimulatedEntityType<?> entities) {
    /** Returns the entity type with the commands of {@code key}. */
    @SuppressWarnings("unchecked") // A cluster has one type.
    public <C> SimulatedEntityType<C> entities(EntityTypeKey<C> key) {
        return (SimulatedEntityType<C>) entities;
    }

    public Operations operations() {
        return process.raft().operations();
    }
}
