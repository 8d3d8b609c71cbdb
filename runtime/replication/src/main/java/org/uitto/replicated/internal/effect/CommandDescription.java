package org.uitto.replicated.internal.effect;

import java.util.List;
import org.uitto.kryo.KryoCodec;

/**
 * The {@link CommandDigest} of a command with an idempotency key. The caller computes it, because serialization may change a value, and
 * the leader may have other classes.
 *
 * @param classId the explicit Kryo id of the command's class; -1 if it has none
 * @param isSupplied whether the caller has supplied the command's fingerprint
 * @param removed it and {@code unordered} only serve to compare the command with one that Uitto 0.8 or earlier has stored
 */
public record CommandDescription(
        long content, long classes, int classId, boolean isSupplied, List<Integer> removed, List<Integer> unordered) {
    public static CommandDescription of(KryoCodec codec, Object command, boolean isSupplied) {
        CommandDigest digest = new CommandDigest(codec, command);
        return new CommandDescription(
                digest.content(),
                digest.classes(),
                codec.explicitIdOf(command.getClass()),
                isSupplied,
                digest.removedPlaces(),
                digest.unorderedPlaces());
    }
}
