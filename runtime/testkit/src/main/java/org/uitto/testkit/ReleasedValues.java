package org.uitto.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.replicated.internal.codec.StoredValueCodec;
import org.uitto.testkit.internal.released.ReleasedSchemas;
import org.uitto.testkit.internal.released.ReleasedTables;
import org.uitto.testkit.internal.support.ValueFormatter;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;
import org.uitto.text.internal.Utf8Text;

/**
 * A golden-file test of serialization compatibility: checks that today's classes can read the commands, events, states and replies
 * that earlier releases wrote. Their schemas are kept in a file of your project. Needs no test framework.
 * <pre>{@code
 * ReleasedValues.in(Path.of("src/test/resources/released-values.txt"))
 *         .classesOf(Account.class)
 *         .check();
 * }</pre>
 *
 * <p>A schema or {@linkplain #value value} that is not in the file yet is added, and the check fails once: commit
 * the file, and never change its lines. Instances are immutable; each method returns a new one. Serialization is
 * configured by {@code application.conf} on the class path.
 *
 * <p>For {@link #classesOf}, the check fails for:
 *
 * <ul>
 *   <li>with Kryo, a class, constant or type that may not fit a stored value, a field that is missing without {@code @Removed}, keys of a map
 *       that may become equal, and a changed constant default. Only this check finds a change from one interface or wildcard of a
 *       collection's elements to another;
 *   <li>with Jackson, a missing class, binding, property, enum constant or subtype; another type, unless it is a wider number, a wrapper, an
 *       {@code Optional} of the old one, or a class with compatible properties; a name that is also the alias of a renamed property or
 *       constant; and a new required property. A higher {@code currentVersion} of its {@code JacksonMigration} permits these;
 *   <li>with both, a lower version, a migration that may have been skipped, and a Java record whose constructor rejects the default of an
 *       added field, as {@code List.copyOf} does. If it rejects the made-up values of its other fields, pass a valid {@link #value}.
 * </ul>
 *
 * <p>It follows the subtypes on the test's class path, but not a field of type {@code Object}, so pass its classes too. With Jackson, it
 * follows the declared types, their type arguments, {@code @JsonDeserialize} and the subtypes of {@code @JsonTypeInfo}, up to 20,000
 * objects, 100 levels, and five pairs of angle brackets in a polymorphic type. Add a {@link #value} for any other class, and for custom
 * deserializers, creators and formats. When its class changes, update the expected value, and add one with a new name.
 *
 * <p>Classes that you revert after a rollback fail the check until you list the newer fields in {@code @Removed}, or delete their line
 * because no data has them.
 */
public final class ReleasedValues {
    private static final String COMMENT = "#";
    private static final String SEPARATOR = " = ";
    private static final String HEADER =
            COMMENT + " Schemas and values of released classes, for org.uitto.testkit.ReleasedValues."
                    + " Change no line, and delete one only if no stored data has that version.\n";

    private final Path file;
    private final Map<String, Object> values;
    private final List<Class<?>> roots;
    private final SimulationConfig config;

    private ReleasedValues(Path file, Map<String, Object> values, List<Class<?>> roots, SimulationConfig config) {
        this.file = file;
        this.values = values;
        this.roots = roots;
        this.config = config;
    }

    /** Creates a check without values. {@code file} need not exist yet, and must not be shared with another test. */
    public static ReleasedValues in(Path file) {
        return new ReleasedValues(file, Map.of(), List.of(), SimulationConfig.of(serialization()));
    }

    /** Includes the migrations and modules of Jackson. These are resolved with the defaults, because they may append to those. */
    private static Config serialization() {
        ClassLoader loader = ReleasedValues.class.getClassLoader();
        return ReplicatedTestKit.serialization()
                .withFallback(ConfigFactory.parseResources(loader, "application.conf")
                        .withFallback(ConfigFactory.defaultReferenceUnresolved(loader))
                        .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true))
                        .withOnlyPath("pekko.serialization"));
    }

    /**
     * Adds the schemas of classes that Kryo or Jackson serializes, with those of their subtypes, fields and replies.
     *
     * @param types tables, whose names and keys are checked too; behaviors, which stand for their commands, events and state; or any serialized classes and their interfaces
     */
    public ReleasedValues classesOf(Class<?>... types) {
        return new ReleasedValues(
                file, values, Stream.concat(roots.stream(), Stream.of(types)).toList(), config);
    }

    /**
     * Adds a value, to check what no schema shows: the result of a migration, or the format of another serializer.
     *
     * @param name its name in the file, preferably including the release that wrote it
     * @param expected the value that today's classes must read
     */
    public ReleasedValues value(String name, Object expected) {
        if (!name.strip().equals(name) || name.isEmpty() || name.startsWith(COMMENT) || name.contains(SEPARATOR)) {
            throw new IllegalArgumentException(
                    "A value can't be called \"" + name + "\" in a file of lines NAME" + SEPARATOR + "BYTES: remove \""
                            + SEPARATOR + "\", a leading " + COMMENT + ", and surrounding spaces");
        }
        Map<String, Object> more = new LinkedHashMap<>(values);
        if (more.put(name, expected) != null) {
            throw new IllegalArgumentException("There are two values called \"" + name + "\": give each its own name");
        }
        return new ReleasedValues(file, more, roots, config);
    }

    /**
     * Adds configuration that overrides {@code application.conf}, such as the bindings of classes that only the
     * test uses.
     */
    public ReleasedValues config(Config first) {
        return new ReleasedValues(file, values, roots, SimulationConfig.of(first.withFallback(serialization())));
    }

    /**
     * Compares all schemas and values in the file with today's classes.
     *
     * @throws AssertionError if a class is incompatible, or a value is read differently than expected, or if a schema or value was not in
     *     the file yet; the message lists all problems with their remedies
     */
    public void check() {
        Contents stored = stored();
        ActorSystem<?> system = World.ofSeed(1).boot(config).system();
        StoredValueCodec codec = new StoredValueCodec(system);
        ReleasedSchemas schemas = new ReleasedSchemas(system, values.values());
        List<String> lines = new ArrayList<>(schemas.newLines(roots, stored.schemas.values()));
        List<String> problems = new ArrayList<>(schemas.problemsOf(stored.schemas));
        ReleasedTables tables = new ReleasedTables(roots);
        lines.addAll(tables.newLines(stored.tables.values()));
        problems.addAll(tables.problemsOf(stored.tables));
        if (!problems.isEmpty()) {
            problems.add(0, "Today's classes cannot read all that is described in " + file + ":");
            problems.add(
                    "Delete a line instead only if its version was never deployed, or if no stored data has it anymore.");
        }
        stored.values.forEach((name, bytes) -> problem(codec, name, bytes)
                .ifPresent(text -> problems.add("\"" + name + "\" of " + file + " " + text)));
        if (!problems.isEmpty()) {
            throw new AssertionError(String.join("\n", problems));
        }
        List<String> missing = new ArrayList<>();
        if (!lines.isEmpty()) {
            missing.add(
                    "no schema of " + lines.size() + " new or changed " + (lines.size() == 1 ? "class" : "classes"));
        }
        values.forEach((name, value) -> {
            if (!stored.values.containsKey(name)) {
                missing.add("no bytes of \"" + name + "\"");
                lines.add(name + SEPARATOR + HexFormat.of().formatHex(codec.write(value)));
            }
        });
        if (!lines.isEmpty()) {
            append(lines);
            throw new AssertionError(file + " had " + String.join(", ", missing)
                    + ", and was extended. Commit the file; from now on this check verifies that your classes can read such data."
                    + schemas.renamesIn(lines, stored.schemas.values()).stream()
                            .map(text -> "\n" + text)
                            .collect(Collectors.joining()));
        }
    }

    private Optional<String> problem(StoredValueCodec codec, String name, String bytes) {
        Object expected = values.get(name);
        if (expected == null) {
            return Optional.of(
                    "is no longer a value of this test. Add it to the test again; or remove its line, if no log, snapshot or node holds such a value.");
        }
        Object read;
        try {
            read = codec.read(HexFormat.of().parseHex(bytes));
        } catch (IllegalArgumentException e) {
            return Optional.of("can't be read by today's classes: " + e.getMessage());
        }
        if (!isSame(codec, read, expected)) {
            return Optional.of("is read by today's classes as " + ValueFormatter.text(read) + ", and not as "
                    + ValueFormatter.text(expected) + ", which this test expects.");
        }
        return Optional.empty();
    }

    /**
     * Compares with {@code expected} after a round trip, because an actor reference is deserialized as a different
     * object.
     */
    private static boolean isSame(StoredValueCodec codec, Object read, Object expected) {
        Object written = codec.read(codec.write(expected));
        return read.equals(written) || Arrays.equals(codec.write(read), codec.write(written));
    }

    /** The values by their names, and the lines with schemas by their numbers. */
    private record Contents(Map<String, String> values, Map<Integer, String> schemas, Map<Integer, String> tables) {}

    private Contents stored() {
        List<String> lines;
        try {
            lines = Files.exists(file)
                    ? Utf8Text.decode(file, Files.readAllBytes(file)).lines().toList()
                    : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(file + " can't be read as UTF-8", e);
        }
        Contents stored = new Contents(new LinkedHashMap<>(), new LinkedHashMap<>(), new LinkedHashMap<>());
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            int separatorAt = line.lastIndexOf(SEPARATOR);
            if (ReleasedSchemas.isSchema(line)) {
                stored.schemas.put(i + 1, line);
            } else if (ReleasedTables.isLine(line)) {
                stored.tables.put(i + 1, line);
            } else if (separatorAt > 0 && !line.startsWith(COMMENT)) {
                stored.values.put(line.substring(0, separatorAt), line.substring(separatorAt + SEPARATOR.length()));
            } else if (!line.isEmpty() && !line.startsWith(COMMENT)) {
                throw new AssertionError(
                        file + " has a line that is not NAME" + SEPARATOR + "BYTES: " + line + " (line " + (i + 1)
                                + "). It is no schema either. To resolve a merge conflict, keep the lines of both sides.");
            }
        }
        return stored;
    }

    private void append(List<String> lines) {
        try {
            Path folder = file.toAbsolutePath().getParent();
            if (folder != null) {
                Files.createDirectories(folder);
            }
            String before = Files.exists(file) ? Files.readString(file) : HEADER;
            Files.writeString(file, before + (before.endsWith("\n") ? "" : "\n") + String.join("\n", lines) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(file + " can't be written", e);
        }
    }
}
