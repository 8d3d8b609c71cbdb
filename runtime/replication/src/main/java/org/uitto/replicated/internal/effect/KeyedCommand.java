package org.uitto.replicated.internal.effect;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.uitto.kryo.KryoSerializable;

/** A command with an idempotency key. */
public sealed interface KeyedCommand extends KryoSerializable {
    /** Starts the name of the reference of an ask with a key. */
    String ASK_PREFIX = "idempotent";

    String key();

    /** Returns a hash of the fingerprint that the caller has supplied, or else the checksum by which protocol version 4 compares commands. */
    long fingerprint();

    Object message();

    /** The form that a proxy of Uitto 0.8 sends until it knows the version of the group. Stashes may store it. */
    record Plain(String key, long fingerprint, Object message) implements KeyedCommand {}

    /** The form that this node sends. */
    record Described(String key, long fingerprint, CommandDescription description, Object message)
            implements KeyedCommand {}

    /** Returns the number that is stored for a fingerprint which a caller has supplied. */
    static long hashOfFingerprint(String fingerprint) {
        return ByteBuffer.wrap(hash(fingerprint)).getLong();
    }

    /** Returns the SHA-256 of {@code text}. */
    static byte[] hash(String text) {
        ByteBuffer chars = ByteBuffer.allocate(Character.BYTES * text.length());
        chars.asCharBuffer().put(text); // An encoder would replace all unpaired surrogates by the same byte.
        try {
            return MessageDigest.getInstance("SHA-256").digest(chars.array());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Idempotency keys need SHA-256, which this JVM lacks", e);
        }
    }

    /** Returns {@code command} without its key, if it has one. */
    static Object unwrap(Object command) {
        return command instanceof KeyedCommand keyed ? keyed.message() : command;
    }
}
