package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/**
 * Checks binary compatibility with all releases. {@code released-api.txt} lists the public types of persistence and runtime outside
 * {@code internal} packages, and the documented types of the samples, each with its supertypes and its public and protected members.
 *
 * <p>The list has all of 0.2, and all of 0.1 except the engine types and members that 0.2 had already made internal. {@code
 * ReleasedSourcesTest} also compiles and runs the samples of 0.1.
 *
 * <p>After a release, add its API with {@code -Duitto.add-release=/path/to/uitto-samples.jar}.
 */
class ReleasedApiTest {
    private static final Path LIST = Path.of("src/test/resources/released-api.txt");
    private static final Pattern LIBRARY_TYPE =
            Pattern.compile("org\\.uitto\\.(?!samples\\.|tools\\.|laboratory\\.|.*internal\\.).*");

    /** The types of the samples that a released page or configuration file names, with their nested types. */
    private static final Pattern SAMPLE_TYPE = Pattern.compile("org\\.uitto\\.(samples|tools|laboratory).*\\.("
            + ("EmbeddedRedis EmbeddedEtcd SettingsRefused Account AppendLog BalanceView ClusterPage Counter Fault "
                            + "Guard KeyedStore KeyedStoreRegistrar LargeStore LargeStoreRegistrar LogFailure LogMessage LoopbackPorts "
                            + "Main Nemesis Operate PageActions PeerClient PeerNode RedisRegistrar Schedule "
                            + "Seats SlowJournal StoreRegistrar Teller Testbed TextEntity")
                    .replace(' ', '|')
            + ")(\\$.*)?");

    private static final String INDENT = "  ";

    @Test
    void everyReleasedTypeAndMemberStillExists() throws Exception {
        String release = System.getProperty("uitto.add-release");
        if (release != null) {
            add(Path.of(release));
        }
        Map<String, Set<String>> released = read();
        List<String> missing = new ArrayList<>();

        released.forEach((name, members) -> {
            try {
                Class<?> type = Class.forName(name, false, getClass().getClassLoader());
                Set<String> present = isAccessible(type) ? describe(type, true) : Set.of();
                members.stream()
                        .filter(member -> !present.contains(member))
                        .forEach(member -> missing.add(name + ": " + member));
            } catch (ClassNotFoundException e) {
                missing.add(name);
            }
        });

        assertTrue(released.containsKey("org.uitto.samples.redis.EmbeddedRedis"), LIST + " is incomplete");
        assertEquals("", String.join("\n", missing), "Released programs may use these: keep them and deprecate them");
    }

    private static Map<String, Set<String>> read() throws IOException {
        Map<String, Set<String>> types = new TreeMap<>();
        Set<String> members = new TreeSet<>();
        for (String line : Files.readAllLines(LIST)) {
            if (line.startsWith(INDENT)) {
                members.add(line.strip());
            } else {
                members = types.computeIfAbsent(line, name -> new TreeSet<>());
            }
        }
        return types;
    }

    private static void add(Path jar) throws IOException, ClassNotFoundException {
        Map<String, Set<String>> types = read();
        try (ZipFile zip = new ZipFile(jar.toFile());
                URLClassLoader loader =
                        new URLClassLoader(new URL[] {jar.toUri().toURL()}, withoutUitto())) {
            for (String file : zip.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.endsWith(".class"))
                    .toList()) {
                String name = file.replace(".class", "").replace('/', '.');
                if (LIBRARY_TYPE.matcher(name).matches()
                        || SAMPLE_TYPE.matcher(name).matches()) {
                    Class<?> type = Class.forName(name, false, loader);
                    if (isAccessible(type)) {
                        types.computeIfAbsent(name, absent -> new TreeSet<>()).addAll(describe(type, false));
                    }
                }
            }
        }
        List<String> lines = new ArrayList<>();
        types.forEach((name, members) -> {
            lines.add(name);
            members.forEach(member -> lines.add(INDENT + member));
        });
        Files.write(LIST, lines);
    }

    /** Provides the optional dependencies that a released jar lacks. */
    private static ClassLoader withoutUitto() {
        return new ClassLoader(ReleasedApiTest.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("org.uitto.")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
    }

    /** Lists the kind, supertypes and members of {@code type}. Those that need an internal type are left out. */
    private static Set<String> describe(Class<?> type, boolean withInherited) {
        Set<String> lines = new TreeSet<>();
        lines.add(type.isInterface() ? "interface" : "class");
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .forEach(parent -> {
                    if (isAccessible(parent) && parent.getName().startsWith("org.")) {
                        lines.add("extends " + nameOf(parent));
                    }
                    if (withInherited) {
                        describe(parent, true).stream()
                                .filter(line -> !line.startsWith("new("))
                                .forEach(lines::add);
                    }
                });
        Stream.<Member[]>of(type.getDeclaredConstructors(), type.getDeclaredMethods(), type.getDeclaredFields())
                .flatMap(Stream::of)
                .filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic())
                .filter(member -> typesOf(member).allMatch(ReleasedApiTest::isAccessible))
                .map(ReleasedApiTest::signature)
                .filter(line -> !line.matches("boolean equals\\(Object\\)|int hashCode\\(\\)|String toString\\(\\)"))
                .forEach(lines::add);
        return lines;
    }

    /** Returns the type of a field, or the parameter types, followed by the return type of a method. */
    private static Stream<Class<?>> typesOf(Member member) {
        if (member instanceof Field field) {
            return Stream.of(field.getType());
        }
        Stream<Class<?>> result = member instanceof Method method ? Stream.of(method.getReturnType()) : Stream.empty();
        return Stream.concat(Stream.of(((Executable) member).getParameterTypes()), result);
    }

    private static String signature(Member member) {
        String modifier = Modifier.isStatic(member.getModifiers()) ? "static " : "";
        if (member instanceof Field field) {
            return modifier + nameOf(field.getType()) + " " + field.getName();
        }
        String parameters = Stream.of(((Executable) member).getParameterTypes())
                .map(ReleasedApiTest::nameOf)
                .collect(Collectors.joining(", ", "(", ")"));
        return member instanceof Method method
                ? modifier + nameOf(method.getReturnType()) + " " + method.getName() + parameters
                : "new" + parameters;
    }

    private static String nameOf(Class<?> type) {
        return type.getTypeName().replaceFirst("^(java\\.[a-z.]+|org\\.uitto)\\.", "");
    }

    private static boolean isAccessible(Class<?> type) {
        return isVisible(type.getModifiers())
                && !(type.getPackageName().startsWith("org.uitto")
                        && type.getName().contains(".internal."))
                && (type.getEnclosingClass() == null || isAccessible(type.getEnclosingClass()));
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }
}
