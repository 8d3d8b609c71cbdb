package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.KryoBufferOverflowException;
import com.esotericsoftware.kryo.io.Output;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.IntSupplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.failure.internal.ExceptionCauses;
import org.uitto.kryo.AskHome;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializer;
import org.uitto.kryo.SerializerBindings;
import org.uitto.kryo.ShapeReader;
import org.uitto.kryo.SizeLimit;
import org.uitto.kryo.UnreadableBytesException;
import org.uitto.kryo.internal.jackson.JacksonVersionCheck;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.release.UnknownTypeException;
import org.uitto.log.EntryMetadata;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.part.Blank;
import org.uitto.replicated.internal.part.Compound;
import org.uitto.replicated.internal.part.InPart;

/**
 * Serializes application values with the serializer that Pekko has for them. Layout: serializer id (4 bytes), manifest,
 * length (4 bytes), bytes. Several values are concatenated.
 *
 * <p>The schemas of their classes are stored separately, in places that versions without schemas ignore: after the last
 * command of a batch, after a reply, in the log before the first event that needs them, and after the state in a
 * snapshot.
 */
public final class ValueCodec {
    private static final SizeLimit MAX_MESSAGE_SIZE =
            new SizeLimit(Integer.MAX_VALUE, "uitto.kryo.limits.max-message-bytes");

    private final ActorSystem<?> system;
    private final Serialization serialization;
    private final SerializerBindings bindings;
    private final ClassVersions versions;
    private final ErrorReplies errors;
    private final KryoSerializer kryo;
    private final StringCache manifests = new StringCache();
    private final Output buffer = new Output(1024, -1);
    private final Input singleValueInput = new Input();
    private final ShapeReader schemaReader;
    private final Address address;
    private final IntSupplier protocolVersion;

    private final Set<String> storedFacts = new HashSet<>();
    private ClassShapes appended = ClassShapes.NONE;
    private @Nullable RoundTripCheck replies;

    public ValueCodec(ActorSystem<?> system) {
        this(system, () -> ProtocolVersion.PRESENT);
    }

    /** @param protocolVersion the version that the group has agreed on */
    public ValueCodec(ActorSystem<?> system, IntSupplier protocolVersion) {
        this.protocolVersion = protocolVersion;
        this.system = system;
        this.serialization = SerializationExtension.get(system);
        this.kryo = new KryoSerializer((ExtendedActorSystem) Adapter.toClassic(system));
        this.bindings = KryoCodec.get(system).bindings();
        this.versions = KryoCodec.get(system).versions();
        this.errors = new ErrorReplies(system);
        this.schemaReader = kryo.shapeReader();
        this.address = system.address();
    }

    /** Returns the version that the group has agreed on. */
    public int protocolVersion() {
        return protocolVersion.getAsInt();
    }

    /** Returns a codec of the same group for another thread. */
    public ValueCodec copy() {
        return new ValueCodec(system, protocolVersion);
    }

    /** Returns whether the group may store data with these schemas. Uitto 0.8 cannot read byte strings. */
    public boolean mayStore(ClassShapes schemas) {
        return protocolVersion.getAsInt() >= ProtocolVersion.NINTH || !schemas.hasByteString();
    }

    /** Throws unless the group {@linkplain #mayStore may store} data with these schemas. */
    public void requireStorable(ClassShapes schemas) throws CodecException {
        requireStorable(schemas, protocolVersion.getAsInt());
    }

    static void requireStorable(ClassShapes schemas, int protocolVersion) throws CodecException {
        if (protocolVersion < ProtocolVersion.NINTH && schemas.hasByteString()) {
            throw new CodecException(
                    "A field of Pekko's ByteString needs protocol version 9. Update all nodes and run \"uitto upgrade\", or use a byte[]");
        }
    }

    /** Returns the address that local actor references have for other nodes. */
    public Address address() {
        return address;
    }

    /** Thrown for a value that cannot be serialized or deserialized. */
    public static final class CodecException extends Exception {
        private static final long serialVersionUID = 1;

        /** The message may quote an exception of the application, and must fit into a reply. */
        private static final int MAX_MESSAGE_CHARS = 8_000;

        private final boolean isTooLarge;

        public CodecException(String message) {
            this(message, false);
        }

        public CodecException(String message, Throwable cause) {
            super(shortened(message), cause);
            this.isTooLarge = ExceptionCauses.first(KryoBufferOverflowException.class, cause)
                    .isPresent();
        }

        private CodecException(String message, boolean isTooLarge) {
            super(shortened(message));
            this.isTooLarge = isTooLarge;
        }

        /** Creates the exception for a value that exceeds a size limit. */
        public static CodecException tooLarge(String message) {
            return new CodecException(message, true);
        }

        public boolean isTooLarge() {
            return isTooLarge;
        }

        private static String shortened(String message) {
            return message.length() <= MAX_MESSAGE_CHARS ? message : message.substring(0, MAX_MESSAGE_CHARS) + "...";
        }

        /** Returns what this node's classes lack, if the value comes from a newer version of the application. */
        public Optional<Omission> unknown() {
            return ExceptionCauses.first(UnknownTypeException.class, getCause()).map(UnknownTypeException::omission);
        }

        /** Returns whether a serializer has rejected the bytes, which it might accept with other classes. */
        public boolean isRefusal() {
            return getCause() instanceof NotSerializableException
                    || getCause() instanceof ClassNotFoundException
                    || getCause() instanceof LinkageError;
        }
    }

    /** Serializes {@code values}, followed by the schemas of their classes. */
    public byte[] write(List<?> values) throws CodecException {
        return write(values, MAX_MESSAGE_SIZE);
    }

    /** Like {@link #write(List)}, but fails if a value exceeds {@code limit}. */
    byte[] write(List<?> values, SizeLimit limit) throws CodecException {
        BufferTrimmer.reset(buffer);
        appended = ClassShapes.NONE;
        for (Object value : values) {
            append(value, buffer, limit);
        }
        takeSchemas().write(buffer);
        byte[] bytes = buffer.toBytes();
        BufferTrimmer.reset(buffer);
        return bytes;
    }

    /** Serializes a value without its schemas. These may include classes of earlier values, and so differ between two calls for the same value. */
    public byte[] writeForComparison(Object value) throws CodecException {
        BufferTrimmer.reset(buffer);
        append(value, buffer);
        appended = ClassShapes.NONE;
        byte[] bytes = buffer.toBytes();
        BufferTrimmer.reset(buffer);
        return bytes;
    }

    public ActorSystem<?> system() {
        return system;
    }

    /**
     * Like {@link #write(List, SizeLimit)}, for a reply.
     *
     * @throws RoundTripCheck.RoundTripException if its recipient would not read it as it is
     */
    public byte[] writeReply(Object reply, SizeLimit limit) throws CodecException {
        byte[] bytes = write(List.of(reply), limit);
        if (replies == null) {
            replies = new RoundTripCheck(
                    "reply", system, false, () -> 0); // Without a clock: new classes only, no samples.
        }
        if (reply instanceof Compound compound) {
            for (Object each : compound.values()) {
                replies.require(each, false);
            }
        } else {
            replies.require(reply, false);
        }
        return bytes;
    }

    Serializer serializerFor(Object value) throws NotSerializableException {
        return SerializerChoice.serializerFor(serialization, bindings, kryo, value);
    }

    /** Appends {@code value}, limited only by the maximum message size. */
    public void append(Object value, Output output) throws CodecException {
        append(value, output, MAX_MESSAGE_SIZE);
    }

    /**
     * Appends {@code value} to {@code output}, which is unchanged on failure. The schemas of its classes are collected
     * for {@link #takeSchemas}.
     *
     * @param limit the maximum size. Only Uitto's serializer enforces it, so the caller must check the written size
     */
    public void append(Object value, Output output, SizeLimit limit) throws CodecException {
        int start = output.position();
        try {
            if (value instanceof InPart inPart) {
                int inner = PartFrame.begin(output, inPart.part());
                append(inPart.value(), output, limit);
                PartFrame.finish(output, inner);
                return;
            } else if (value instanceof Compound compound) {
                int inner = CompoundFrame.begin(output);
                append(compound.sentHeader(), output, limit);
                for (Object each : compound.values()) {
                    append(each, output, limit);
                }
                PartFrame.finish(output, inner);
                return;
            }
            Serializer serializer = serializerFor(value);
            output.writeInt(serializer.identifier());
            if (serializer instanceof KryoSerializer) {
                appended = appended.and(kryo.append(value, output, limit));
            } else {
                output.writeString(bindings.manifestOf(serializer, value));
                byte[] bytes = errors.toBinary(serializer, value);
                output.writeInt(bytes.length);
                output.writeBytes(bytes);
                appended = appended.and(bindings.schemasOf(value));
            }
        } catch (CodecException ofInnerValue) {
            output.setPosition(start);
            throw ofInnerValue;
        } catch (Throwable e) {
            output.setPosition(start);
            throw unwritable(value, ApplicationExceptionPolicy.contain(e));
        }
    }

    /** Passes the manifest and the bytes of the value between {@code start} and the position of {@code input} to {@code reader}, if Kryo has written it. */
    public Optional<Object> readKryoValue(Input input, int start, BiFunction<String, Input, Optional<Object>> reader) {
        return ValueFraming.readValueOf(
                kryo.identifier(), new Input(input.getBuffer(), start, input.position() - start), reader);
    }

    public int kryoIdentifier() {
        return kryo.identifier();
    }

    /** Returns the size of the schemas that {@link #takeSchemas} would return. */
    public int schemasLengthBytes() {
        return appended.lengthBytes();
    }

    /** Returns and clears the schemas of the values appended since the last call. */
    public ClassShapes takeSchemas() {
        ClassShapes taken = appended;
        appended = ClassShapes.NONE;
        return taken;
    }

    static CodecException unwritable(Object value, Throwable e) {
        return new CodecException(
                "A value of class " + value.getClass().getName() + " cannot be serialized: " + reason(e), e);
    }

    /** Includes the class of an {@code Error}, whose message alone is rarely informative. */
    private static String reason(Throwable e) {
        return e instanceof Error ? e.toString() : String.valueOf(e.getMessage());
    }

    /** Starts a batch of many values, which are cheaper to write or read until {@link #endBatch}. */
    public void beginBatch() {
        kryo.beginRun();
    }

    /** Ends the batch that {@link #beginBatch} has started. */
    public void endBatch() {
        kryo.endRun();
    }

    /** Appends a command for another system, with ask paths shortened relative to {@code home}. */
    public void appendCommand(Object command, Output output, AskHome home, SizeLimit limit) throws CodecException {
        home.enter();
        try {
            append(command, output, limit);
        } finally {
            AskHome.leave();
        }
    }

    /**
     * Reads the next {@code count} commands, which come from {@code home}. An unreadable command is returned as its
     * {@link CodecException}.
     */
    public List<Object> readCommands(Input input, int count, ClassShapes writtenAs, AskHome home) {

        List<Object> commands = new ArrayList<>(count);

        home.enter();
        try {
            for (int i = 0; i < count; i++) {
                commands.add(readCommand(input, writtenAs));
            }
        } finally {
            AskHome.leave();
        }
        return commands;
    }

    /** A command keeps its part, whose replica may lack its classes only because it does not run that part. */
    private Object readCommand(Input input, ClassShapes writtenAs) {
        try {
            if (CompoundFrame.isNext(input)) {
                return CompoundFrame.read(input, () -> readCommand(input, writtenAs));
            }
            return PartFrame.isNext(input)
                    ? new InPart(PartFrame.enter(input).part(), readCommand(input, writtenAs))
                    : read(input, writtenAs, ReadMode.MESSAGE);
        } catch (CodecException e) {
            return e;
        }
    }

    /** Reads the single value that {@link #write} has written to {@code bytes}. */
    public Object readSingle(ByteString bytes) throws CodecException {
        return readSingle(bytes, ReadMode.PLAIN);
    }

    /** Like {@link #readSingle(ByteString)}, for a reply that another release may have written. */
    public Object readReply(ByteString bytes) throws CodecException {
        return readSingle(bytes, ReadMode.MESSAGE);
    }

    private Object readSingle(ByteString bytes, ReadMode mode) throws CodecException {
        Input input = new Input(bytes.toArrayUnsafe());
        ClassShapes writtenAs = schemasAfter(input, 1);
        try {
            writtenAs.requireMigrations(versions);
        } catch (UnreadableBytesException e) {
            throw new CodecException("A stored value cannot be read: " + e.getMessage(), e);
        }
        return read(input, writtenAs, mode);
    }

    /** Returns {@code bytes}, a single value from {@link #write}, with {@code more} added to its schemas. */
    public byte[] withSchemas(byte[] bytes, ClassShapes more) throws CodecException {
        Input input = new Input(bytes);
        int end = positionAfter(input, 1);
        Output output = new Output(bytes.length + more.lengthBytes(), -1);
        output.writeBytes(bytes, 0, end);
        readSchemas(bytes, end, bytes.length - end).and(more).write(output);
        return output.toBytes();
    }

    /** Returns the schemas after the single value in {@code bytes}; none if there is no value. */
    public ClassShapes schemasAfter(byte[] bytes) throws CodecException {
        singleValueInput.setBuffer(bytes);
        int end;
        try {
            end = positionAfter(singleValueInput, 1);
        } catch (CodecException _) {
            return ClassShapes.NONE; // Reading the value itself reports the error.
        }
        return readSchemas(bytes, end, bytes.length - end);
    }

    /** Returns the schemas after the next {@code count} values, without advancing {@code input}. */
    public ClassShapes schemasAfter(Input input, int count) throws CodecException {
        int end = positionAfter(input, count);
        return readSchemas(input.getBuffer(), end, input.limit() - end);
    }

    /** Returns the position after the next {@code count} values, without advancing {@code input}. */
    public int positionAfter(Input input, int count) throws CodecException {
        return ValueFraming.positionAfter(input, count);
    }

    /** Decodes the schemas in {@code length} bytes of {@code array} from {@code offset}. */
    public ClassShapes readSchemas(byte[] array, int offset, int length) throws CodecException {
        try {
            return schemaReader.read(array, offset, length);
        } catch (IllegalArgumentException e) {
            throw new CodecException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Adds the versions of classes that the group's log or snapshot has recorded.
     *
     * @param isCommitted false for a snapshot, which also has facts that only its writer knew
     */
    public void restoreVersions(EntryMetadata metadata, boolean isCommitted) {
        List<String> facts = metadata.get(EntryMetadata.CLASS_VERSIONS)
                .map(versions::restore)
                .orElse(List.of());
        if (isCommitted) {
            storedFacts.addAll(facts);
        }
    }

    /** Returns whether the group has committed a fact about a class. */
    public boolean hasStored(String fact) {
        return storedFacts.contains(fact);
    }

    /** Returns whether this node's classes can now represent data that was skipped earlier. */
    public boolean canRepresent(Omission omission) {
        return kryo.hasPlaceFor(omission);
    }

    /** Returns whether this node's classes now declare a field that was skipped earlier as removed. */
    public boolean isDeclaredRemoved(Omission omission) {
        return versions.isDeclaredRemoved(omission.classId(), omission.part())
                || bindings.presenceOf(omission).equals(Optional.of(JacksonVersionCheck.Presence.REMOVED));
    }

    /** Reads the next value, whose schemas are unknown. After a failure, the following value can still be read. */
    public Object read(Input input) throws CodecException {
        return read(input, ClassShapes.NONE, ReadMode.PLAIN);
    }

    /**
     * Reads the next value. After a failure, the following value can still be read.
     *
     * @param writtenAs the schemas of its classes; none if they are unknown
     *
     */
    public Object read(Input input, ClassShapes writtenAs, ReadMode mode) throws CodecException {
        if (PartFrame.isNext(input)) {
            PartFrame frame = PartFrame.enter(input);
            return frame.isEmpty() ? Blank.INSTANCE : new InPart(frame.part(), read(input, writtenAs, mode));
        } else if (CompoundFrame.isNext(input)) {
            return CompoundFrame.read(input, () -> read(input, writtenAs, mode));
        }
        int serializerId = input.readInt();
        String manifest = manifests.read(input);
        int length = ValueFraming.checkedLength(input);
        int start = input.position();
        input.setPosition(start + length);
        try {
            return serializerId == kryo.identifier()
                    ? kryo.fromBinary(
                            input.getBuffer(), start, length, manifest == null ? "" : manifest, writtenAs, mode)
                    : deserialized(
                            serializerId,
                            manifest == null ? "" : manifest,
                            Arrays.copyOfRange(input.getBuffer(), start, start + length),
                            writtenAs,
                            mode);
        } catch (Throwable e) {
            throw unreadable(serializerId, manifest, ApplicationExceptionPolicy.contain(e));
        }
    }

    static CodecException unreadable(int serializerId, @Nullable String manifest, Throwable e) {
        return new CodecException(
                "A value of serializer " + serializerId + ", manifest \"" + manifest + "\", cannot be read: "
                        + reason(e),
                e);
    }

    Object deserialized(int serializerId, String manifest, byte[] bytes, ClassShapes writtenAs, ReadMode mode)
            throws UnreadableBytesException {
        Object value = bindings.fromBinary(serializerId, manifest, bytes);
        bindings.checkRead(value, serializerId, manifest, bytes, writtenAs, mode);
        return errors.restore(value, bytes);
    }
}
