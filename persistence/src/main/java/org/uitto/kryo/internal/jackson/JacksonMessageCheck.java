package org.uitto.kryo.internal.jackson;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import scala.Function0;

/**
 * Finds the properties that Jackson has skipped in a message, or in a stored value whose structure does not show them. Unlike {@link JacksonVersionCheck}, it knows only the {@link JacksonSignature} of the
 * writer's class. A message is parsed only if this node would write it with other bytes. Thread-safe.
 */
public final class JacksonMessageCheck {
    private final ExtendedActorSystem system;
    private final Map<Class<?>, String> structures = new ConcurrentHashMap<>();
    private final Set<Class<?>> warned = ConcurrentHashMap.newKeySet();

    public JacksonMessageCheck(ExtendedActorSystem system) {
        this.system = system;
    }

    /**
     * Checks a {@code value} that {@code serializer}, one of Jackson's, has read from {@code bytes}.
     *
     * @param transform what a migration has done first
     * @param checksRemovals false for a stored value of the reader's version, whose recorded structures show the removed properties
     * @return why it is refused: it has a value in an unknown property or one that does not fit, lacks a removed property, or cannot be checked
     */
    public Optional<String> check(
            Object value,
            Serializer serializer,
            byte[] bytes,
            UnaryOperator<Object> transform,
            JacksonSignature.Writer writer,
            boolean checksRemovals) {
        JacksonMapper mapper = JacksonMapper.of(serializer).orElseThrow();
        try {
            Optional<String> missing = checksRemovals && writer.hasRemovals()
                    ? withTransport(() -> writer.missingIn(mapper.readTree(bytes, transform)))
                    : Optional.empty();
            byte[] rewritten = withTransport(() -> serializer.toBinary(value));
            if (missing.isPresent() || Arrays.equals(bytes, rewritten) || differOnlyInOrder(bytes, rewritten)) {
                return missing;
            }
            return SkippedProperty.between(
                            withTransport(
                                    () -> writer.normalize(writer.applyDefaults(mapper.readTree(bytes, transform)))),
                            withTransport(() -> writer.normalize(mapper.readTree(rewritten))),
                            () -> structures.computeIfAbsent(
                                    value.getClass(), type -> new JacksonStructure(mapper).describe(type)))
                    .stream()
                    .findFirst()
                    .map(
                            property -> property.describe(value.getClass())
                                    + " If the data is newer, update this node. If the change is already declared, see \"Jackson classes\" in docs/reference/class-changes.md.");
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            if (writer.isKnown()) {
                return Optional.of(
                        "Another release has written this "
                                + value.getClass().getName()
                                + ", and this one cannot check that it has read all properties: "
                                + e
                                + ". Make sure that the class can write each value that it reads. If the data is newer, update this node.");
            } else if (warned.add(value.getClass())) { // What Uitto 0.8 has stored must still open.
                LoggerFactory.getLogger(JacksonMessageCheck.class)
                        .warn(
                                "Cannot check a {} from Uitto 0.8 or earlier for renamed Jackson properties. Change this class only in two releases; see docs/reference/class-changes.md.",
                                value.getClass().getName(),
                                e);
            }
            return Optional.empty();
        }
    }

    /** Jackson needs the actor system to write and read an actor reference. */
    private <T extends @Nullable Object> T withTransport(Function0<T> action) {
        return Serialization$.MODULE$.withTransportInformation(system, action);
    }

    /** A set may be written in another order than it was read. */
    private static boolean differOnlyInOrder(byte[] received, byte[] rewritten) {
        if (received.length != rewritten.length) {
            return false;
        }
        int[] counts = new int[1 << Byte.SIZE];
        for (int i = 0; i < received.length; i++) {
            counts[Byte.toUnsignedInt(received[i])]++;
            counts[Byte.toUnsignedInt(rewritten[i])]--;
        }
        return Arrays.stream(counts).allMatch(count -> count == 0);
    }
}
