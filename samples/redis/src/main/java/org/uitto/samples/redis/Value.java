package org.uitto.samples.redis;

/** What is under a key: immutable, equal by its content. */
interface Value {
    RedisType<?> kind();

    /** What {@link Keyspace#bytes} counts for it. Known without looking at all of it. */
    long bytes();

    /** What {@code OBJECT ENCODING} says: how Redis would hold such a value. */
    String encoding();
}
