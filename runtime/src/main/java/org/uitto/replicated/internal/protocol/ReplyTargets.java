package org.uitto.replicated.internal.protocol;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.Envelope;

/**
 * Finds whom a command wants answered: the one {@link ActorRef} that a method without arguments of it returns, such as a record's
 * component, or else the one that is in a field of it. With it, the reply can travel with others, and a failure can be told to whoever asks.
 */
public final class ReplyTargets {
    /** Takes the ref out of a command. */
    private interface Getter {
        @Nullable
        Object get(Object command) throws ReflectiveOperationException;
    }

    /** @param isMethod whether the first release finds it too */
    private record Way(Getter getter, boolean isMethod) {}

    private static final ClassValue<Optional<Way>> WAYS = new ClassValue<>() {
        @Override
        protected Optional<Way> computeValue(Class<?> type) {
            return methodOf(type).or(() -> fieldOf(type));
        }
    };

    private ReplyTargets() {}

    /** The ref in {@code command}; empty if it has none or several. */
    public static Optional<ActorRef<Object>> of(Object command) {
        Object told = carried(command);
        return WAYS.get(told.getClass()).flatMap(way -> get(way, told));
    }

    /** The ref that a method of {@code command} returns; empty if none or several do. */
    public static Optional<ActorRef<Object>> returnedBy(Object command) {
        Object told = carried(command);
        return WAYS.get(told.getClass()).filter(Way::isMethod).flatMap(way -> get(way, told));
    }

    @SuppressWarnings("unchecked")
    private static Optional<ActorRef<Object>> get(Way way, Object command) {
        try {
            return Optional.ofNullable((ActorRef<Object>) way.getter().get(command));
        } catch (ReflectiveOperationException e) {
            return Optional.empty(); // A command that won't say is one that has none.
        }
    }

    /** Whether {@code command} is of a class in which {@link #of} finds one. */
    public static boolean isIn(Object command) {
        return WAYS.get(carried(command).getClass()).isPresent();
    }

    /** What the actor is told, without what is around it. */
    public static Object carried(Object command) {
        return command instanceof Envelope envelope ? envelope.message() : command;
    }

    private static Optional<Way> methodOf(Class<?> type) {
        List<Method> found = Arrays.stream(type.getMethods())
                .filter(method -> method.getParameterCount() == 0
                        && !Modifier.isStatic(method.getModifiers())
                        && ActorRef.class.isAssignableFrom(method.getReturnType()))
                .toList();
        return found.size() == 1 && found.get(0).trySetAccessible()
                ? Optional.of(new Way(found.get(0)::invoke, true))
                : Optional.empty();
    }

    private static Optional<Way> fieldOf(Class<?> type) {
        List<Field> found = new ArrayList<>();
        for (Class<?> declaring = type; declaring != null; declaring = declaring.getSuperclass()) {
            for (Field field : declaring.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && ActorRef.class.isAssignableFrom(field.getType())) {
                    found.add(field);
                }
            }
        }
        return found.size() == 1 && found.get(0).trySetAccessible()
                ? Optional.of(new Way(found.get(0)::get, false))
                : Optional.empty();
    }
}
