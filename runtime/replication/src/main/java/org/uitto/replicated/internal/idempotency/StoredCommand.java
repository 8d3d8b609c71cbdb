package org.uitto.replicated.internal.idempotency;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.internal.effect.CommandDescription;
import org.uitto.replicated.internal.effect.CommandDigest;

/**
 * The command in the row of a key that Uitto 0.5 to 0.8 has stored. It recognizes a repeat after the class changes that no hash
 * survives, as those releases have promised. It is never written.
 *
 * @param bytes the command as a {@link StoredValue}
 * @param removed the places in its classes that its caller had removed
 * @param unordered the places where the order of elements did not count for its caller
 * @param hasCallersClasses whether the leader that serialized it had the classes of its caller, and so has skipped nothing
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record StoredCommand(byte[] bytes, List<Integer> removed, List<Integer> unordered, boolean hasCallersClasses) {
    /** Returns whether {@code message} repeats this command, although their hashes do not show that. */
    boolean isRepeatedBy(
            KryoCodec codec, FirstCommand.@Nullable Digest first, Object message, @Nullable CommandDescription second) {
        if (first == null || second == null || first.isSupplied() != second.isSupplied()) {
            return hasValuesOf(codec, message, second, false);
        } else if (first.isSupplied() || first.hasOtherClassId(second)) {
            return false;
        }
        boolean hasSameContent = first.content() == second.content();
        if (first.classes() != second.classes()) {
            return hasValuesOf(codec, message, second, hasSameContent);
        } else if (hasSameContent) {
            return hasCallersClasses && hasValuesOf(codec, message, second, true);
        }
        // The difference may be in a field that a leader skips, or in a list next to a set.
        boolean showsAllValues = hasCallersClasses
                && second.unordered().isEmpty()
                && new CommandDigest(codec, message).classes() == second.classes();
        return (showsAllValues || !unordered.equals(second.unordered())) && hasValuesOf(codec, message, second, false);
    }

    /** Compares both commands as this node's classes read them, without what either caller has removed or left unordered. */
    private boolean hasValuesOf(
            KryoCodec codec, Object message, @Nullable CommandDescription second, boolean countsEmpty) {
        Set<Integer> allRemoved = new HashSet<>(removed);
        Set<Integer> allUnordered = new HashSet<>(unordered);
        if (second != null) {
            allRemoved.addAll(second.removed());
            allUnordered.addAll(second.unordered());
        }
        try {
            Object stored = StoredValue.ofBytes(bytes, codec).value(codec);
            Object received = codec.wake(codec.rest(message));
            return new CommandDigest(codec, stored, allRemoved, allUnordered, countsEmpty).content()
                    == new CommandDigest(codec, received, allRemoved, allUnordered, countsEmpty).content();
        } catch (KryoSerializationException _) {
            return false; // The repeat is refused without effect, as its hashes have decided.
        }
    }
}
