package org.uitto.snapshot;

/**
 * A serialized snapshot. The arrays must not be modified.
 *
 * @param descriptor the small amount of data that is needed to deserialize the body
 * @param body the output of the snapshot's serializer
 */
@SuppressWarnings("ArrayRecordComponent") // It carries bytes and is never compared.
record SnapshotContent(byte[] descriptor, byte[] body) {}
