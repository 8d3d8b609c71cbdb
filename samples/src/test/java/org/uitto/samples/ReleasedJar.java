package org.uitto.samples;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/** The runnable jars of released versions, for tests of two versions. A test is skipped, with instructions, if its jar is not given. */
public final class ReleasedJar {
    private ReleasedJar() {}

    /** Returns the absolute path of the jar of version 0.1. */
    public static String path() {
        return path("uitto-released.jar", "f7334c7");
    }

    /** Returns the absolute path of the jar of version 0.2. */
    public static String pathOfSecond() {
        return path("uitto-released-0.2.jar", "d2afdaf8");
    }

    /** Returns the absolute path of the jar of version 0.3. */
    public static String pathOfThird() {
        return path("uitto-released-0.3.jar", "1e197c8f");
    }

    /** Returns the absolute path of the jar of version 0.4. */
    public static String pathOfFourth() {
        return path("uitto-released-0.4.jar", "ad899486");
    }

    /** Returns the absolute path of the jar of version 0.5. */
    public static String pathOfFifth() {
        return path("uitto-released-0.5.jar", "aa323464");
    }

    private static String path(String property, String commit) {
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
