package org.uitto.samples.redis.types;

import org.uitto.samples.redis.protocol.Bytes;

/** A key together with the number of its database. */
public record DatabaseKey(int database, Bytes key) {}
