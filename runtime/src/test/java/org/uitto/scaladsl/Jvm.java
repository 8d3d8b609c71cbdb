package org.uitto.scaladsl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.internal.testing.Programs;

/** Runs Java programs in {@code folder}, with class paths that Maven resolves. Skips the test if Maven is not installed. */
record Jvm(Path folder) {
    /** The class path of this test, with the Pekko that Uitto is built with. */
    static final String OWN_CLASS_PATH = System.getProperty("java.class.path");

    private static final List<String> OPTIONS = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    /** Returns the class path of Uitto with another build of Pekko. */
    String withPekko(String scalaVersion, String pekkoVersion) throws IOException, InterruptedException {
        String pekko = resolve(Stream.of("remote", "persistence-typed", "coordination")
                .map(module -> "org.apache.pekko:pekko-" + module + "_" + scalaVersion + ":" + pekkoVersion)
                .toArray(String[]::new));
        return Arrays.stream(OWN_CLASS_PATH.split(File.pathSeparator, -1))
                        .filter(
                                entry -> entry.matches(
                                        ".*[/\\\\](classes|(uitto|kryo|reflectasm|objenesis|minlog|logback|jspecify)-[^/\\\\]*\\.jar)"))
                        .collect(Collectors.joining(File.pathSeparator, "", File.pathSeparator))
                + pekko;
    }

    /** Returns the class path of artifacts, given as {@code group:artifact:version}, and of their dependencies. */
    String resolve(String... artifacts) throws IOException, InterruptedException {
        Programs.assumeInstalled("mvn");
        String coordinates = "<groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>";
        Files.writeString(
                folder.resolve("pom.xml"),
                Arrays.stream(artifacts)
                        .map(artifact -> "<dependency>" + coordinates.formatted((Object[]) artifact.split(":", -1))
                                + "</dependency>")
                        .collect(Collectors.joining(
                                "",
                                "<project><modelVersion>4.0.0</modelVersion>"
                                        + coordinates.formatted("test", "test", "1") + "<dependencies>",
                                "</dependencies></project>")));
        run(List.of(
                "mvn",
                "-q",
                "-B",
                "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath",
                "-Dmdep.outputFile=classpath.txt"));
        return Files.readString(folder.resolve("classpath.txt")).strip();
    }

    /** Runs a main class or a source file, which must succeed, and returns its output. */
    String java(String classPath, String main, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(OPTIONS);
        command.addAll(List.of("-cp", classPath, main));
        command.addAll(arguments);
        return run(command);
    }

    private String run(List<String> command) throws IOException, InterruptedException {
        Path log = Files.createTempFile(folder, "output", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().merge("MAVEN_OPTS", String.join(" ", OPTIONS), (own, _) -> own);
        Process process = builder.start();
        try {
            boolean hasExited = process.waitFor(5, TimeUnit.MINUTES);
            String output = Files.readString(log);
            assertTrue(hasExited, () -> "Timed out:\n" + output);
            assertEquals(0, process.exitValue(), output);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
