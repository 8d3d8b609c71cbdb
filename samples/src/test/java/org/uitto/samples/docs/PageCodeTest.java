package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.uitto.internal.testing.NestedModules;
import org.uitto.laboratory.cluster.LocalCluster;

/** The Java, SQL and Maven commands in the documentation match the sources. */
class PageCodeTest {
    /** Its files are compiled by {@link GettingStartedTest}. */
    private static final String TUTORIAL = "docs/guide/getting-started.md";

    private static final List<String> LANGUAGES = List.of("java", "sql");

    private static final Pattern OMISSION = Pattern.compile("(?m)^ *// \\.\\.\\..*$");
    private static final Pattern LEADING_IMPORTS = Pattern.compile("(?:import .+;\\s+)*");
    private static final Pattern JAVADOC = Pattern.compile("/\\*\\*.*?\\*/", Pattern.DOTALL);
    private static final Pattern VERSION = Pattern.compile(
            "(?<!<groupId>com.example</groupId>)<artifactId>([\\w.-]+)</artifactId><version>([\\w.-]+)</version>");
    private static final Pattern NAMED = Pattern.compile(" -(?:P|pl |Dtest=)([\\w,'/][\\w,'/-]*)");

    private static final Set<String> TEST_FILES = new HashSet<>();
    private static final List<Path> MODULES = NestedModules.and(
                    "persistence",
                    "runtime",
                    "samples",
                    "runtime/server",
                    "runtime/cli",
                    "runtime/sql",
                    "runtime/rocksdb",
                    "runtime/spring-boot",
                    "samples/redis",
                    "samples/etcd",
                    "samples/examples",
                    "samples/lab",
                    "samples/spring-boot",
                    "samples/conduit")
            .stream()
            .map(Path.of("..")::resolve)
            .toList();

    /**
     * Documented Java comes from the samples and from tests, which are compiled and run. Documented SQL comes from
     * {@code config/}. A block may start with some of the imports of its source.
     */
    @Test
    void showsNoCodeThatIsNotRun() throws IOException {
        List<String> sources = sources();
        List<String> missing = new ArrayList<>();

        for (Block block : Block.all()) {
            if (LANGUAGES.contains(block.language())) {
                String text = LEADING_IMPORTS.matcher(block.text()).replaceFirst("");
                String imports = block.text().substring(0, block.text().length() - text.length());
                for (String part : OMISSION.split(text, -1)) {
                    List<String> code = Stream.concat(imports.lines(), Stream.of(part))
                            .map(PageCodeTest::normalized)
                            .toList();
                    if (sources.stream().noneMatch(source -> code.stream().allMatch(source::contains))) {
                        missing.add("No source has this of " + block + "\n" + imports + part);
                    }
                }
            }
        }
        assertEquals("", String.join("\n", missing));
    }

    /**
     * The Maven commands cannot run inside a build, so this only checks that their profiles, modules and test classes
     * exist.
     */
    @Test
    void mavenCommandsNameOnlyExistingTargets() throws IOException {
        String poms = Files.readString(Path.of("../pom.xml"))
                + Files.readString(Path.of("../runtime/pom.xml"))
                + Files.readString(Path.of("conduit/pom.xml"))
                + Files.readString(Path.of("pom.xml"));

        for (Block block : Block.all()) {
            for (String line :
                    block.text().lines().filter(PageCodeTest::isMaven).toList()) {
                for (Matcher named = NAMED.matcher(line); named.find(); ) {
                    for (String name : named.group(1).replace("'", "").split(",", -1)) {
                        assertTrue(exists(name, poms), () -> block + ": there is no " + name);
                    }
                }
            }
        }
    }

    /** The tests run with the same dependency and plugin versions that the pages specify. */
    @Test
    void documentedVersionsAreTheTestedOnes() throws IOException {
        String ours = normalized(Files.readString(Path.of("../pom.xml")));

        for (Block block : Block.all()) {
            for (Matcher used = VERSION.matcher(normalized(block.text())); used.find(); ) {
                String jar = used.group(1) + "-" + used.group(2) + ".jar";
                String inOurs = used.group().replaceFirst("uitto-\\w+", "uitto");
                assertTrue(
                        LocalCluster.OWN_CLASS_PATH.contains(jar) || ours.contains(inOurs),
                        () -> block + ": nothing is tested with " + jar);
            }
        }
    }

    static boolean isMaven(String line) {
        return line.startsWith("mvn ");
    }

    private static boolean exists(String name, String poms) throws IOException {
        return poms.contains("<id>" + name + "</id>")
                || poms.contains("<module>" + name + "</module>")
                || isTest(name)
                || MODULES.stream()
                        .anyMatch(module -> Files.isDirectory(
                                module.resolve("src/test/java").resolve(name)));
    }

    /** Whether there is a test class of this name. */
    static synchronized boolean isTest(String name) throws IOException {
        if (TEST_FILES.isEmpty()) {
            for (Path module : MODULES) {
                try (Stream<Path> files = Files.walk(module.resolve("src/test/java"))) {
                    files.forEach(file -> TEST_FILES.add(file.getFileName().toString()));
                }
            }
        }
        return TEST_FILES.contains(name + ".java")
                || Files.exists(Path.of("../runtime/scala/src/test/scala/org/uitto/garden", name + ".scala"));
    }

    private static List<String> sources() throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path module : MODULES) {
            try (Stream<Path> code = Files.walk(module.resolve(module.startsWith("../samples") ? "src" : "src/test"))) {
                code.filter(path -> path.toString().endsWith(".java")).forEach(files::add);
            }
        }
        try (Stream<Path> settings = Files.list(Path.of("../config"))) {
            settings.filter(Files::isRegularFile).forEach(files::add);
        }
        files.add(Path.of("..", TUTORIAL));
        List<String> sources = new ArrayList<>();
        for (Path file : files) {
            sources.add(normalized(Files.readString(file)));
        }
        return sources;
    }

    /** Removes whitespace, Javadoc and test tags, which the pages need not reproduce. */
    private static String normalized(String code) {
        return JAVADOC.matcher(code)
                .replaceAll("")
                .replace("@Tag(\"thorough\")", "")
                .replaceAll("\\s+", "");
    }
}
