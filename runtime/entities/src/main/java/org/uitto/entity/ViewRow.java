package org.uitto.entity;

import org.uitto.kryo.KryoSerializable;

/**
 * A row that a {@link ViewQuery} has found.
 *
 * @param <Value> the type of the value
 */
public record ViewRow<Value>(String entityId, Key key, Value value) implements KryoSerializable {}
