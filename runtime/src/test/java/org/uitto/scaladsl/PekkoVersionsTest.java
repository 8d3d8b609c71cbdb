package org.uitto.scaladsl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.Version;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.role.GroupStatus;
import org.uitto.testkit.ReplicatedTestKit;

/** Checks Uitto's classes against other builds of Pekko. */
@Tag("long")
class PekkoVersionsTest {
    /** No build of Pekko 1.7 for Scala 3 could be installed. This one still shows what that compiler does differently. */
    private static final String FOR_SCALA_3 = "1.1.3";

    @Test
    void everyUseOfPekkoLinksWithItsScala3Build(@TempDir Path folder) throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String entry : new Jvm(folder).withPekko("3", FOR_SCALA_3).split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        List<String> problems = new ArrayList<>();

        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            for (Class<?> ofModule : List.of(
                    KryoCodec.class,
                    GroupStatus.class,
                    ReplicatedBehavior.class,
                    Raft.class,
                    ClusterSharding.class,
                    ReplicatedTestKit.class)) {
                Path location = Path.of(ofModule.getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI());
                try (FileSystem jar = Files.isDirectory(location) ? null : FileSystems.newFileSystem(location)) {
                    problems.addAll(problemsIn(jar == null ? location : jar.getPath("/"), new Linkage(loader)));
                }
            }
        }

        assertEquals("", String.join("\n", problems));
    }

    @Test
    void anOlderPekkoIsRefusedWithTheRemedy(@TempDir Path folder) throws Exception {
        Jvm jvm = new Jvm(folder);

        String output = jvm.java(
                jvm.withPekko("2.13", "1.1.3") + File.pathSeparator + testClasses(), Start.class.getName(), List.of());

        assertTrue(output.contains("Uitto needs Apache Pekko 1.7 or later, but the class path has 1.1.3"), output);
    }

    @Test
    void bothScalaBuildsTogetherAreRefusedWithTheRemedy(@TempDir Path folder) throws Exception {
        Jvm jvm = new Jvm(folder);
        String both = String.join(
                File.pathSeparator,
                jvm.withPekko("2.13", Version.current()),
                jvm.withPekko("3", FOR_SCALA_3),
                testClasses());

        String output = jvm.java(both, Start.class.getName(), List.of());

        assertTrue(output.contains("both the Scala 2.13 and the Scala 3 build"), output);
    }

    /** Prints why Uitto does not start. */
    static final class Start {
        private Start() {}

        public static void main(String[] arguments) {
            try {
                Raft.get(ActorSystem.create(org.apache.pekko.actor.typed.javadsl.Behaviors.empty(), "old"));
            } catch (org.apache.pekko.ConfigurationException e) {
                System.out.println(e.getMessage());
            } catch (Throwable e) {
                System.out.println("Unexpected " + e.getClass());
            }
            System.exit(0);
        }
    }

    private static String testClasses() throws Exception {
        return locationOf(Start.class);
    }

    private static String locationOf(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }

    private static List<String> problemsIn(Path root, Linkage linkage) throws IOException {
        List<String> problems = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            List<Path> classes =
                    files.filter(file -> file.toString().endsWith(".class")).toList();
            assertTrue(classes.size() > 100, root::toString);
            for (Path file : classes) {
                String name = root.relativize(file)
                        .toString()
                        .replaceAll("\\.class$", "")
                        .replaceAll("[/\\\\]", ".");
                problems.addAll(linkage.problemsOf(name, Files.readAllBytes(file)));
            }
        }
        return problems;
    }
}
