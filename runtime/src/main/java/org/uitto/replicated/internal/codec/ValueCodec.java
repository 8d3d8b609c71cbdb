package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.serialization.DisabledJavaSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.uitto.failure.internal.UserFailures;
import org.uitto.kryo.AskHome;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoSerializer;
import org.uitto.kryo.LargeObjects;
import org.uitto.kryo.Omission;
import org.uitto.kryo.ShapeReader;
import org.uitto.kryo.SizeLimit;
import org.uitto.kryo.UnreadableBytesException;

/**
 * Users' values as bytes, by whatever serializer Pekko has for them: serializer id (4 bytes), manifest, length (4 bytes),
 * bytes. Values stand one after the other.
 *
 * <p>The shapes of their classes travel apart from them, where a version of Uitto that knows nothing of shapes does not look: behind
 * the last command of a message, behind a reply, in the log before the first event that needs them, behind the state in a snapshot.
 */
public final class ValueCodec {
    private static final SizeLimit LARGEST = new SizeLimit(Integer.MAX_VALUE, "uitto.kryo.limits.max-message-bytes");

    private final ActorSystem<?> system;
    private final Serialization serialization;
    private final KryoSerializer kryo;
    private final LargeObjects largeObjects;
    private final StringCache manifests = new StringCache();
    private final Output buffer = new Output(1024, -1);
    private final Input alone = new Input();
    private final ShapeReader shapeReader;
    private final Logger log;
    private final Address address;
    private final Set<Omission> told = new HashSet<>();
    private final Consumer<Omission> tells = this::tell;
    private ClassShapes appended = ClassShapes.NONE;
    private @Nullable RoundTripCheck replies;

    public ValueCodec(ActorSystem<?> system) {
        this.system = system;
        this.serialization = SerializationExtension.get(system);
        this.kryo = new KryoSerializer((ExtendedActorSystem) Adapter.toClassic(system));
        this.largeObjects = LargeObjects.of(system);
        this.shapeReader = kryo.shapeReader();
        this.log = system.log();
        this.address = system.address();
    }

    /** Returns the address that local actor references have for other nodes. */
    public Address address() {
        return address;
    }

    /** A value that can't be written or read. */
    public static final class CodecException extends Exception {
        private static final long serialVersionUID = 1;

        /** The message may quote an exception of the application, and must fit into a reply. */
        private static final int MAX_MESSAGE_CHARS = 8_000;

        public CodecException(String message) {
            super(shortened(message));
        }

        public CodecException(String message, Throwable cause) {
            super(shortened(message), cause);
        }

        private static String shortened(String message) {
            return message.length() <= MAX_MESSAGE_CHARS ? message : message.substring(0, MAX_MESSAGE_CHARS) + "...";
        }

        /** What this node's classes lack, if the value is one of a newer version of the application. */
        public Optional<Omission> unknown() {
            return getCause() instanceof UnreadableBytesException unreadable ? unreadable.unknown() : Optional.empty();
        }

        /** Whether a serializer has refused the bytes: with other classes it might take them. */
        public boolean isRefusal() {
            return getCause() instanceof NotSerializableException
                    || getCause() instanceof ClassNotFoundException
                    || getCause() instanceof LinkageError;
        }
    }

    /** What Pekko needs beside the bytes of a value to read it. */
    public record WrittenBy(int serializerId, String manifest) {}

    /** {@code values}, one after the other, and behind them the shapes of their classes. */
    public byte[] write(List<?> values) throws CodecException {
        return write(values, LARGEST);
    }

    /** Does what {@link #write(List)} does, unless one of them is larger than {@code limit}. */
    byte[] write(List<?> values, SizeLimit limit) throws CodecException {
        BufferTrimmer.reset(buffer);
        appended = ClassShapes.NONE;
        for (Object value : values) {
            append(value, buffer, limit);
        }
        takeShapes().write(buffer);
        byte[] bytes = buffer.toBytes();
        BufferTrimmer.reset(buffer);
        return bytes;
    }

    public ActorSystem<?> system() {
        return system;
    }

    /**
     * Does what {@link #write(List, SizeLimit)} does, for a reply.
     *
     * @throws RoundTripCheck.RoundTripException if its recipient would not read it as it is
     */
    public byte[] writeReply(Object reply, SizeLimit limit) throws CodecException {
        byte[] bytes = write(List.of(reply), limit);
        if (replies == null) {
            replies = new RoundTripCheck(
                    "reply", system, false, () -> 0); // Without a clock: new classes only, no samples.
        }
        replies.require(reply, false);
        return bytes;
    }

    /** Who would write {@code value}. */
    public WrittenBy writerOf(Object value) throws CodecException {
        try {
            Serializer serializer = serializerFor(value);
            return new WrittenBy(serializer.identifier(), Serializers.manifestFor(serializer, value));
        } catch (Throwable e) {
            throw unwritable(value, UserFailures.contain(e));
        }
    }

    /**
     * Gives {@code pieces} the bare bytes of {@code value}, which may be large. Other serializers than Uitto's make one piece.
     *
     * @param isOfAnySize whether it may be larger than a message
     * @return the shapes of its classes
     */
    public ClassShapes writeInPieces(Object value, boolean isOfAnySize, Consumer<ByteString> pieces)
            throws CodecException {
        try {
            Serializer serializer = serializerFor(value);
            if (serializer instanceof KryoSerializer) {
                return isOfAnySize ? largeObjects.write(value, pieces) : largeObjects.writeAsMessage(value, pieces);
            }
            pieces.accept(ByteString.fromArrayUnsafe(toBinary(system, serializer, value)));
            return ClassShapes.NONE;
        } catch (Throwable e) {
            throw unwritable(value, UserFailures.contain(e));
        }
    }

    /**
     * The value that {@link #writeInPieces} has made the next {@code lengthBytes} of {@code source} of.
     *
     * @throws UncheckedIOException if {@code source} fails
     */
    public Object readInPieces(
            WrittenBy writer, InputStream source, long lengthBytes, ClassShapes writtenAs, Consumer<Omission> omissions)
            throws CodecException {
        byte[] whole;
        try {
            if (writer.serializerId() == kryo.identifier()) {
                return largeObjects.read(writer.manifest(), source, lengthBytes, writtenAs, omissions);
            }
            whole = source.readNBytes(Math.toIntExact(lengthBytes));
        } catch (NotSerializableException e) {
            throw unreadable(writer.serializerId(), writer.manifest(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            return serialization
                    .deserialize(whole, writer.serializerId(), writer.manifest())
                    .get();
        } catch (Throwable e) {
            throw unreadable(writer.serializerId(), writer.manifest(), UserFailures.contain(e));
        }
    }

    /**
     * Whom Pekko gives such values to. What an application has given an id goes without a binding too, and so do the values of the JDK
     * that may be in any other: Pekko has Java serialization for these, which is off.
     */
    private Serializer serializerFor(Object value) throws NotSerializableException {
        return serializerFor(serialization, kryo, value);
    }

    /** The one that this codec would have for {@code value} in {@code system}. */
    static Serializer serializerFor(ActorSystem<?> system, Object value) {
        Serialization serialization = SerializationExtension.get(system);
        KryoSerializer kryo = new KryoSerializer((ExtendedActorSystem) Adapter.toClassic(system));
        try {
            return serializerFor(serialization, kryo, value);
        } catch (NotSerializableException e) {
            return kryo; // Which says best what is missing.
        }
    }

    private static Serializer serializerFor(Serialization serialization, KryoSerializer kryo, Object value)
            throws NotSerializableException {
        Object content = contentOf(value);
        if (content != null && kryo.isRegistered(content.getClass()) && !hasSerializer(serialization, content)) {
            return kryo; // Pekko has one for what is around it, which needs another for the content.
        }
        Serializer serializer;
        try {
            serializer = serialization.serializerFor(value.getClass());
        } catch (NotSerializableException e) {
            if (kryo.isRegistered(value.getClass())) {
                return kryo;
            }
            throw e;
        }
        return serializer instanceof DisabledJavaSerializer && kryo.isRegistered(value.getClass()) ? kryo : serializer;
    }

    /** Returns the content of an {@code Optional} or a successful {@code StatusReply}, and null for any other value. */
    static @Nullable Object contentOf(Object value) {
        return value instanceof Optional<?> optional
                ? optional.orElse(null)
                : value instanceof StatusReply<?> status && status.isSuccess() ? status.getValue() : null;
    }

    /** Calls a serializer other than Uitto's. One that writes actor references, such as Jackson's, needs this node's address. */
    static byte[] toBinary(ActorSystem<?> system, Serializer serializer, Object value) {
        return Serialization$.MODULE$.withTransportInformation(
                (ExtendedActorSystem) Adapter.toClassic(system), () -> serializer.toBinary(value));
    }

    private static boolean hasSerializer(Serialization serialization, Object value) {
        try {
            return !(serialization.serializerFor(value.getClass()) instanceof DisabledJavaSerializer);
        } catch (NotSerializableException e) {
            return false;
        }
    }

    /** Appends {@code value}, which may be as large as any message. */
    public void append(Object value, Output output) throws CodecException {
        append(value, output, LARGEST);
    }

    /**
     * Appends {@code value} to {@code output}, or leaves it as it was. The shapes of its classes are for {@link #takeShapes}.
     *
     * @param limit how large it may be. Other serializers than Uitto's know no limit: the caller looks at what they have written.
     */
    public void append(Object value, Output output, SizeLimit limit) throws CodecException {
        int start = output.position();
        try {
            Serializer serializer = serializerFor(value);
            output.writeInt(serializer.identifier());
            if (serializer instanceof KryoSerializer) {
                appended = appended.and(kryo.append(value, output, limit));
            } else {
                output.writeString(Serializers.manifestFor(serializer, value));
                byte[] bytes = toBinary(system, serializer, value);
                output.writeInt(bytes.length);
                output.writeBytes(bytes);
            }
        } catch (Throwable e) {
            output.setPosition(start);
            throw unwritable(value, UserFailures.contain(e));
        }
    }

    public int kryoIdentifier() {
        return kryo.identifier();
    }

    /** How many bytes {@link #takeShapes} would have. */
    public int shapesLengthBytes() {
        return appended.lengthBytes();
    }

    /** The shapes that whoever reads what was appended since the last call needs. */
    public ClassShapes takeShapes() {
        ClassShapes taken = appended;
        appended = ClassShapes.NONE;
        return taken;
    }

    private static CodecException unwritable(Object value, Throwable e) {
        return new CodecException(
                "A value of class " + value.getClass().getName() + " can't be serialized: " + reason(e), e);
    }

    /** The message of an error alone says little, if it has one. */
    private static String reason(Throwable e) {
        return e instanceof Error ? e.toString() : String.valueOf(e.getMessage());
    }

    /** Many values are appended or read from now on until {@link #endRun}, which then costs less. */
    public void beginRun() {
        kryo.beginRun();
    }

    /** Ends what {@link #beginRun} has begun. */
    public void endRun() {
        kryo.endRun();
    }

    /** Appends a command for another system, which knows that it comes from {@code home}. */
    public void appendCommand(Object command, Output output, AskHome home, SizeLimit limit) throws CodecException {
        home.enter();
        try {
            append(command, output, limit);
        } finally {
            AskHome.leave();
        }
    }

    /** The next {@code count} values, commands that have come from {@code home}; the {@link CodecException} in place of one that can't be read. */
    public List<Object> readCommands(Input input, int count, ClassShapes writtenAs, AskHome home) {
        List<Object> commands = new ArrayList<>(count);
        home.enter();
        try {
            for (int i = 0; i < count; i++) {
                commands.add(readOrFailure(input, writtenAs));
            }
        } finally {
            AskHome.leave();
        }
        return commands;
    }

    private Object readOrFailure(Input input, ClassShapes writtenAs) {
        try {
            return read(input, writtenAs, tells);
        } catch (CodecException e) {
            return e;
        }
    }

    /** The only value in {@code bytes}, which {@link #write} has written. */
    public Object readAlone(ByteString bytes) throws CodecException {
        Input input = new Input(bytes.toArrayUnsafe());
        return read(input, shapesBehind(input, 1), tells);
    }

    /** {@code bytes}, which {@link #write} has made of one value, with {@code more} among the shapes behind it. */
    public byte[] withShapes(byte[] bytes, ClassShapes more) throws CodecException {
        Input input = new Input(bytes);
        int behind = behind(input, 1);
        Output output = new Output(bytes.length + more.lengthBytes(), -1);
        output.writeBytes(bytes, 0, behind);
        shapes(bytes, behind, bytes.length - behind).and(more).write(output);
        return output.toBytes();
    }

    /** The shapes behind the only value in {@code bytes}; none if there is no value. */
    public ClassShapes shapesBehind(byte[] bytes) throws CodecException {
        alone.setBuffer(bytes);
        int behind;
        try {
            behind = behind(alone, 1);
        } catch (CodecException e) {
            return ClassShapes.NONE; // Whoever wants the value will say so.
        }
        return shapes(bytes, behind, bytes.length - behind);
    }

    /** The shapes behind the next {@code count} values, at the first of which {@code input} stays. */
    public ClassShapes shapesBehind(Input input, int count) throws CodecException {
        int behind = behind(input, count);
        return shapes(input.getBuffer(), behind, input.limit() - behind);
    }

    /** The position behind the next {@code count} values, at the first of which {@code input} stays. */
    public int behind(Input input, int count) throws CodecException {
        int start = input.position();
        try {
            for (int i = 0; i < count; i++) {
                input.readInt();
                skipString(input);
                int lengthBytes = checkedLength(input);
                input.setPosition(input.position() + lengthBytes);
            }
            return input.position();
        } catch (KryoException | IndexOutOfBoundsException | NegativeArraySizeException e) {
            throw new CodecException("There are not " + count + " values: " + e.getMessage(), e);
        } finally {
            input.setPosition(start);
        }
    }

    /** Kryo marks the last byte of an ASCII string, and the first of any other. */
    private static void skipString(Input input) {
        byte[] bytes = input.getBuffer();
        int at = input.position();
        if (bytes[at] < 0) {
            input.readString();
            return;
        }
        while (bytes[at] >= 0) {
            at++;
        }
        input.setPosition(at + 1);
    }

    /** The shapes that {@code length} bytes of {@code array} from {@code offset} hold. */
    public ClassShapes shapes(byte[] array, int offset, int length) throws CodecException {
        try {
            return shapeReader.read(array, offset, length);
        } catch (IllegalArgumentException e) {
            throw new CodecException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Says, once for each, what there is no place for here. */
    public void tell(Omission omission) {
        if (told.add(omission)) {
            log.info(
                    "What comes from a newer version of the application has {}, for which there is no place here: it is left out",
                    omission.text());
        }
    }

    /** Whether this node's classes have a place for what was left out before. */
    public boolean hasPlaceFor(Omission omission) {
        return kryo.hasPlaceFor(omission);
    }

    /** The next value, of classes whose shapes are not known. After a value that can't be read the next one can be. */
    public Object read(Input input) throws CodecException {
        return read(input, ClassShapes.NONE, omission -> {});
    }

    /**
     * The next value. After a value that can't be read the next one can be.
     *
     * @param writtenAs the shapes of its classes; none if they are not known
     * @param omissions is told what there is no place for here
     */
    public Object read(Input input, ClassShapes writtenAs, Consumer<Omission> omissions) throws CodecException {
        int serializerId = input.readInt();
        String manifest = manifests.read(input);
        int length = checkedLength(input);
        int start = input.position();
        input.setPosition(start + length);
        try {
            return serializerId == kryo.identifier()
                    ? kryo.fromBinary(
                            input.getBuffer(), start, length, manifest == null ? "" : manifest, writtenAs, omissions)
                    : deserialized(serializerId, manifest == null ? "" : manifest, input.getBuffer(), start, length);
        } catch (Throwable e) {
            throw unreadable(serializerId, manifest, UserFailures.contain(e));
        }
    }

    private static CodecException unreadable(int serializerId, @Nullable String manifest, Throwable e) {
        return new CodecException(
                "A value of serializer " + serializerId + ", manifest \"" + manifest + "\", can't be read: "
                        + reason(e),
                e);
    }

    /** The shapes that this node's classes have, of all values in {@code input} that it can read and that have any. */
    public ClassShapes ownShapes(Input input) throws CodecException {
        ClassShapes found = ClassShapes.NONE;
        while (!input.end()) {
            int start = input.position();
            boolean hasShapes = input.readInt() == kryo.identifier();
            input.setPosition(start);
            if (hasShapes) {
                try {
                    buffer.reset();
                    append(read(input), buffer);
                } catch (CodecException e) {
                    log.debug("Nothing is known of the classes of a value that can't be read", e);
                }
                found = found.and(takeShapes());
            } else {
                input.setPosition(behind(input, 1));
            }
        }
        return found;
    }

    private static int checkedLength(Input input) throws CodecException {
        int length = input.readInt();
        if (length < 0 || length > input.limit() - input.position()) {
            throw new CodecException("A value claims " + length + " bytes, of " + (input.limit() - input.position()));
        }
        return length;
    }

    private Object deserialized(int serializerId, String manifest, byte[] array, int offset, int length) {
        return serialization
                .deserialize(Arrays.copyOfRange(array, offset, offset + length), serializerId, manifest)
                .get();
    }
}
