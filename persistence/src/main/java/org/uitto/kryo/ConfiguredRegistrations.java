package org.uitto.kryo;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.lang.reflect.Array;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;

/** Reads {@code uitto.kryo.registrations}, {@code former-ids} and {@code registrars}. */
record ConfiguredRegistrations(ClassLoader classLoader, RegistrationTableBuilder table) {

    static final String REGISTRARS = "uitto.kryo.registrars";

    private static final Map<String, Class<?>> PRIMITIVES = Stream.of(
                    boolean.class,
                    byte.class,
                    char.class,
                    short.class,
                    int.class,
                    long.class,
                    float.class,
                    double.class)
            .collect(Collectors.toMap(Class::getName, type -> type));

    /** Registers everything that the block {@code uitto.kryo} names, starting with the registrars. */
    void register(Config kryo) {
        for (Map.Entry<String, ConfigValue> registrar : new TreeMap<>(kryo.getObject("registrars")).entrySet()) {
            callRegistrar(REGISTRARS + "." + registrar.getKey(), registrar.getValue());
        }
        registerLines(kryo, "registrations", table::register);
        registerLines(kryo, "former-ids", table::registerFormer);
    }

    private void registerLines(Config kryo, String setting, ObjIntConsumer<Class<?>> target) {
        TreeMap<String, ConfigValue> lines = new TreeMap<>(kryo.getObject(setting));
        for (Map.Entry<String, ConfigValue> line : lines.entrySet()) {
            String origin =
                    "uitto.kryo." + setting + " (" + line.getValue().origin().description() + ")";
            table.from(origin);
            table.reserveIds(
                    lines.tailMap(line.getKey(), false).values().stream().flatMapToInt(ConfiguredRegistrations::ids));
            if (line.getValue() instanceof ConfigObject family) {
                registerFamily(origin, line.getKey(), family, target);
            } else {
                target.accept(load(origin, line.getKey()), id(origin, line.getKey(), line.getValue()));
            }
        }
    }

    /** Returns the numeric ids in {@code line}, or in the members of its sealed family. */
    private static IntStream ids(ConfigValue line) {
        Stream<ConfigValue> members = line instanceof ConfigObject family ? family.values().stream() : Stream.of(line);
        return members.map(ConfigValue::unwrapped)
                .filter(Integer.class::isInstance)
                .mapToInt(Integer.class::cast);
    }

    private void callRegistrar(String path, ConfigValue value) {
        String origin = path + " = " + value.unwrapped();
        Class<?> type = load(origin, String.valueOf(value.unwrapped()));
        if (!KryoRegistrar.class.isAssignableFrom(type)) {
            throw new ConfigurationException(
                    origin + ": the class does not implement " + KryoRegistrar.class.getName() + ".");
        }
        KryoRegistrar registrar;
        try {
            registrar = (KryoRegistrar) type.getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new ConfigurationException(
                    origin + ": the class could not be instantiated. It must be public and have a public no-argument"
                            + " constructor that does not throw.",
                    e);
        }
        registrar.register(table.from(origin));
    }

    private void registerFamily(String origin, String name, ConfigObject family, ObjIntConsumer<Class<?>> target) {
        Class<?> sealed = load(origin, name);
        if (!sealed.isSealed()) {
            throw new ConfigurationException(
                    origin + ": \"" + name + "\" is not sealed, so its subclasses are not known."
                            + " Give each of them a line of its own, \"<class>\" = <id>.");
        }
        Map<String, Class<?>> permitted = PermittedClasses.of(sealed);
        for (String member : new TreeMap<>(family).keySet()) {
            if (!permitted.containsKey(member)) {
                throw new ConfigurationException(origin + ": \"" + name + "\" permits no class " + member
                        + ". It permits " + String.join(", ", permitted.keySet()) + ".");
            }
        }

        permitted.forEach((member, type) -> {
            ConfigValue id = family.get(member);
            if (id == null) {
                table.registerByName(type);
            } else {
                target.accept(type, id(origin, member, id));
            }
        });
    }

    private int id(String origin, String name, ConfigValue value) {
        if (value.unwrapped() instanceof Integer id) {
            return id;
        }
        throw new ConfigurationException(origin + ": the id of \"" + name + "\" is " + value.render()
                + ", which is not an int. Give it a number, such as " + table.freeId() + ".");
    }

    private Class<?> load(String origin, String name) {
        return find(name)
                .orElseThrow(() ->
                        new ConfigurationException(origin + ": class \"" + name + "\" was not found. " + hint(name)));
    }

    private String hint(String name) {
        String candidate = name;
        for (int dot = candidate.lastIndexOf('.'); dot > 0; dot = candidate.lastIndexOf('.', dot)) {
            candidate = candidate.substring(0, dot) + '$' + candidate.substring(dot + 1);
            if (find(candidate).isPresent()) {
                return "Did you mean \"" + candidate + "\"?";
            }
        }
        return "Is it on the class path, and its name in quotes, with $ before the name of a nested class?";
    }

    private Optional<Class<?>> find(String name) {
        if (name.endsWith("[]")) {
            String component = name.substring(0, name.length() - 2);
            return Optional.<Class<?>>ofNullable(PRIMITIVES.get(component))
                    .or(() -> find(component))
                    .map(type -> Array.newInstance(type, 0).getClass());
        }
        try {
            return Optional.of(Class.forName(name, false, classLoader));
        } catch (ClassNotFoundException | LinkageError _) {
            return Optional.empty();
        }
    }
}
