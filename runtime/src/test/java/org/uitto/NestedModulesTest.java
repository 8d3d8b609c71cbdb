package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.uitto.internal.testing.NestedModules;

/** What the jars of the runtime need to work on a module path and in a merged jar, as one jar would. */
class NestedModulesTest {
    /** The module system refuses a package that is in two jars. */
    @Test
    void noPackageIsInTwoModules() throws IOException {
        List<String> packages = new ArrayList<>();
        for (String module : NestedModules.and("persistence", "runtime")) {
            filesIn(module, "java").stream()
                    .map(file -> file.substring(0, file.lastIndexOf('/')))
                    .distinct()
                    .forEach(packages::add);
        }

        assertEquals(List.of(), repeated(packages));
    }

    /** A merged jar keeps only one file of each name, unless the application's build has a rule for it. Pekko requires one for {@code reference.conf}. */
    @Test
    void noResourceIsInTwoModules() throws IOException {
        List<String> resources = new ArrayList<>();
        for (String module : NestedModules.and("runtime")) {
            resources.addAll(filesIn(module, "resources"));
        }

        assertEquals(List.of("reference.conf"), repeated(resources));
    }

    /** The order of the files on a class path, or in a merged jar, is not defined. */
    @Test
    void noSettingHasDefaultsInTwoModules() {
        List<String> settings = NestedModules.and("persistence").stream()
                .map(module -> Path.of("..", module, "src/main/resources/reference.conf"))
                .flatMap(file -> ConfigFactory.parseFile(file.toFile()).entrySet().stream())
                .map(Map.Entry::getKey)
                .filter(name -> !name.equals("pekko.library-extensions")) // Each module appends to it.
                .toList();

        assertTrue(settings.contains("uitto.entities.groups"));
        assertEquals(List.of(), repeated(settings));
    }

    @Test
    void theModuleDescriptorRequiresEachNestedModuleButTheTestKit() throws IOException {
        String descriptor = Files.readString(Path.of("src/main/module/module-info.java"));

        assertEquals(
                NestedModules.FOLDERS.stream()
                        .filter(folder -> !folder.equals("runtime/testkit"))
                        .toList(),
                Pattern.compile("requires \\w+ org\\.uitto\\.(\\w+);")
                        .matcher(descriptor)
                        .results()
                        .map(name -> "runtime/" + name.group(1))
                        .toList());
    }

    private static List<String> filesIn(String module, String kind) throws IOException {
        Path folder = Path.of("..", module, "src/main", kind);
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> folder.relativize(file).toString().replace('\\', '/'))
                    .toList();
        }
    }

    private static List<String> repeated(List<String> names) {
        return names.stream()
                .filter(name -> names.indexOf(name) != names.lastIndexOf(name))
                .distinct()
                .toList();
    }
}
