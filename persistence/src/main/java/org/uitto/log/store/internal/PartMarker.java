package org.uitto.log.store.internal;

import org.uitto.kryo.KryoSerializable;

/**
 * The event in the log of a group whose name is that of a part of a shared log. Releases before 0.7 cannot deserialize it, so their
 * replica halts instead of bootstrapping an empty group. It is no data.
 */
public record PartMarker() implements KryoSerializable {}
