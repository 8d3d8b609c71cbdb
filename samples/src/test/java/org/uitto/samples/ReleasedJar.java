package org.uitto.samples;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/** The runnable jar of the last release, for tests of two versions. A test is skipped, with instructions, if it is not given. */
public final class ReleasedJar {
    /** The minor version of the last release, which {@code .ci/releases} builds. */
    public static final int LAST = 8;

    private ReleasedJar() {}

    /** Returns the absolute path of the jar. */
    public static String path() {
        return path(LAST);
    }

    /** Returns the absolute path of the jar, for a test that depends on the release with this minor version. */
    public static String path(int release) {
        Assertions.assertEquals(LAST, release, "Only the last release is built. Adapt or delete this test");
        String property = "uitto-released-0." + release + ".jar";
        String value = System.getProperty(property, "");
        Assumptions.assumeFalse(
                value.isEmpty(),
                "Needs the runnable jar of Uitto 0." + release + ": -D" + property + "=FILE."
                        + " Add $(.ci/releases) to the Maven command, which builds the jar and prints this option.");
        Path jar = Path.of(value).toAbsolutePath();
        Assertions.assertTrue(Files.isRegularFile(jar), "-D" + property + " names " + jar + ", which is not a file");
        return jar.toString();
    }
}
