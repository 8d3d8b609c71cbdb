package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows that {@link ReleasedApiTest} detects the changes that it forbids. */
@Tag("thorough")
class ApiComparisonTest {
    private static final String INTERNAL_API = "@org.apache.pekko.annotation.InternalApi ";

    @TempDir
    Path folder = Path.of("");

    private List<String> compile(String packageName, String source) throws IOException {
        Path classes = Files.createTempDirectory(folder, "classes");
        Path file = Files.writeString(classes.resolve("A.java"), "package " + packageName + "; " + source);
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", classes.toString(), file.toString()));
        return List.of(classes.toString());
    }

    private ApiComparison compare(String packageName, String before, String after) throws IOException {
        return new ApiComparison(
                compile(packageName, before), compile(packageName, after), name -> name.startsWith("org.uitto.A"));
    }

    @Test
    void reportsRemovalsAndNewAbstractMethods() throws IOException {
        ApiComparison comparison = compare(
                "org.uitto",
                "public class A { public void m(int i) {} void hidden() {} public interface B {} public class C {} }",
                "public class A { public void m(long i) {} public interface B { void added(); } }");

        assertEquals(
                Set.of(
                        "org.uitto.A.m(int): METHOD_REMOVED",
                        "org.uitto.A$B.added: METHOD_ADDED_TO_INTERFACE",
                        "org.uitto.A$C: CLASS_REMOVED"),
                comparison.incompatibilities());
    }

    @Test
    void acceptsTheRemovalOfDeprecatedAndInternalMembers() throws IOException {
        ApiComparison comparison = compare(
                "org.uitto",
                "public class A { @Deprecated public int f; @Deprecated public void old() {} public void m(B b) {} "
                        + INTERNAL_API + "public void engine() {} " + INTERNAL_API + "public class C {} } class B {}",
                "public class A {}");

        assertEquals(Set.of(), comparison.incompatibilities());
    }

    @Test
    void acceptsAnyChangeOfATypeThatIsNotListed() throws IOException {
        ApiComparison comparison =
                compare("org.uitto.internal", "public class A { public void m() {} }", "public class A {}");

        assertEquals(Set.of(), comparison.incompatibilities());
    }
}
