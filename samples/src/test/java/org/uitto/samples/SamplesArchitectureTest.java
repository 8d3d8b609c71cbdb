package org.uitto.samples;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules for the packages and resources of all modules in {@code uitto-samples.jar}, apart from the library. */
@Tag("thorough")
class SamplesArchitectureTest {
    private static final JavaClasses CLASSES = ArchConfiguration.withThreadLocalScope(configuration -> {
        configuration.setResolveMissingDependenciesFromClassPath(
                false); // The rules need only names, and resolving is slow.
        return new ClassFileImporter()
                .withImportOption(new DoNotIncludeTests())
                .importPackages("org.uitto.samples", "org.uitto.tools", "org.uitto.laboratory");
    });

    @Test
    void packagesHaveNoCycles() {
        slices().matching("org.uitto.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void theRedisServerDoesNotUseGrpc() {
        noClasses()
                .that()
                .resideInAPackage("org.uitto.samples.redis..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.grpc..")
                .check(CLASSES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"../runtime/server", "../runtime/cli", "redis", "etcd", "examples"})
    void noProductDependsOnTheLaboratory(String module) throws Exception {
        assertFalse(Files.readString(Path.of(module, "pom.xml")).contains("uitto-lab"));
    }

    /** These files are merged with the application's own. Kryo ids and Pekko settings belong in a file that must be included. */
    @ParameterizedTest
    @ValueSource(strings = {"../runtime/server", "../runtime/cli", "redis", "etcd", "examples", "lab"})
    void noLibraryJarConfiguresTheApplication(String module) {
        Path resources = Path.of(module, "src/main/resources");

        assertFalse(Files.exists(resources.resolve("application.conf")));
        assertFalse(Files.exists(resources.resolve("logback.xml")));
        assertEquals(
                List.of(),
                ConfigFactory.parseFile(resources.resolve("reference.conf").toFile()).root().keySet().stream()
                        .filter(block -> !block.startsWith("uitto-"))
                        .toList());
    }
}
