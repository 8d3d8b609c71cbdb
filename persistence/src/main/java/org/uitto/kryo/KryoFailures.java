package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.KryoBufferOverflowException;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ExceptionCauses;
import org.uitto.kryo.internal.schema.RegisteredType;

/** Creates serialization exceptions that state the cause, the location in the message and the remedy. */
record KryoFailures(KryoLimits limits, RegistrationHints hints) {
    /** The message prefix by which Kryo's depth limit exception is recognized. */
    private static final String TOO_DEEP = "Max depth exceeded";

    /** Creates the exception for an unregistered class. */
    UnregisteredClassException unregistered(Class<?> type, String path, @Nullable Throwable cause) {
        String where = path.isEmpty() ? "" : " (at " + path + ")";
        return new UnregisteredClassException(
                type, "Class " + type.getTypeName() + " has no id" + where + ". " + hints.hintFor(type), cause);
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

    UnwritableObjectException tooLarge(RegisteredType type, SizeLimit limit, @Nullable Throwable cause) {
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
                cause,
                ExceptionCauses.first(UnknownTypeException.class, cause)
                        .map(UnknownTypeException::omission)
                        .orElse(null));
    }

    /** Creates the exception for trailing bytes after an object. */
    UnreadableBytesException trailing(RegisteredType type, long length, long remaining) {
        return new UnreadableBytesException(
                "The " + length + " bytes of a " + type.type().getName() + " (id " + type.id() + ") have " + remaining
                        + " trailing bytes. They are corrupt or were written by a newer version.",
                null);
    }

    UnreadableBytesException unknownManifest(String manifest) {
        boolean number = !manifest.isEmpty()
                && manifest.length() <= 10
                && manifest.chars().allMatch(c -> c >= '0' && c <= '9');
        return new UnreadableBytesException(
                number
                        ? FixedClassResolver.unknownId((int) Long.parseLong(manifest))
                        : "The manifest is not a class id: \"" + manifest.substring(0, Math.min(manifest.length(), 100))
                                + "\". These bytes were not written by " + KryoSerializer.class.getName() + ".",
                null,
                number ? Omission.ofClass((int) Long.parseLong(manifest)) : null);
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
