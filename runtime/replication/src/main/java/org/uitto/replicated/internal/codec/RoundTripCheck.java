package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.io.KryoBufferOverflowException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.failure.internal.ExceptionCauses;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.KryoSerializer;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.internal.ProtobufMessages;
import org.uitto.kryo.internal.RecordAnalysis;
import org.uitto.kryo.internal.RoundTripCandidateFinder;
import org.uitto.kryo.internal.RoundTripComparisonRules;
import org.uitto.kryo.internal.ValueSize;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/**
 * Checks that the values of one role (the events, the states or the replies of a group) are read back as they were written.
 *
 * <p>Every value is scanned for classes that are new at their place, and is serialized, deserialized and compared if it has one.
 * Scans of large collections, and checks of values without a new class, are paid from the node's {@link CheckBudget}.
 *
 * <p>A loss rejects the value, also if a sample finds it. Later values of that class are then all checked, so that a retry does not pass. A change of an event or a reply by a serializer that the
 * application has chosen is accepted with a warning. Not thread-safe.
 */
public final class RoundTripCheck {
    /** Scans may use the budget this far in advance. */
    private static final long MAX_ADVANCE_MILLIS = 50_000;

    private static final long SCAN_NANOS_PER_ELEMENT = 20;
    private static final long CHECK_NANOS_PER_OBJECT = 250;

    /** A check runs code that is rarely compiled, which costs far more than its few objects. */
    private static final long CHECK_NANOS = 60_000;

    /** The elements that every scan may visit, and those that it may visit while there is credit. */
    private static final int FREE_ELEMENTS = 100;

    private static final int MAX_ELEMENTS = 250_000;

    /** The size of the largest value that is checked as a whole. Of a larger one, only the new parts are. */
    private static final int MAX_CHECKED_OBJECTS = 20_000;

    private static final int MAX_SAMPLED_OBJECTS = 2_000;
    private static final int MAX_BYTES_PER_OBJECT = 64;

    /** The states of a single actor that are only sampled after one was too large to be checked as a whole. */
    private static final int VALUES_AFTER_LARGE_STATE = 1_000;

    /** Under load, the clock is read once per this many values. */
    private static final int VALUES_PER_POLL = 32;

    /** Limits the warnings to one for each class, which many groups may share. */
    private static final ClassValue<AtomicBoolean> IS_REPORTED = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
            return new AtomicBoolean();
        }
    };

    /**
     * Thrown for a value that would not be read back as it was. The message names the class, the field and the remedy.
     */
    public static final class RoundTripException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        RoundTripException(String message) {
            super(message);
        }
    }

    private final String role;
    private final ActorSystem<?> system;
    private final boolean isPayload;
    private final CheckBudget.Account account;
    private final IntSupplier protocolVersion;
    private final KryoCodec kryo;
    private final RoundTripCandidateFinder requiredSites;

    /** Separate, so that the budget has no influence on which values must pass a check. */
    private final RoundTripCandidateFinder sampledSites;

    private final Set<String> unchecked;
    private final int maxObjects;
    private final ChosenSerializers chosen;
    private @Nullable ValueCodec codec;

    /** The classes of the values in which a sample has found a loss. */
    private final Set<Class<?>> lossy = new HashSet<>();

    private int valuesUntilWatched;
    private long pauseMillis;
    private int valuesUntilPoll;

    /**
     * Creates a check that has seen no class yet, and has a budget of its own.
     *
     * @param role "event", "state" or "reply", for messages
     * @param isPayload whether the values are embedded in Uitto's own, as those of entities are; a Kryo id then overrides a binding
     * @param clock milliseconds
     */
    public RoundTripCheck(String role, ActorSystem<?> system, boolean isPayload, LongSupplier clock) {
        this(role, system, isPayload, new CheckBudget(clock));
    }

    /** Creates a check that shares the {@code budget} of a node. */
    public RoundTripCheck(String role, ActorSystem<?> system, boolean isPayload, CheckBudget budget) {
        this(role, system, isPayload, budget, () -> ProtocolVersion.PRESENT);
    }

    /** Creates a check that also rejects the classes which a group cannot store with its {@code protocolVersion}. */
    RoundTripCheck(
            String role, ActorSystem<?> system, boolean isPayload, CheckBudget budget, IntSupplier protocolVersion) {
        this.protocolVersion = protocolVersion;
        this.role = role;
        this.system = system;
        this.isPayload = isPayload;
        this.account = budget.newAccount();
        this.kryo = KryoCodec.get(system);
        this.requiredSites = newFinder(role, kryo);
        this.sampledSites = newFinder(role, kryo);
        this.unchecked = Set.copyOf(system.settings().config().getStringList(RoundTripComparisonRules.SETTING));
        this.chosen = new ChosenSerializers(system, isPayload);
        this.maxObjects = Math.min(MAX_CHECKED_OBJECTS, kryo.limits().maxMessageBytes() / MAX_BYTES_PER_OBJECT);
    }

    private static RoundTripCandidateFinder newFinder(String role, KryoCodec kryo) {
        return new RoundTripCandidateFinder(
                type -> kryo.hasCustomSerializer(type) || ProtobufMessages.includes(type),
                type -> !kryo.hasCustomSerializer(type)
                        && (RoundTripComparisonRules.mayLoseTransientField(type, kryo.bindings()::isUnchecked)
                                || (!role.equals("state") && RecordAnalysis.computesComponents(type))),
                kryo.limits().maxDepth());
    }

    /**
     * Checks a value if it has a new class or a transient field, or is an event or a reply with a record that computes its components. Samples the others.
     *
     * @param isSuspect whether to scan large collections regardless of the budget, as after an event with a new class
     * @return whether it had a new class
     * @throws RoundTripException if it would not be read back as it is
     */
    public boolean require(Object value, boolean isSuspect) {
        boolean isSampled = --valuesUntilPoll < 0 && poll();
        boolean hasPassed = false;
        try {
            boolean isLossy = !lossy.isEmpty() && lossy.contains(value.getClass());
            int visited = requiredSites.scan(value, isSuspect || isLossy ? MAX_ELEMENTS : FREE_ELEMENTS);
            if (requiredSites.isDue() || ((isLossy || isWatched(value, requiredSites)) && --valuesUntilWatched < 0)) {
                boolean isWhole = check(value, requiredSites, true);
                valuesUntilWatched = isWhole || isPayload || !role.equals("state") ? 0 : VALUES_AFTER_LARGE_STATE;
            } else {
                sample(value, !isSuspect && visited >= FREE_ELEMENTS && pauseMillis < MAX_ADVANCE_MILLIS, isSampled);
            }
            hasPassed = true;
            return requiredSites.isDue();
        } finally {
            requiredSites.finish(hasPassed);
        }
    }

    /** Every replica applies an event as its chosen serializer reads it back, so that loses nothing later. */
    private boolean isWatched(Object value, RoundTripCandidateFinder sites) {
        return sites.hasWatchedClass() && (role.equals("state") || chosen.boundTo(value) == null);
    }

    /** Returns whether the budget allows a sample. */
    private boolean poll() {
        long earlierMillis = pauseMillis;
        pauseMillis = account.pauseMillis();
        valuesUntilPoll = pauseMillis > 0 && pauseMillis == earlierMillis ? VALUES_PER_POLL : 0;
        return pauseMillis == 0;
    }

    private void charge(long costNanos) {
        account.charge(costNanos);
        pauseMillis = account.pauseMillis();
    }

    private void sample(Object value, boolean scans, boolean isSampled) {
        if (!scans && !isSampled) {
            return;
        }
        try {
            if (scans) {
                charge(sampledSites.scan(value, MAX_ELEMENTS) * SCAN_NANOS_PER_ELEMENT);
            }
            boolean isDue = sampledSites.isDue() || isWatched(value, sampledSites);
            if (isDue || isSampled) {
                check(value, sampledSites, isDue);
            }
        } catch (RoundTripException e) {
            lossy.add(value.getClass());
            valuesUntilWatched = 0;
            throw e;
        } finally {
            sampledSites.finish(true);
        }
    }

    private void warnOnce(Object value, String message) {
        Object content = Objects.requireNonNullElse(SerializerChoice.contentOf(value), value);
        if (!IS_REPORTED.get(content.getClass()).getAndSet(true)) {
            system.log().warn("{} This is logged once for each class.", message);
        }
    }

    /** Returns false if the value was too large to be checked as a whole. */
    private boolean check(Object value, RoundTripCandidateFinder sites, boolean isDue) {
        if (unchecked.contains(value.getClass().getName())) {
            return true;
        }
        int max = isDue ? maxObjects : Math.min(maxObjects, MAX_SAMPLED_OBJECTS);
        int size = ValueSize.estimate(value, max);
        if (!isDue) {
            charge(CHECK_NANOS + size * CHECK_NANOS_PER_OBJECT);
        }
        if (size <= max
                || sites.isTooDeep()
                || (isDue && isPayload && kryo.bindings().delegateFor(value) != null)) {
            requireSame(value, value);
            return true;
        } else if (isDue && (isPayload || SerializerChoice.serializerFor(system, value) instanceof KryoSerializer)) {
            for (Object part : sites.dueParts()) {
                if (!kryo.isRegistered(part.getClass()) || ValueSize.estimate(part, max) <= max) {
                    requireSame(value, part);
                }
            }
        }
        return false;
    }

    /**
     * Serializes a value of any size, and returns the deserialized copy.
     *
     * @throws RoundTripException if the copy cannot be made, or cannot replace the value
     */
    public Object copyOf(Object value) {
        return requireSame(value, value);
    }

    /**
     * Returns {@code value} as other nodes will read it, if the application has chosen its serializer, and otherwise itself. A payload
     * that was read back is returned as a {@link SerializedEvent}.
     *
     * @throws RoundTripException if it cannot be read back
     */
    public Object asStored(Object value) {
        try {
            if (!chosen.mayChange(value)) {
                return value;
            } else if (!isPayload) {
                return readBack(value, false);
            }
            RestingValue bytes = kryo.rest(value);
            return new SerializedEvent(bytes, kryo.wake(bytes));
        } catch (CodecException | KryoSerializationException e) {
            throw unreadable(value, e);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private Object requireSame(Object whole, Object part) {
        Optional<String> loss;
        try {
            Serializer serializer = chosen.boundTo(whole);
            Object copy = readBack(part, isPayload || part != whole);
            loss = unchecked.contains(whole.getClass().getName())
                    ? Optional.empty()
                    : rules(serializer).loss(part, copy);
            if (loss.isEmpty()) {
                return copy;
            } else if (isChosenLoss(serializer, part, copy)) {
                warnOnce(
                        whole,
                        subject(whole) + " is changed by its serializer"
                                + (role.equals("event")
                                        ? ", and every replica applies it as it is stored: "
                                        : ", so it differs once it is read back: ")
                                + loss.get());
                return copy;
            }
        } catch (CodecException | KryoSerializationException e) {
            if (role.equals("state") && !isPayload && isTooLarge(e)) {
                return part; // A snapshot is streamed, so it may exceed the size of a message.
            }
            throw unreadable(whole, e);
        } catch (Throwable thrown) { // The comparison calls equals, hashCode and accessors of the application.
            throw new RoundTripException(subject(whole) + " cannot be used after it is read back: "
                    + ApplicationExceptionPolicy.describe(thrown)
                    + ". Check that its methods do not depend on a transient field or an enclosing object.");
        }
        throw new RoundTripException(subject(whole) + " would not be read back as it was: " + loss.get());
    }

    /** A state must not change, because the replicas read it back at different times. One that is also the event has been read back already. */
    private boolean isChosenLoss(@Nullable Serializer serializer, Object value, Object copy) {
        if (role.equals("state")) {
            return false;
        } else if (serializer != null) {
            return true;
        }
        Set<String> accepted = new HashSet<>(unchecked);
        accepted.addAll(chosen.handWritten());
        return new RoundTripComparisonRules(kryo::hasCustomSerializer, false, accepted)
                .loss(value, copy)
                .isEmpty();
    }

    private RoundTripException unreadable(Object value, Exception cause) {
        return new RoundTripException(subject(value) + " cannot be stored and read back: " + cause.getMessage());
    }

    private static boolean isTooLarge(Throwable failure) {
        return ExceptionCauses.first(KryoBufferOverflowException.class, failure).isPresent();
    }

    private Object readBack(Object value, boolean isEmbedded) throws CodecException, KryoSerializationException {
        if (isEmbedded) {
            RestingValue resting = kryo.rest(value);
            ValueCodec.requireStorable(resting.shapes(), protocolVersion.getAsInt());
            return kryo.wake(resting);
        } else if (codec == null) {
            codec = new ValueCodec(system);
        }
        byte[] bytes = codec.write(List.of(value));
        ValueCodec.requireStorable(codec.schemasAfter(bytes), protocolVersion.getAsInt());
        return codec.readSingle(ByteString.fromArrayUnsafe(bytes));
    }

    /** Jackson maps fields, like Kryo. Nothing is known of how any other serializer treats the fields of a class. */
    private RoundTripComparisonRules rules(@Nullable Serializer serializer) {
        if (serializer == null) {
            return new RoundTripComparisonRules(kryo::hasCustomSerializer, false, unchecked);
        }
        boolean isJackson =
                serializer.getClass().getName().toLowerCase(Locale.ROOT).contains("jackson");
        return new RoundTripComparisonRules(type -> !isJackson || ProtobufMessages.includes(type), true, unchecked);
    }

    private String subject(Object value) {
        return "The " + role + " " + value.getClass().getName();
    }
}
