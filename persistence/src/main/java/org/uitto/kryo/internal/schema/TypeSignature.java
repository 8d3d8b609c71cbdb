package org.uitto.kryo.internal.schema;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.uitto.kryo.internal.builtin.LibrarySerializer;

/**
 * A declared type, expressed in class ids so that renaming a class does not change it. It distinguishes, for example, a
 * list of ints from a list of longs even if the list is empty.
 *
 * @param id the id of the class; {@link #ANY} if it is an interface, abstract or unregistered
 * @param arguments the type arguments, in order
 */
record TypeSignature(int id, List<TypeSignature> arguments) {
    static final int ANY = 0;
    static final TypeSignature UNKNOWN = new TypeSignature(ANY, List.of());
    private static final int MAX_DEPTH = 8;
    private static final int LIST = 50;
    private static final int SET = 51;
    private static final int MAP = 52;
    private static final int ACTOR_REF = 80;

    static TypeSignature of(Type type, RegistrationTable table) {
        return of(type, table, MAX_DEPTH);
    }

    private static TypeSignature of(Type type, RegistrationTable table, int depth) {
        if (type instanceof Class<?> plain) {
            int id = idOf(plain, table);
            return id == ANY ? UNKNOWN : new TypeSignature(id, List.of());
        } else if (type instanceof ParameterizedType generic && depth > 0) {
            int id = of(generic.getRawType(), table, 0).id;
            List<TypeSignature> arguments = new ArrayList<>();
            if (id != ACTOR_REF) { // A reference does not contain the actor's messages.
                for (Type argument : generic.getActualTypeArguments()) {
                    arguments.add(of(argument, table, depth - 1));
                }
            }
            return new TypeSignature(id, List.copyOf(arguments));
        }
        return UNKNOWN;
    }

    /** All lists share one id here, as do all sets and all maps, because each value carries its own class. */
    private static int idOf(Class<?> type, RegistrationTable table) {
        if (type.getName().startsWith("java.util.")) {
            if (List.class.isAssignableFrom(type)) {
                return LIST;
            } else if (Set.class.isAssignableFrom(type)) {
                return SET;
            } else if (Map.class.isAssignableFrom(type)) {
                return MAP;
            }
        }
        RegisteredType registered = table.of(type);
        return registered == null || registered.id() == LibrarySerializer.ID ? ANY : registered.id();
    }

    /** Returns whether this type may hold the values of {@code written}. Only certain mismatches are rejected. */
    boolean accepts(TypeSignature written, RegistrationTable table) {
        if (id != ANY && written.id != ANY && id != written.id) {
            RegisteredType own = table.byId(id);
            RegisteredType other = table.byId(written.id);
            if (own != null && other != null && !own.type().isAssignableFrom(other.type())) {
                return false;
            }
        }
        if (arguments.size() == written.arguments.size()) {
            for (int i = 0; i < arguments.size(); i++) {
                if (!arguments.get(i).accepts(written.arguments.get(i), table)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns whether this type names a class where {@code written} allowed any. */
    boolean isNarrowerThan(TypeSignature written) {
        return (id != ANY && written.id == ANY)
                || (arguments.size() == written.arguments.size()
                        && IntStream.range(0, arguments.size())
                                .anyMatch(i -> arguments.get(i).isNarrowerThan(written.arguments.get(i))));
    }

    /** Returns the ids of the class and of its type arguments, at any depth. */
    IntStream ids() {
        return IntStream.concat(IntStream.of(id), arguments.stream().flatMapToInt(TypeSignature::ids));
    }

    /** Returns the type in Java syntax, as far as its classes are known; for errors. */
    String describe(RegistrationTable table) {
        RegisteredType registered = table.byId(id);
        String name = switch (id) {
            case ANY -> "Object";
            case LIST -> "List";
            case SET -> "Set";
            case MAP -> "Map";
            default ->
                registered == null ? "a class of id " + id : registered.type().getSimpleName();
        };
        return arguments.isEmpty()
                ? name
                : name
                        + arguments.stream()
                                .map(argument -> argument.describe(table))
                                .collect(Collectors.joining(", ", "<", ">"));
    }

    void write(Output output) {
        output.writeVarInt(id, true);
        output.writeVarInt(arguments.size(), true);
        arguments.forEach(argument -> argument.write(output));
    }

    static TypeSignature read(Input input) {
        return read(input, MAX_DEPTH);
    }

    private static TypeSignature read(Input input, int depth) {
        int id = input.readVarInt(true);
        int count = input.readVarInt(true);
        if (id < 0 || count < 0 || count > input.limit() - input.position() || (count > 0 && depth == 0)) {
            throw new KryoException("Invalid schema: the signature of type id " + id + " with " + count
                    + " type arguments is corrupt or nested too deeply.");
        }
        List<TypeSignature> arguments = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            arguments.add(read(input, depth - 1));
        }
        return id == ANY && count == 0 ? UNKNOWN : new TypeSignature(id, List.copyOf(arguments));
    }
}
