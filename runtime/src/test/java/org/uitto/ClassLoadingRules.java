package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Checks the list of loads by class name in docs/internals/architecture.md. */
class ClassLoadingRules {
    private static final Pattern LOAD = Pattern.compile(
            "\\.(Class\\.forName|ServiceLoader\\.load|loadClass|DynamicAccess\\.(getClassFor|getObjectFor|createInstanceFor))\\(");

    @ArchTest
    static void theArchitecturePageNamesEveryLoadByName(JavaClasses all) throws IOException {
        String page = Files.readString(Path.of("../docs/internals/architecture.md"));
        int start = page.indexOf("## Classes that are loaded by name");
        String section = page.substring(start, page.indexOf("\n## ", start));

        List<String> callers = all.stream()
                .filter(type -> !type.getPackageName().startsWith("org.uitto.kryo")) // The page names the package.
                .filter(type -> type.getAccessesFromSelf().stream()
                        .anyMatch(access ->
                                LOAD.matcher(access.getTarget().getFullName()).find()))
                .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
                .toList();

        assertTrue(callers.contains("Stores"), callers::toString);
        assertEquals(
                List.of(),
                callers.stream()
                        .filter(name -> !section.contains("`" + name + "`"))
                        .toList());
    }
}
