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

    /** The form of protocol version 4. */
    record Plain(String key, long fingerprint, Object message) implements KeyedCommand {}

    /** The form of protocol version 5. A proxy sends it {@linkplain #plain plain} until it knows that the group has that version. */
    record Described(String key, long fingerprint, CommandDescription description, Object message)
            implements KeyedCommand {
        public Plain plain() {
            return new Plain(key, fingerprint, message);
        }
    }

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
