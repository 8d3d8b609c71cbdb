package org.uitto.samples.redis.types;

/** The value of a key: immutable, and compared by content. */
public interface Value {
    RedisType<?> kind();

    /** Returns the size that {@link Keyspace#bytes} counts, without traversing the value. */
    long bytes();

    /** Returns the reply to {@code OBJECT ENCODING}: the encoding that Redis would use. */
    String encoding();
}
