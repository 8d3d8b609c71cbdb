package org.uitto.replicated.internal.behavior;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.UnregisteredClassException;
import org.uitto.kryo.UnregisteredClassFinder.Position;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/**
 * Checks, before a replica starts, that its behavior's commands, events and states can be serialized, as far as the
 * behavior's type arguments and its empty state reveal.
 */
public final class BehaviorSerializabilityCheck {
    private static final int COMMAND = 0;
    private static final int EVENT = 1;
    private static final int STATE = 2;

    /** Limits the warning about likely omissions to one for each behavior class, which many groups may share. */
    private static final ClassValue<AtomicBoolean> IS_INSPECTED = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> behavior) {
            return new AtomicBoolean();
        }
    };

    private final ActorSystem<?> system;
    private final Class<?> behaviorClass;
    private final KryoCodec kryo;
    private final Type[] types;

    private BehaviorSerializabilityCheck(ActorSystem<?> system, Class<?> behavior) {
        this.system = system;
        this.kryo = KryoCodec.get(system);
        this.behaviorClass = behavior;
        this.types = typesOf(behavior);
        kryo.declareClassesOf(behavior);
    }

    /**
     * Returns instructions to make the events and the state of {@code behavior} serializable; empty if no problem was
     * found.
     */
    public static Optional<String> missingForLog(ActorSystem<?> system, ReplicatedBehavior<?, ?, ?> behavior) {
        BehaviorSerializabilityCheck classes = new BehaviorSerializabilityCheck(system, behavior.getClass());
        Optional<String> declared = classes.missing(List.of(classes.types[EVENT], classes.types[STATE]));
        Object emptyState = Inside.emptyState(behavior);
        try {
            if (emptyState != null && declared.isEmpty()) {
                new ValueCodec(system).write(List.of(emptyState));
            }
        } catch (CodecException e) {
            return classes.explain(e, emptyState, Position.STANDALONE);
        }
        return declared.map(text ->
                classes.allMissing(emptyState, List.of(), Position.STANDALONE).orElse(text));
    }

    /**
     * Returns instructions to make the commands of {@code behavior} serializable for remote senders; empty if no
     * problem was found.
     */
    public static Optional<String> missingForCommands(ActorSystem<?> system, ReplicatedBehavior<?, ?, ?> behavior) {
        BehaviorSerializabilityCheck classes = new BehaviorSerializabilityCheck(system, behavior.getClass());
        return classes.missing(List.of(classes.types[COMMAND]));
    }

    /**
     * Returns instructions to make {@code behavior} usable as a hosted behavior, such as an entity; empty if no problem
     * was found. Each class must be declared for Kryo or bound to another serializer.
     */
    public static Optional<String> missingForHosted(ActorSystem<?> system, ReplicatedBehavior<?, ?, ?> behavior) {
        BehaviorSerializabilityCheck classes = new BehaviorSerializabilityCheck(system, behavior.getClass());
        Object emptyState = Inside.emptyState(behavior);
        if (classes.kryo
                .unregisteredClasses()
                .visit(List.of(classes.types), Position.PAYLOAD)
                .instructions()
                .isPresent()) {
            return classes.allMissing(emptyState, List.of(), Position.PAYLOAD);
        }
        try {
            if (emptyState != null) {
                classes.kryo.rest(emptyState);
            }
        } catch (KryoSerializationException e) {
            return classes.explain(e, emptyState, Position.PAYLOAD);
        }
        if (!IS_INSPECTED.get(behavior.getClass()).getAndSet(true)) {
            classes.allMissing(emptyState, List.of(), Position.PAYLOAD)
                    .ifPresent(missing -> system.log()
                            .warn(
                                    "{} uses classes that cannot be serialized. A command is rejected if it needs one of them. {}",
                                    behavior.getClass().getName(),
                                    missing));
        }
        return Optional.empty();
    }

    /** Explains why the empty state cannot be serialized. If an id is missing, it lists all missing ids. */
    private Optional<String> explain(Exception failure, @Nullable Object emptyState, Position position) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnregisteredClassException unregistered) {
                return allMissing(emptyState, List.of(unregistered.type()), position)
                        .or(() -> Optional.ofNullable(failure.getMessage()));
            }
        }
        Optional<String> others = allMissing(emptyState, List.of(), position);
        return Optional.of(failure.getMessage() + others.map(" "::concat).orElse(""));
    }

    /**
     * Lists every class that the behavior probably needs, so that one change of the configuration is enough.
     *
     * @param nested classes that were found in the empty state
     */
    private Optional<String> allMissing(@Nullable Object emptyState, List<Class<?>> nested, Position position) {
        return kryo.unregisteredClasses()
                .includingLikely(behaviorClass)
                .visit(List.of(types), position)
                .visit(emptyState == null ? List.of() : List.of(emptyState.getClass()), position)
                .visit(nested, Position.NESTED)
                .instructions()
                .map(text ->
                        "Each class must be declared for Kryo, or bound to another serializer in pekko.actor.serialization-bindings. "
                                + text);
    }

    private Optional<String> missing(List<Type> roots) {
        List<Type> kryoTypes = new ArrayList<>();
        roots.forEach(root -> collectKryoTypes(root, kryoTypes));
        return kryo.missingRegistrations(kryoTypes);
    }

    /** Collects the types that are not bound to a serializer other than Kryo. */
    private void collectKryoTypes(Type type, List<Type> kryoTypes) {
        if (type instanceof Class<?> plain && plain.isSealed() && !plain.isEnum()) {
            for (Class<?> permitted : plain.getPermittedSubclasses()) {
                collectKryoTypes(permitted, kryoTypes);
            }
        } else if (isForKryo(type instanceof ParameterizedType generic ? generic.getRawType() : type)) {
            kryoTypes.add(type);
        }
    }

    private boolean isForKryo(Type type) {
        return type instanceof Class<?> plain
                && KryoCodec.get(system).bindings().boundTo(plain) == null;
    }

    static Class<?> stateClass(Class<?> behavior) {
        return DeclaredType.of(typesOf(behavior)[STATE]).raw();
    }

    /** Returns the command, event and state type arguments of a behavior class. */
    private static Type[] typesOf(Class<?> behavior) {
        return DeclaredType.argumentsOf(behavior, ReplicatedBehavior.class);
    }
}
