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
import org.uitto.kryo.internal.ProtobufMessages;
import org.uitto.kryo.internal.RoundTripCandidateFinder;

/** Finds the values whose serializer the application has chosen, by a binding or in a Kryo registrar. Not thread-safe. */
final class ChosenSerializers {
    private final ActorSystem<?> system;
    private final KryoCodec kryo;
    private final boolean isPayload;
    private final Map<Class<?>, Optional<Serializer>> bound = new HashMap<>();
    private final Set<String> handWritten;
    private final RoundTripCandidateFinder parts;

    /** @param unchecked the names of classes whose hand-written serializers are trusted */
    ChosenSerializers(ActorSystem<?> system, boolean isPayload, Set<String> unchecked) {
        this.system = system;
        this.kryo = KryoCodec.get(system);
        this.isPayload = isPayload;
        this.handWritten = kryo.classesWithApplicationSerializer().stream()
                .filter(type -> !ProtobufMessages.includes(type))
                .map(Class::getName)
                .filter(name -> !unchecked.contains(name))
                .collect(Collectors.toSet());
        this.parts = new RoundTripCandidateFinder(
                kryo::hasCustomSerializer,
                type -> handWritten.contains(type.getName()),
                kryo.limits().maxDepth());
    }

    /** Returns the serializer of {@code value}, or of its content if it is a wrapper; null for Kryo. */
    @Nullable
    Serializer boundTo(Object value) {
        Object wrapped = ValueCodec.contentOf(value);
        Object content = wrapped == null ? value : wrapped;
        if (isPayload) {
            return kryo.bindings().delegateFor(content);
        }
        Optional<Serializer> known = bound.get(content.getClass());
        if (known == null) {
            known = Optional.of(ValueCodec.serializerFor(system, content))
                    .filter(found -> !(found instanceof KryoSerializer));
            bound.put(content.getClass(), known);
        }
        return known.orElse(null);
    }

    /** Returns the names of the classes with a hand-written Kryo serializer. */
    Set<String> handWritten() {
        return handWritten;
    }

    /** Returns whether such a serializer writes {@code value} or a part of it. */
    boolean mayChange(Object value) {
        if (boundTo(value) != null) {
            return !RoundTripCandidateFinder.isScalar(value.getClass());
        } else if (handWritten.isEmpty()) {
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
