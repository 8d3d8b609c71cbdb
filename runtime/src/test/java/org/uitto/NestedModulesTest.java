package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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

    /** A merged jar keeps only one file of each name, unless the application's build has a rule for it. */
    @Test
    void noResourceIsInTwoModules() throws IOException {
        List<String> resources = new ArrayList<>();
        for (String module : NestedModules.and("runtime")) {
            resources.addAll(filesIn(module, "resources"));
        }

        assertTrue(resources.contains("reference.conf"));
        assertEquals(List.of(), repeated(resources));
    }

    @Test
    void theModuleDescriptorRequiresEachNestedModule() throws IOException {
        String descriptor = Files.readString(Path.of("src/main/module/module-info.java"));

        assertEquals(
                NestedModules.FOLDERS,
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
