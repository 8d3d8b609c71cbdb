package org.uitto.kryo;

import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.internal.schema.RegisteredType;

/**
 * The classes without an id among those that values of some types are made of, as far as declarations tell: what an open interface
 * stands for only the values show.
 */
final class DeclaredClasses {
    private final KnownShapes known;
    private final Set<Type> seen = new HashSet<>();
    private final Set<Class<?>> unregistered = new LinkedHashSet<>();

    DeclaredClasses(KnownShapes known) {
        this.known = known;
    }

    Set<Class<?>> unregistered() {
        return unregistered;
    }

    void see(Type type) {
        if (!seen.add(type)) {
            return;
        }
        if (type instanceof Class<?> plain) {
            seeClass(plain);
        } else if (type instanceof ParameterizedType generic) {
            Class<?> raw = (Class<?>) generic.getRawType();
            see(raw);
            if (!ActorRef.class.isAssignableFrom(raw)) { // Of what an actor takes nothing is in a reference.
                seeAll(generic.getActualTypeArguments());
            }
        } else if (type instanceof WildcardType wildcard) {
            seeAll(wildcard.getUpperBounds());
        } else if (type instanceof GenericArrayType array) {
            see(array.getGenericComponentType());
        }
    }

    private void seeAll(Type[] types) {
        for (Type type : types) {
            see(type);
        }
    }

    private void seeClass(Class<?> type) {
        if (type.isPrimitive()) {
            return;
        }
        RegisteredType registered = known.table().of(type);
        if (registered != null) {
            if (registered.type() == type && known.hasParts(registered.id())) {
                seeParts(type);
            }
        } else if (type.isSealed() && !type.isEnum()) {
            seeAll(type.getPermittedSubclasses());
        } else if (isItself(type)) {
            unregistered.add(type);
            seeParts(type); // So that all that is missing is said at once.
        }
        if (type.isArray()) {
            see(type.getComponentType());
        }
    }

    /** Whether values of this type are of exactly this class. */
    private static boolean isItself(Class<?> type) {
        return type.isEnum() || Modifier.isFinal(type.getModifiers()); // An array is as final as its elements.
    }

    private void seeParts(Class<?> type) {
        if (type.isRecord()) {
            for (RecordComponent component : type.getRecordComponents()) {
                see(component.getGenericType());
            }
        } else if (!type.isEnum() && !type.isArray() && !type.getName().startsWith("java.")) {
            for (Class<?> holder = type; holder != null && holder != Object.class; holder = holder.getSuperclass()) {
                for (Field field : holder.getDeclaredFields()) {
                    boolean isWritten = !Modifier.isStatic(field.getModifiers())
                            && !Modifier.isTransient(field.getModifiers())
                            && !field.isSynthetic();
                    if (isWritten) {
                        see(field.getGenericType());
                    }
                }
            }
        }
    }
}
