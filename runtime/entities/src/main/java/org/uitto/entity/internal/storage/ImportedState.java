package org.uitto.entity.internal.storage;

import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.behavior.StateReplacement;

/**
 * An imported snapshot, which replaces the state of an entity. It is sent and logged in place of an old event, but reaches neither the
 * event handler nor an event stream.
 *
 * @param state the state after the events that the snapshot covers
 */
public record ImportedState(Object state) implements KryoSerializable, StateReplacement {}
