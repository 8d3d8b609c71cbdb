package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.KryoBufferOverflowException;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ExceptionCauses;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.release.UnknownTypeException;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.FieldSchema;
import org.uitto.kryo.internal.schema.RegisteredType;
import org.uitto.kryo.internal.schema.RegistrationTable;

/** Creates serialization exceptions that state the cause, the location in the message and the remedy. */
record KryoFailures(KryoLimits limits, RegistrationHints hints, RegistrationTable table) {
    /** The message prefix by which Kryo's depth limit exception is recognized. */
    private static final String TOO_DEEP = "Max depth exceeded";

    /** Creates the exception for an unregistered class. */
    UnregisteredClassException unregistered(Class<?> type, String path, @Nullable Throwable cause) {
        String where = path.isEmpty() ? "" : " (at " + path + ")";
        return new UnregisteredClassException(
                type,
                "Class " + type.getTypeName() + " is not declared as serializable" + where + ". " + hints.hintFor(type),
                cause);
    }

    /** Converts an exception that Kryo threw while writing. */
    KryoSerializationException unwritable(RegisteredType type, Throwable cause) {
        for (Throwable e = cause; e != null; e = e.getCause()) {
            if (e instanceof UnregisteredClassInGraph unregistered) {
                return unregistered(unregistered.type(), unregistered.path(), cause);
            }
            if (e instanceof KryoBufferOverflowException) {
                return unwritable(type, "it is larger than " + limits.describeMaxMessageBytes(), cause);
            }
        }
        return unwritable(
                type,
                isTooDeep(cause)
                        ? "it is nested deeper than " + limits.describeMaxDepth()
                                + ". Does it contain a reference cycle? Messages must be trees"
                        : reason(cause),
                cause);
    }

    /** Converts an exception that Kryo threw while writing an object with a size {@code limit}. */
    KryoSerializationException unwritable(RegisteredType type, SizeLimit limit, Throwable cause) {
        return isOverflow(cause) && limit.maxBytes() < limits.maxMessageBytes()
                ? tooLarge(type, limit, cause)
                : unwritable(type, cause);
    }

    UnwritableObjectException tooLarge(RegisteredType type, SizeLimit limit, Throwable cause) {
        return unwritable(type, "it has too many bytes; " + limit.inWords(), cause);
    }

    /** Returns whether the cause is a buffer overflow. */
    static boolean isOverflow(Throwable cause) {
        return ExceptionCauses.first(KryoBufferOverflowException.class, cause).isPresent();
    }

    private static UnwritableObjectException unwritable(RegisteredType type, String reason, @Nullable Throwable cause) {
        return new UnwritableObjectException(
                "A " + type.type().getName() + " (id " + type.id() + ") could not be written: " + reason + ".", cause);
    }

    /** Converts an exception that Kryo threw at {@code position} while reading {@code length} bytes. */
    UnreadableBytesException unreadable(RegisteredType type, long length, long position, Throwable cause) {
        return new UnreadableBytesException(
                "The " + length + " bytes of a " + type.type().getName() + " (id " + type.id()
                        + ") could not be read, at byte " + position + ": "
                        + (isTooDeep(cause) ? "nested deeper than " + limits.describeMaxDepth() : reason(cause)),
                cause);
    }

    /** Creates the exception for trailing bytes after an object. */
    UnreadableBytesException trailing(RegisteredType type, long length, long remaining) {
        return new UnreadableBytesException(
                "The " + length + " bytes of a " + type.type().getName() + " (id " + type.id() + ") have " + remaining
                        + " trailing bytes. They are corrupt or were written by a newer version.",
                null);
    }

    /** Returns the error message for an id that no class has. */
    static String describeUnknown(int id, @Nullable ClassShapes writtenAs, RegistrationTable table) {
        ClassSchema schema = writtenAs == null ? null : writtenAs.find(id);
        String fields = schema == null || schema.parts().isEmpty()
                ? ""
                : schema.parts().stream()
                        .map(FieldSchema::name)
                        .collect(Collectors.joining(", ", " (stored with the fields ", ")"));
        String remedy = RegisteredType.isInNamedRange(id)
                ? "The id is derived from a class name. If the class was renamed or moved, annotate it with"
                        + " @Formerly(\"its.old.Name\"); if it was removed, put it back; if it is new, update this node."
                : "If it was removed from uitto.kryo.registrations, list it in uitto.kryo.former-ids. Otherwise the sender is"
                        + " newer or has other registrations, or the bytes are corrupt.";
        return "No class has the id " + id + " on this node" + fields + ". "
                + Objects.requireNonNullElse(table.conflictOf(id), remedy);
    }

    UnreadableBytesException unknownManifest(String manifest, ClassShapes writtenAs) {
        boolean number = !manifest.isEmpty()
                && manifest.length() <= 10
                && manifest.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!number) {
            return new UnreadableBytesException(
                    "The manifest is not a class id: \"" + manifest.substring(0, Math.min(manifest.length(), 100))
                            + "\". These bytes were not written by " + KryoSerializer.class.getName() + ".",
                    null);
        }
        int id = (int) Long.parseLong(manifest);
        String message = describeUnknown(id, writtenAs, table);
        return new UnreadableBytesException(message, new UnknownTypeException(Omission.ofClass(id), message));
    }

    void requireReadable(RegisteredType type, int length) throws UnreadableBytesException {
        if (length > limits.maxMessageBytes() && !KeptRecord.class.isAssignableFrom(type.type())) {
            throw new UnreadableBytesException(
                    "The " + length + " bytes of a " + type.type().getName() + " (id " + type.id() + ") are more than "
                            + limits.describeMaxMessageBytes() + ".",
                    null);
        }
    }

    private static boolean isTooDeep(Throwable cause) {
        for (Throwable e = cause; e != null; e = e.getCause()) {
            if (e instanceof StackOverflowError
                    || (e instanceof KryoException
                            && String.valueOf(e.getMessage()).startsWith(TOO_DEEP))) {
                return true;
            }
        }
        return false;
    }

    private static String reason(Throwable cause) {
        String message = cause instanceof KryoException ? cause.getMessage() : cause.toString();
        return String.valueOf(message).replace('\n', ' ');
    }
}
