package org.uitto.replicated.internal.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.typesafe.config.ConfigFactory;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.sql.SQLException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.remote.serialization.ThrowableNotSerializableException;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.Formerly;

class ErrorRepliesTest {
    private static final ActorSystem<Void> SYSTEM =
            ActorSystem.create(Behaviors.empty(), "errors", ConfigFactory.defaultReference());

    private final ValueCodec codec = new ValueCodec(SYSTEM);

    enum Reason {
        BALANCE,
        LIMIT
    }

    record Amount(long cents, Reason reason) {}

    static class Refused extends IllegalStateException {
        final Reason reason;

        Refused(Reason reason, Throwable cause) {
            super("refused", cause);
            this.reason = reason;
        }

        @Override
        public String getMessage() {
            return super.getMessage() + " because of " + reason;
        }
    }

    static final class Overdrawn extends Refused {
        final long cents;
        final List<String> accounts = List.of("a", "b");
        final Amount missing = new Amount(7, Reason.LIMIT);

        Overdrawn(long cents, Throwable cause) {
            super(Reason.BALANCE, cause);
            this.cents = cents;
        }
    }

    static final class Opaque extends RuntimeException {
        final Thread thread = Thread.currentThread();

        Opaque() {
            super("opaque");
        }
    }

    static final class Earlier extends RuntimeException {
        final long cents = Long.parseLong("5");
        final Reason reason = Reason.LIMIT;
    }

    enum Cause {
        @Formerly("LIMIT")
        QUOTA,
        LIMIT
    }

    /** The next version of {@link Earlier}. */
    static final class Renamed extends RuntimeException {
        @Formerly("cents")
        long price;

        long cents = 7;
        Cause reason = Cause.LIMIT;
    }

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    private Throwable read(byte[] bytes) throws Exception {
        return ((StatusReply<?>) codec.readSingle(ByteString.fromArray(bytes))).getError();
    }

    private byte[] write(Throwable exception) throws Exception {
        return codec.write(List.of(StatusReply.error(exception)));
    }

    @Test
    void anExceptionKeepsItsClassMessageFieldsAndCauses() throws Exception {
        Overdrawn copy = assertInstanceOf(
                Overdrawn.class,
                read(write(new Overdrawn(50, new RuntimeException("outer", new SQLException("inner"))))));

        assertEquals("refused because of BALANCE", copy.getMessage());
        assertEquals(
                List.of(50L, Reason.BALANCE, List.of("a", "b"), new Amount(7, Reason.LIMIT)),
                List.of(copy.cents, copy.reason, copy.accounts, copy.missing));
        assertEquals("java.lang.RuntimeException: outer", String.valueOf(copy.getCause()));
        assertEquals(
                "java.sql.SQLException",
                assertInstanceOf(
                                ThrowableNotSerializableException.class,
                                Objects.requireNonNull(copy.getCause()).getCause())
                        .originalClassName());
    }

    @Test
    void exceptionsOfTheJdkAndOfPekkoAreKept() throws Exception {
        for (Throwable each : List.of(
                new NoSuchElementException(),
                new IllegalArgumentException("bad"),
                new TimeoutException("late"),
                new StatusReply.ErrorMessage("text"))) {
            assertEquals(each.toString(), read(write(each)).toString());
        }
    }

    @Test
    void anExceptionThatWouldLoseAFieldIsReplaced() throws Exception {
        assertEquals(
                "opaque",
                assertInstanceOf(ThrowableNotSerializableException.class, read(write(new Opaque())))
                        .originalMessage());
    }

    @Test
    void anExceptionThatCannotReturnItsReplacedCauseIsReplaced() throws Exception {
        assertInstanceOf(
                ThrowableNotSerializableException.class,
                read(write(new UncheckedIOException(new NoSuchFileException("file")))));
    }

    @Test
    void aRenamedFieldOrConstantKeepsItsValue() throws Exception {
        String bytes = new String(write(new Earlier()), StandardCharsets.ISO_8859_1);

        Renamed copy = assertInstanceOf(
                Renamed.class, read(bytes.replaceFirst("Earlier", "Renamed").getBytes(StandardCharsets.ISO_8859_1)));

        assertEquals(List.of(5L, Cause.QUOTA), List.of(copy.price, copy.reason));
        Renamed current = assertInstanceOf(Renamed.class, read(write(new Renamed())));
        assertEquals(List.of(0L, 7L, Cause.LIMIT), List.of(current.price, current.cents, current.reason));
    }

    @Test
    void onlyAKnownExceptionClassIsInstantiated() throws Exception {
        String bytes = new String(write(new IllegalStateException("bad")), StandardCharsets.ISO_8859_1);

        for (String other : List.of("java.lang.AbstractStringBuilder", "java.lang.MissingStateException")) {
            String name = other.substring(0, other.length() - 1) + (char) (other.charAt(other.length() - 1) | 0x80);
            String changed = bytes.replaceFirst("java.lang.IllegalStateExceptio.", name);
            assertInstanceOf(
                    ThrowableNotSerializableException.class, read(changed.getBytes(StandardCharsets.ISO_8859_1)));
        }
    }

    /** Earlier releases pass the bytes to Pekko. */
    @Test
    void pekkoAloneReadsItsSubstitute() throws Exception {
        Serialization serialization = SerializationExtension.get(SYSTEM);
        StatusReply<?> reply = StatusReply.error(new IllegalStateException("bad"));
        Serializer serializer = serialization.findSerializerFor(reply);

        Object copy = serialization
                .deserialize(
                        new ErrorReplies(SYSTEM).toBinary(serializer, reply),
                        serializer.identifier(),
                        Serializers.manifestFor(serializer, reply))
                .get();

        assertEquals(
                "bad",
                assertInstanceOf(ThrowableNotSerializableException.class, ((StatusReply<?>) copy).getError())
                        .originalMessage());
    }

    private static byte[] asEarlier(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1)
                .replaceFirst("Renamed", "Earlier")
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    @Test
    void anOlderClassReadsRenamedFieldsAndConstants() throws Exception {
        Renamed renamed = new Renamed();
        renamed.price = 9;
        renamed.reason = Cause.QUOTA;

        Earlier copy = assertInstanceOf(Earlier.class, read(asEarlier(write(renamed))));

        assertEquals(List.of(9L, Reason.LIMIT), List.of(copy.cents, copy.reason));
        assertInstanceOf(ThrowableNotSerializableException.class, read(asEarlier(write(new Renamed()))));
    }
}
