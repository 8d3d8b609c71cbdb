package org.uitto.replicated.internal.codec;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializer;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.ProtobufMessages;
import org.uitto.kryo.internal.RoundTripCandidateFinder;
import org.uitto.kryo.internal.RoundTripComparisonRules;

/** Finds the values whose serializer the application has chosen, by a binding or in a Kryo registrar. Not thread-safe. */
final class ChosenSerializers {
    private final ActorSystem<?> system;
    private final KryoCodec kryo;
    private final boolean isPayload;
    private final boolean isCommand;
    private final Map<Class<?>, Optional<Serializer>> bound = new HashMap<>();
    private final Set<String> handWritten;
    private final RoundTripCandidateFinder parts;

    ChosenSerializers(ActorSystem<?> system, boolean isPayload) {
        this(system, isPayload, false);
    }

    /** Returns an instance whose {@link #mayChange} also finds transient fields. No round-trip check rejects those of a command. */
    static ChosenSerializers ofCommands(ActorSystem<?> system, boolean isPayload) {
        return new ChosenSerializers(system, isPayload, true);
    }

    private ChosenSerializers(ActorSystem<?> system, boolean isPayload, boolean isCommand) {
        Set<String> unchecked = Set.copyOf(system.settings().config().getStringList(RoundTripComparisonRules.SETTING));
        this.isCommand = isCommand;
        this.system = system;
        this.kryo = KryoCodec.get(system);
        this.isPayload = isPayload;
        this.handWritten = kryo.classesWithApplicationSerializer().stream()
                .filter(type -> !ProtobufMessages.includes(type))
                .map(Class::getName)
                .filter(name -> !unchecked.contains(name))
                .collect(Collectors.toSet());
        this.parts = new RoundTripCandidateFinder(
                type -> kryo.hasCustomSerializer(type) || (isCommand && !kryo.isRegistered(type)),
                type -> handWritten.contains(type.getName()) || (isCommand && skipsFieldOf(type, unchecked)),
                kryo.limits().maxDepth());
    }

    private boolean skipsFieldOf(Class<?> type, Set<String> unchecked) {
        return !ClassPathIndex.isLibraryClass(type)
                && !unchecked.contains(type.getName())
                && !Enum.class.isAssignableFrom(type)
                && kryo.isRegistered(type)
                && !kryo.hasCustomSerializer(type)
                && ClassModel.of(type).fields().stream()
                        .anyMatch(field -> !field.isSerialized() && !unchecked.contains(field.qualifiedName()));
    }

    /** Returns the serializer of {@code value}, or of its content if it is a wrapper; null for Kryo. */
    @Nullable
    Serializer boundTo(Object value) {
        Object wrapped = SerializerChoice.contentOf(value);
        Object content = wrapped == null ? value : wrapped;
        if (isPayload) {
            return kryo.bindings().delegateFor(content);
        }
        Optional<Serializer> known = bound.get(content.getClass());
        if (known == null) {
            known = Optional.of(SerializerChoice.serializerFor(system, content))
                    .filter(found -> !(found instanceof KryoSerializer));
            bound.put(content.getClass(), known);
        }
        return known.orElse(null);
    }

    /** Returns the names of the classes with a hand-written Kryo serializer. */
    Set<String> handWritten() {
        return handWritten;
    }

    /** Returns whether such a serializer may change {@code value} or a part of it. */
    boolean mayChange(Object value) {
        Serializer serializer = boundTo(value);
        if (serializer != null) {
            return !RoundTripCandidateFinder.isScalar(value.getClass());
        } else if (handWritten.isEmpty() && !isCommand) {
            return false;
        }
        try {
            parts.scan(value, Integer.MAX_VALUE);
            return parts.hasWatchedClass();
        } finally {
            parts.finish(true);
        }
    }
}
