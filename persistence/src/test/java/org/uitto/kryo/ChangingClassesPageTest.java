package org.uitto.kryo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The table in {@code docs/reference/class-changes.md} is right: each line is compiled, stored with the old classes and read with the new. */
final class ChangingClassesPageTest {
    private static final Pattern ROW = Pattern.compile("\\| `([^`]+)` \\| `([^`]+)` \\| `(new [^`]+)` \\| (.+) \\|");
    private static final Pattern DECLARED = Pattern.compile("(record|enum) (\\w+)");
    private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");
    private static final int FIRST_ID = 2000;

    @TempDir
    private Path folder = Path.of("");

    /** The old or new version of a table row; {@code holder} encloses the declared classes. */
    private record Version(List<Class<?>> classes, Class<?> holder) {}

    @TestFactory
    List<DynamicTest> eachTableRowBehavesAsDocumented() throws IOException {
        List<DynamicTest> tests = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("../docs/reference/class-changes.md"))) {
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                int number = tests.size();
                List<String> cells = List.of(row.group(1), row.group(2), row.group(3), row.group(4));
                tests.add(DynamicTest.dynamicTest(cells.get(1), () -> check(cells, "line" + number)));
            }
        }
        assertTrue(tests.size() >= 9, "lines: " + tests.size());
        return tests;
    }

    private void check(List<String> cells, String name) throws Exception {
        Version before = compile(name + "before", cells.get(0), cells.get(2));
        Version after = compile(name + "after", cells.get(1), "null");
        Method made = before.holder.getDeclaredMethod("stored");
        made.setAccessible(true);
        Object stored = Objects.requireNonNull(made.invoke(null));
        ActorSystem old = start(before);
        ActorSystem next = start(after);
        try {
            Serializer serializer = SerializationExtension.get(old).findSerializerFor(stored);
            byte[] bytes = serializer.toBinary(stored);
            String manifest = Serializers.manifestFor(serializer, stored);
            if (cells.get(3).startsWith("refused")) {
                Exception refusal = assertThrows(
                        UnreadableBytesException.class,
                        () -> SerializationExtension.get(next)
                                .deserialize(bytes, serializer.identifier(), manifest)
                                .get());
                QUOTED.matcher(cells.get(3))
                        .results()
                        .forEach(word -> assertTrue(
                                String.valueOf(refusal.getMessage()).contains(word.group(1)), refusal.getMessage()));
            } else {
                Object read = SerializationExtension.get(next)
                        .deserialize(bytes, serializer.identifier(), manifest)
                        .get();
                assertEquals(cells.get(3), "`" + read + "`");
            }
        } finally {
            old.terminate();
            next.terminate();
        }
    }

    private static ActorSystem start(Version version) {
        StringBuilder lines = new StringBuilder("pekko.loglevel = OFF, pekko.stdout-loglevel = OFF\n");
        for (int i = 0; i < version.classes.size(); i++) {
            lines.append(
                    "uitto.kryo.registrations.\"" + version.classes.get(i).getName() + "\" = " + (FIRST_ID + i) + "\n");
        }
        return ActorSystem.create(
                "page",
                ConfigFactory.parseString(lines.toString()).withFallback(ConfigFactory.load()),
                version.holder.getClassLoader());
    }

    private Version compile(String name, String declarations, String stored) throws Exception {
        String members = declarations.replaceAll(
                "record (\\w+\\((?:[^()]|\\([^()]*\\))*\\))",
                "record $1 implements org.uitto.kryo.KryoSerializable {}");
        Path source = folder.resolve(name + ".java");
        Files.writeString(
                source,
                "import java.util.*; import org.uitto.kryo.*; class " + name + " { " + members
                        + " static Object stored() { return " + stored + "; } }");
        Path classes = folder.resolve(name);
        int compiled = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-proc:none",
                        "-cp",
                        Path.of(KryoSerializable.class
                                        .getProtectionDomain()
                                        .getCodeSource()
                                        .getLocation()
                                        .toURI())
                                .toString(),
                        "-d",
                        classes.toString(),
                        source.toString());
        assertEquals(0, compiled, members);
        URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
        List<Class<?>> declared = new ArrayList<>();
        for (String type : DECLARED.matcher(declarations)
                .results()
                .map(found -> found.group(2))
                .toList()) {
            declared.add(loader.loadClass(name + "$" + type));
        }
        return new Version(declared, loader.loadClass(name));
    }
}
