package org.uitto.replicated.internal.idempotency;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.StructuralChecksum;
import org.uitto.replicated.internal.effect.CommandDescription;
import org.uitto.replicated.internal.effect.CommandDigest;
import org.uitto.replicated.internal.effect.KeyedCommand;

/**
 * The hashes that a key keeps of its first command, to tell a repeat from a different command; see {@code docs/internals/mechanisms/commands.md#idempotency-keys}.
 *
 * <p>Two supplied fingerprints decide alone. If only one command has one, equal hashes of the values mean a repeat, and
 * otherwise the outcome is unknown. Without fingerprints, different hashes of the values refuse the command, and equal
 * ones mean a repeat unless the command is ambiguous.
 *
 * @param digest null if only the fingerprint is known, as in protocol version 4
 * @param stored null unless an earlier release has stored the command itself
 */
record FirstCommand(
        long fingerprint, @Nullable Digest digest, @Nullable StoredCommand stored) {
    FirstCommand(long fingerprint, @Nullable Digest digest) {
        this(fingerprint, digest, null);
    }

    /** Remains after an erasure. Every release takes it for the checksum of a different command. */
    static final FirstCommand ERASED = new FirstCommand(0, null);

    /** Among the removed places of a stored description, it marks a command that is ambiguous. */
    private static final int AMBIGUOUS = 0;

    /** The stored part of a {@link CommandDescription}, and whether its command {@linkplain CommandDigest#isAmbiguous is ambiguous}. */
    record Digest(long content, long classes, int classId, boolean isSupplied, boolean isAmbiguous) {
        boolean hasOtherClassId(CommandDescription other) {
            return classId != other.classId() && classId >= 0 && other.classId() >= 0;
        }
    }

    /** The result of a comparison. */
    enum Match {
        SAME,
        DIFFERENT,
        /** It is a different command, or a repeat whose classes have changed. */
        UNRECOGNIZED,
        /** Only one of the commands has a supplied fingerprint, and they may differ in what that does not count. */
        INCOMPARABLE
    }

    static FirstCommand of(KryoCodec codec, KeyedCommand command) {
        CommandDescription description = descriptionOf(codec, command);
        return new FirstCommand(
                command.fingerprint(),
                description == null
                        ? null
                        : new Digest(
                                description.content(),
                                description.classes(),
                                description.classId(),
                                description.isSupplied(),
                                !description.isSupplied()
                                        && new CommandDigest(codec, command.message()).isAmbiguous()));
    }

    /** Returns that of a transaction before protocol version 9, in the form of a supplied fingerprint. */
    static FirstCommand ofTransaction(long fingerprint) {
        return new FirstCommand(fingerprint, new Digest(0, 0, -1, true, false));
    }

    /** Returns a copy in which the hashes of values have a salt. */
    FirstCommand with(Salt salt) {
        return new FirstCommand(
                salt.apply(fingerprint),
                digest == null
                        ? null
                        : new Digest(
                                salt.apply(digest.content),
                                digest.classes,
                                digest.classId,
                                digest.isSupplied,
                                digest.isAmbiguous));
    }

    /** A plain command can be described here if it has arrived unchanged, which only Kryo guarantees for the order of collections. */
    private static @Nullable CommandDescription descriptionOf(KryoCodec codec, KeyedCommand command) {
        if (command instanceof KeyedCommand.Described described) {
            return described.description();
        }
        return codec.bindings().delegateFor(command.message()) == null
                        && StructuralChecksum.ofCommand(command.message()) == command.fingerprint()
                ? CommandDescription.of(codec, command.message(), false)
                : null;
    }

    /** @param salt the one that this has */
    Match compare(KryoCodec codec, KeyedCommand repeat, Salt salt) {
        CommandDescription second = descriptionOf(codec, repeat);
        Match match = compareHashes(codec, repeat, second, salt);
        return match != Match.SAME && stored != null && stored.isRepeatedBy(codec, digest, repeat.message(), second)
                ? Match.SAME
                : match;
    }

    private Match compareHashes(KryoCodec codec, KeyedCommand repeat, @Nullable CommandDescription second, Salt salt) {
        Digest first = digest;
        boolean hasSameFingerprint = fingerprint == salt.apply(repeat.fingerprint());
        if (first == null || second == null) {
            return hasSameFingerprint
                            || (first == null
                                    && fingerprint == salt.apply(StructuralChecksum.ofCommand(repeat.message())))
                    ? Match.SAME
                    : Match.UNRECOGNIZED;
        } else if (first.isSupplied && second.isSupplied()) {
            return hasSameFingerprint ? Match.SAME : Match.DIFFERENT;
        }
        boolean hasSameContent = first.content == salt.apply(second.content());
        boolean hasSameClasses = first.classes == second.classes();
        if (first.isSupplied || second.isSupplied()) {
            return hasSameContent ? Match.SAME : Match.INCOMPARABLE;
        } else if (!hasSameContent) {
            return hasSameClasses || first.hasOtherClassId(second) ? Match.DIFFERENT : Match.UNRECOGNIZED;
        } else if (hasSameClasses && hasSameFingerprint) {
            return Match.SAME;
        }
        // The content tells neither null from an empty Optional, as the fingerprint does, nor the two uses of a reused
        // name.
        CommandDigest own = new CommandDigest(codec, repeat.message());
        boolean mayDiffer = hasSameClasses ? own.hasAbsentOptional() : first.isAmbiguous || own.isAmbiguous();
        return mayDiffer ? Match.UNRECOGNIZED : Match.SAME;
    }

    /**
     * Writes all but the fingerprint: whether there is a digest, and its components. Uitto 0.8 also stored two lists of places in the command's
     * classes, the command itself, and a flag about it. These are empty now, apart from {@link #AMBIGUOUS}.
     */
    void write(Output output) {
        output.writeBoolean(digest != null);
        if (digest != null) {
            output.writeLong(digest.content);
            output.writeLong(digest.classes);
            output.writeVarInt(digest.classId, false);
            output.writeBoolean(digest.isSupplied);
            output.writeVarInt(digest.isAmbiguous ? 1 : 0, true);
            if (digest.isAmbiguous) {
                output.writeInt(AMBIGUOUS);
            }
            output.writeVarInt(0, true);
        }
        output.writeVarInt(0, true);
        output.writeBoolean(false);
    }

    static FirstCommand read(long fingerprint, Input input) {
        Digest digest = null;
        List<Integer> removed = List.of();
        List<Integer> unordered = List.of();
        if (input.readBoolean()) {
            long content = input.readLong();
            long classes = input.readLong();
            int classId = input.readVarInt(false);
            boolean isSupplied = input.readBoolean();
            removed = readPlaces(input);
            unordered = readPlaces(input);
            digest = new Digest(content, classes, classId, isSupplied, removed.contains(AMBIGUOUS));
        }
        byte[] bytes = input.readBytes(input.readVarInt(true));
        boolean hasCallersClasses = input.readBoolean();
        return new FirstCommand(
                fingerprint,
                digest,
                bytes.length == 0 ? null : new StoredCommand(bytes, removed, unordered, hasCallersClasses));
    }

    private static List<Integer> readPlaces(Input input) {
        return IntStream.of(input.readInts(input.readVarInt(true))).boxed().toList();
    }
}
