package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The BOM and the Spring Boot samples lack our parent, so nothing else keeps them in step with the build. */
class BomTest {
    private static final String BOM = "runtime/bom";

    private static String pomOf(String module) throws IOException {
        return Files.readString(Path.of("..", module, "pom.xml"));
    }

    private static List<String> found(String regex, String pom) {
        return Pattern.compile(regex)
                .matcher(pom)
                .results()
                .map(result -> result.group(1))
                .toList();
    }

    @Test
    void listsEveryModuleThatIsPublished() throws IOException {
        Set<String> published = new TreeSet<>();
        for (String module : found("<module>(.*)</module>", pomOf("."))) {
            if (!module.equals(BOM) && !pomOf(module).contains("<maven.deploy.skip>true")) {
                published.addAll(found("\n  <artifactId>(.*)</artifactId>", pomOf(module)));
            }
        }

        String entry = "<groupId>org.uitto</groupId><artifactId>(.*)</artifactId><version>\\$\\{project.version}<";
        assertEquals(published, new TreeSet<>(found(entry, pomOf(BOM))), "Update " + BOM + "/pom.xml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"samples/spring-boot", "samples/conduit"})
    void aSpringBootSampleHasTheChecksOfTheOtherModules(String module) throws IOException {
        String parent = pomOf(".");
        for (String tool : List.of("errorprone", "nullaway", "palantir-java-format")) {
            String version = found("<" + tool + ".version>(.*)</", parent).getFirst();
            parent = parent.replace("${" + tool + ".version}", version);
        }
        String sample = pomOf(module).replaceAll("\\s+", " ");

        for (String part : List.of(
                "<arg>-XDcompilePolicy.*?</annotationProcessorPaths>",
                "spotless-maven-plugin</artifactId> <version>.*?</plugin>",
                "spotless-maven-plugin</artifactId> <executions>.*?</plugin>")) {
            String regex = "(" + part + ")";
            assertEquals(
                    found(regex, parent.replaceAll("\\s+", " ")).getFirst(), String.join("", found(regex, sample)));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "pekko-actor-testkit-typed_2.13, pekko",
        "pekko-serialization-jackson_2.13, pekko",
        "micrometer-bom, micrometer"
    })
    void managesALibraryInTheTestedVersion(String artifact, String property) throws IOException {
        assertEquals(
                found("<" + property + ".version>(.*)</", pomOf(".")).subList(0, 1),
                found(artifact + "</artifactId><version>(.*)</version>", pomOf(BOM)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "docs/guide/getting-started.md", "docs/guide/spring-boot.md"})
    void isInstalledByTheCommandOf(String page) throws IOException {
        String modules = found("mvn -Plibrary -pl (\\S+)", Files.readString(Path.of("..", page)))
                .getFirst();

        assertTrue(List.of(modules.split(",")).contains(BOM), modules);
    }

    @Test
    void hasTheVersionOfTheModules() throws IOException {
        String version = "\n  <version>(.*)</version>";

        assertEquals(
                found(version, pomOf(".")).getFirst(),
                found(version, pomOf(BOM)).getFirst());
    }
}
