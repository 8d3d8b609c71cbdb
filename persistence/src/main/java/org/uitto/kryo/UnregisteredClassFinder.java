package org.uitto.kryo;

import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.ReferencedClasses;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.kryo.internal.schema.RegisteredType;
import scala.Option;

/**
 * Finds the classes without a Kryo id that are reachable from the declarations of some types. By default it finds only those that the
 * declarations prove to be needed; see {@link #includingLikely}. For a single use.
 */
@InternalApi
public final class UnregisteredClassFinder {
    /** The place of a value, which determines whether a binding to another serializer applies to it. */
    public enum Position {
        /** Inside a value that Kryo writes: no binding applies. */
        NESTED,
        /** A {@linkplain SerializerBindings payload}: a binding applies unless the class has an id. */
        PAYLOAD,
        /** On its own, as a reply is: a binding always applies. */
        STANDALONE
    }

    private record Visit(Class<?> type, Position position) {}

    private final SchemaRegistry schemas;
    private final SerializerBindings bindings;
    private final RegistrationHints hints;
    private final Set<Visit> seen = new HashSet<>();
    private final Set<Class<?>> unregistered = new LinkedHashSet<>();

    /** The visited classes and interfaces that may have unknown subclasses. */
    private final List<Visit> open = new ArrayList<>();

    private @Nullable ReferencedClasses candidates;

    UnregisteredClassFinder(SchemaRegistry schemas, SerializerBindings bindings, RegistrationHints hints) {
        this.schemas = schemas;
        this.bindings = bindings;
        this.hints = hints;
    }

    /**
     * Also finds the classes that are probably needed: reply types, classes that are not final, and those implementations of open
     * interfaces that {@code code} or a visited class mentions, for example in a handler builder.
     */
    public UnregisteredClassFinder includingLikely(Class<?> code) {
        candidates = new ReferencedClasses();
        candidates.scan(code);
        return this;
    }

    /** Visits the declared types of values at {@code position}. */
    public UnregisteredClassFinder visit(Collection<? extends Type> types, Position position) {
        types.forEach(type -> visitType(DeclaredType.of(type), position));
        return this;
    }

    /** Returns instructions for registering all classes that were found; empty if there are none. */
    public Optional<String> instructions() {
        for (int before = -1; candidates != null && before != seen.size(); ) {
            before = seen.size();
            for (Visit each : List.copyOf(open)) {
                visit(candidates.subclassesOf(each.type()), each.position());
            }
        }
        return unregistered.isEmpty() ? Optional.empty() : Optional.of(hints.hintFor(unregistered));
    }

    private void visitType(DeclaredType type, Position position) {
        Class<?> raw = type.raw();
        List<DeclaredType> arguments = type.arguments();
        if (arguments.isEmpty()) {
            visitClass(raw, position);
        } else if (ActorRef.class.isAssignableFrom(raw)) { // A reference does not contain the actor's messages.
            visitAll(candidates == null ? List.of() : arguments, Position.STANDALONE);
        } else if (position != Position.NESTED
                && (raw == Optional.class || raw == Option.class || raw == StatusReply.class)) {
            visitAll(arguments, position);
        } else if (raw.isArray() && raw.getComponentType().getTypeParameters().length > 0) {
            visitAll(arguments, Position.NESTED);
        } else {
            visitClass(raw, position);
            visitAll(isBound(raw, position) ? List.of() : arguments, Position.NESTED);
        }
    }

    private void visitAll(List<DeclaredType> types, Position position) {
        types.forEach(type -> visitType(type, position));
    }

    private void visitClass(Class<?> type, Position position) {
        if (type.isPrimitive() || !seen.add(new Visit(type, position))) {
            return;
        }
        RegisteredType registered = schemas.table().of(type);
        if (candidates != null && ReferencedClasses.isApplicationClass(type)) {
            candidates.scan(type);
            if (!isExact(type)) {
                open.add(new Visit(type, position));
            }
        }
        if (registered == null && type.isSealed() && !type.isEnum()) {
            visit(List.of(type.getPermittedSubclasses()), position);
        } else if (isBound(type, position)) {
            return;
        } else if (registered != null) {
            if (registered.isNamed() && !hints.isRegistrable(registered.type())) {
                unregistered.add(type);
            } else if (registered.type() == type && schemas.hasFields(registered.id())) {
                visitFields(type);
            }
        } else if (isExact(type) || (candidates != null && isConcrete(type))) {
            if (schemas.table().find(type) == null) {
                unregistered.add(type);
            }
            visitFields(type); // So that all missing classes are reported at once.
        }
    }

    private boolean isBound(Class<?> type, Position position) {
        return switch (position) {
            case NESTED -> false;
            case PAYLOAD -> bindings.delegateOf(type) != null;
            case STANDALONE -> bindings.boundTo(type) != null;
        };
    }

    /** Returns whether the values of this type have exactly this class. */
    private static boolean isExact(Class<?> type) {
        return type.isEnum()
                || ScalaClasses.hasConstants(type)
                || Modifier.isFinal(type.getModifiers()); // An array class is final if its element class is.
    }

    private static boolean isConcrete(Class<?> type) {
        return type != Object.class && !Modifier.isAbstract(type.getModifiers());
    }

    private void visitFields(Class<?> type) {
        if (!type.isEnum()) {
            ClassModel.of(type).serializedFields().forEach(field -> visitType(field.declaredType(), Position.NESTED));
        }
    }
}
