/** The keyspace and the data types. All are immutable, so a snapshot or a reader can keep an old version. */
@NullMarked
package org.uitto.samples.redis.types;

import org.jspecify.annotations.NullMarked;
