package org.uitto.samples;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/** The runnable jars of released versions, for tests of two versions. A test is skipped, with instructions, if its jar is not given. */
public final class ReleasedJar {
    /** The commits of the releases, starting with 0.1; see {@code .ci/releases}. */
    private static final List<String> COMMITS =
            List.of("f7334c7", "d2afdaf8", "1e197c8f", "ad899486", "aa323464", "b9734340", "02a40c36", "faf5446c");

    /** The minor version of the last release. */
    public static final int LAST = COMMITS.size();

    private ReleasedJar() {}

    /** Returns the absolute path of the jar of version 0.1. */
    public static String path() {
        return path(1);
    }

    /** Returns the absolute path of the jar of version 0.2. */
    public static String pathOfSecond() {
        return path(2);
    }

    /** Returns the absolute path of the jar of version 0.5. */
    public static String pathOfFifth() {
        return path(5);
    }

    /** Returns the absolute path of the jar of version 0.6. */
    public static String pathOfSixth() {
        return path(6);
    }

    /** Returns the absolute path of the jar of the release with this minor version. */
    public static String path(int release) {
        String property = release == 1 ? "uitto-released.jar" : "uitto-released-0." + release + ".jar";
        String commit = COMMITS.get(release - 1);
        String value = System.getProperty(property, "");
        Assumptions.assumeFalse(
                value.isEmpty(),
                "Needs the runnable jar of commit " + commit + ": -D" + property + "=FILE."
                        + " Add $(.ci/releases) to the Maven command, which builds the jars and prints these options.");
        Path jar = Path.of(value).toAbsolutePath();
        Assertions.assertTrue(Files.isRegularFile(jar), "-D" + property + " names " + jar + ", which is not a file");
        return jar.toString();
    }
}
