package org.uitto.replicated.internal.idempotency;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.StructuralChecksum;
import org.uitto.replicated.internal.effect.CommandDescription;
import org.uitto.replicated.internal.effect.CommandDigest;
import org.uitto.replicated.internal.effect.KeyedCommand;

/**
 * The data that a key keeps of its first command, to tell a repeat from a different command; see {@code docs/internals/mechanisms/idempotency.md}.
 *
 * @param description null if only the fingerprint is known, as in protocol version 4
 * @param bytes the command as a {@link StoredValue}; empty if it is not kept
 * @param hasCallersClasses whether the leader that serialized it had the classes of its caller, and so has skipped nothing
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record FirstCommand(
        long fingerprint, @Nullable CommandDescription description, byte[] bytes, boolean hasCallersClasses) {
    private static final byte[] NOT_KEPT = {};

    /** Among the removed places, it marks a command that {@linkplain CommandDigest#isAmbiguous is ambiguous}. Uitto 0.5 finds no such place. */
    private static final int AMBIGUOUS = 0;

    /** The result of a comparison. */
    enum Match {
        SAME,
        DIFFERENT,
        /** The checksums of protocol version 4 differ, as they also do after a class change. */
        DIFFERENT_CHECKSUM,
        /** The information is insufficient. */
        UNKNOWN
    }

    /** Returns what protocol version 4 keeps. */
    static FirstCommand ofFingerprint(long fingerprint) {
        return new FirstCommand(fingerprint, null, NOT_KEPT, false);
    }

    /**
     * Returns what protocol version 5 keeps.
     *
     * @param message the message of {@code command}, whose actor references may be replaced
     */
    static FirstCommand of(KryoCodec codec, KeyedCommand command, Object message, int maxBytes) {
        CommandDescription description = descriptionOf(codec, command);
        byte[] bytes = NOT_KEPT;
        if (maxBytes > 0 && (description == null || !description.isSupplied())) {
            try {
                bytes = StoredValue.of(codec.rest(message)).toBytes();
            } catch (KryoSerializationException _) {
                bytes = NOT_KEPT; // A local caller's command need not be serializable.
            }
        }
        boolean isKept = bytes.length > 0 && bytes.length <= maxBytes;
        if (description == null || description.isSupplied()) {
            return new FirstCommand(command.fingerprint(), description, isKept ? bytes : NOT_KEPT, false);
        }
        CommandDigest digest = digestOf(codec, command);
        return new FirstCommand(
                command.fingerprint(),
                digest.isAmbiguous() ? description.withRemoved(AMBIGUOUS) : description,
                isKept ? bytes : NOT_KEPT,
                isKept && digest.classes() == description.classes());
    }

    private static CommandDigest digestOf(KryoCodec codec, KeyedCommand command) {
        return new CommandDigest(codec, command.message(), Set.of(), Set.of(), false);
    }

    FirstCommand withoutBytes() {
        return new FirstCommand(fingerprint, description, NOT_KEPT, false);
    }

    private static boolean hasClasses(KryoCodec codec, KeyedCommand command, CommandDescription description) {
        return CommandDescription.of(codec, command.message(), false).classes() == description.classes();
    }

    /** A plain command can be described here if it has arrived unchanged, which only Kryo guarantees for the order of collections. */
    private static @Nullable CommandDescription descriptionOf(KryoCodec codec, KeyedCommand command) {
        if (command instanceof KeyedCommand.Described described) {
            return described.description();
        }
        return codec.bindings().delegateFor(command.message()) == null && hasChecksum(command, command.fingerprint())
                ? CommandDescription.of(codec, command.message(), false)
                : null;
    }

    private static boolean hasChecksum(KeyedCommand command, long checksum) {
        return StructuralChecksum.ofCommand(command.message()) == checksum;
    }

    Match compare(KryoCodec codec, KeyedCommand repeat) {
        CommandDescription first = description;
        CommandDescription second = descriptionOf(codec, repeat);
        boolean hasSameFingerprint = fingerprint == repeat.fingerprint();
        if (first == null || second == null) {
            if (hasSameFingerprint || (first == null && hasChecksum(repeat, fingerprint))) {
                return Match.SAME;
            }
            return bytes.length == 0 ? Match.DIFFERENT_CHECKSUM : compareValues(codec, repeat, second, false);
        } else if (first.isSupplied() && second.isSupplied()) {
            return hasSameFingerprint ? Match.SAME : Match.DIFFERENT;
        } else if (first.content() == second.content()) {
            return first.isSupplied() || second.isSupplied()
                    ? Match.SAME
                    : compareEqualContent(codec, repeat, first, second);
        } else if (first.isSupplied() || second.isSupplied()) { // Such commands may differ in what does not count.
            return compareValues(codec, repeat, second, false) == Match.SAME ? Match.SAME : Match.UNKNOWN;
        } else if (first.classId() != second.classId() && first.classId() >= 0 && second.classId() >= 0) {
            return Match.DIFFERENT;
        }
        boolean haveSameClasses = first.classes() == second.classes();
        if (haveSameClasses
                && first.unordered().equals(second.unordered())
                && !(hasCallersClasses && second.unordered().isEmpty() && hasClasses(codec, repeat, second))) {
            return Match.DIFFERENT; // The difference may be in a field that a leader skips, or in a list next to a set.
        }
        Match match = compareValues(codec, repeat, second, false);
        return match == Match.UNKNOWN && haveSameClasses ? Match.DIFFERENT : match;
    }

    /** The content tells neither null from an empty {@code Optional}, as the fingerprint does, nor the two uses of a reused name. */
    private Match compareEqualContent(
            KryoCodec codec, KeyedCommand repeat, CommandDescription first, CommandDescription second) {
        boolean hasSameFingerprint = fingerprint == repeat.fingerprint();
        if (first.classes() == second.classes()) {
            if (hasSameFingerprint || !digestOf(codec, repeat).hasAbsentOptional()) {
                return Match.SAME;
            }
            return hasCallersClasses ? compareValues(codec, repeat, second, true) : Match.UNKNOWN;
        }
        boolean isAmbiguous =
                first.removed().contains(AMBIGUOUS) || digestOf(codec, repeat).isAmbiguous();
        if (hasSameFingerprint && !isAmbiguous) {
            return Match.SAME;
        }
        return switch (compareValues(codec, repeat, second, true)) {
            case SAME -> Match.SAME;
            case DIFFERENT ->
                hasCallersClasses ? Match.DIFFERENT : Match.UNKNOWN; // The first leader may have skipped a field.
            default -> isAmbiguous ? Match.UNKNOWN : Match.SAME;
        };
    }

    /** Compares both commands as this node's classes read them, without what either caller has removed or left unordered. */
    private Match compareValues(
            KryoCodec codec, KeyedCommand repeat, @Nullable CommandDescription second, boolean countsEmpty) {
        if (bytes.length == 0) {
            return Match.UNKNOWN;
        }
        Set<Integer> removed = new HashSet<>();
        Set<Integer> unordered = new HashSet<>();
        for (CommandDescription each : new CommandDescription[] {description, second}) {
            if (each != null) {
                removed.addAll(each.removed());
                unordered.addAll(each.unordered());
            }
        }
        try {
            Object stored = StoredValue.ofBytes(bytes, codec).value(codec);
            Object received = codec.wake(codec.rest(repeat.message()));
            return new CommandDigest(codec, stored, removed, unordered, countsEmpty).content()
                            == new CommandDigest(codec, received, removed, unordered, countsEmpty).content()
                    ? Match.SAME
                    : Match.DIFFERENT;
        } catch (KryoSerializationException _) {
            return Match.UNKNOWN;
        }
    }

    /** Writes all but the fingerprint: whether there is a description, its components, the bytes after their length, and {@code hasCallersClasses}. */
    void write(Output output) {
        output.writeBoolean(description != null);
        if (description != null) {
            output.writeLong(description.content());
            output.writeLong(description.classes());
            output.writeVarInt(description.classId(), false);
            output.writeBoolean(description.isSupplied());
            for (List<Integer> places : List.of(description.removed(), description.unordered())) {
                output.writeVarInt(places.size(), true);
                places.forEach(output::writeInt);
            }
        }
        output.writeVarInt(bytes.length, true);
        output.writeBytes(bytes);
        output.writeBoolean(hasCallersClasses);
    }

    static FirstCommand read(long fingerprint, Input input) {
        CommandDescription description = input.readBoolean()
                ? new CommandDescription(
                        input.readLong(),
                        input.readLong(),
                        input.readVarInt(false),
                        input.readBoolean(),
                        readPlaces(input),
                        readPlaces(input))
                : null;
        return new FirstCommand(fingerprint, description, input.readBytes(input.readVarInt(true)), input.readBoolean());
    }

    private static List<Integer> readPlaces(Input input) {
        List<Integer> places = new ArrayList<>();
        for (int left = input.readVarInt(true); left > 0; left--) {
            places.add(input.readInt());
        }
        return places;
    }
}
