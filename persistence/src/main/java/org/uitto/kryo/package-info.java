/**
 * A Pekko serializer based on Kryo, in which every class has a fixed id.
 *
 * <p>Class names are never written, and only registered classes can be serialized. {@code uitto.kryo.registrations} and
 * {@link org.uitto.kryo.KryoRegistrar} assign the ids. {@link org.uitto.kryo.KryoSerializer} is the Pekko serializer,
 * and {@link org.uitto.kryo.KryoCodec} offers the same without Pekko's envelope, for callers that batch. All input is
 * treated as possibly corrupt or malicious: a length is accepted only if the remaining bytes can hold it.
 *
 * <p>A released format never changes. An improved format gets a new id, and the old one stays readable.
 */
@NullMarked
package org.uitto.kryo;

import org.jspecify.annotations.NullMarked;
