package org.uitto.kryo;

import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.kryo.internal.schema.RegisteredType;
import scala.Option;

/**
 * Finds the unregistered classes that are reachable from the declarations of some types. The implementations of an open
 * interface cannot be found this way.
 */
final class UnregisteredClassFinder {
    private final SchemaRegistry schemas;
    private final SerializerBindings bindings;
    private final Set<Type> seen = new HashSet<>();
    private final Set<Class<?>> unregistered = new LinkedHashSet<>();

    UnregisteredClassFinder(SchemaRegistry schemas, SerializerBindings bindings) {
        this.bindings = bindings;
        this.schemas = schemas;
    }

    Set<Class<?>> unregistered() {
        return unregistered;
    }

    /** Visits the type of a payload, unless it is delegated to another serializer. */
    void visitPayload(Type type) {
        Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
        if (type instanceof ParameterizedType generic && (raw == Optional.class || raw == Option.class)) {
            visitPayload(generic.getActualTypeArguments()[0]);
        } else if (raw instanceof Class<?> plain
                && plain.isSealed()
                && !plain.isEnum()
                && schemas.table().of(plain) == null) {
            Arrays.stream(plain.getPermittedSubclasses()).forEach(this::visitPayload);
        } else if (!(raw instanceof Class<?> plain) || bindings.delegateOf(plain) == null) {
            visit(type);
        }
    }

    void visit(Type type) {
        if (!seen.add(type)) {
            return;
        }
        if (type instanceof Class<?> plain) {
            visitClass(plain);
        } else if (type instanceof ParameterizedType generic) {
            Class<?> raw = (Class<?>) generic.getRawType();
            visit(raw);
            if (!ActorRef.class.isAssignableFrom(raw)) { // A reference does not contain the actor's messages.
                visitAll(generic.getActualTypeArguments());
            }
        } else if (type instanceof WildcardType wildcard) {
            visitAll(wildcard.getUpperBounds());
        } else if (type instanceof GenericArrayType array) {
            visit(array.getGenericComponentType());
        }
    }

    private void visitAll(Type[] types) {
        for (Type type : types) {
            visit(type);
        }
    }

    private void visitClass(Class<?> type) {
        if (type.isPrimitive()) {
            return;
        }
        RegisteredType registered = schemas.table().of(type);
        if (registered != null) {
            if (registered.type() == type && schemas.hasFields(registered.id())) {
                visitFields(type);
            }
        } else if (type.isSealed() && !type.isEnum()) {
            visitAll(type.getPermittedSubclasses());
        } else if (isExact(type)) {
            unregistered.add(type);
            visitFields(type); // So that all missing classes are reported at once.
        }
        if (type.isArray()) {
            visit(type.getComponentType());
        }
    }

    /** Returns whether the values of this type have exactly this class. */
    private static boolean isExact(Class<?> type) {
        return type.isEnum()
                || ScalaClasses.hasConstants(type)
                || Modifier.isFinal(type.getModifiers()); // An array class is final if its element class is.
    }

    private void visitFields(Class<?> type) {
        if (type.isRecord()) {
            for (RecordComponent component : type.getRecordComponents()) {
                visit(component.getGenericType());
            }
        } else if (!type.isEnum() && !type.isArray() && !type.getName().startsWith("java.")) {
            for (Class<?> holder = type; holder != null && holder != Object.class; holder = holder.getSuperclass()) {
                for (Field field : holder.getDeclaredFields()) {
                    boolean isWritten = !Modifier.isStatic(field.getModifiers())
                            && !Modifier.isTransient(field.getModifiers())
                            && !field.isSynthetic()
                            && !ScalaClasses.isLazyVal(field);
                    if (isWritten) {
                        visit(field.getGenericType());
                    }
                }
            }
        }
    }
}
