package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.uitto.internal.testing.Programs;

/** Runs Maven outside the checkout, with a local repository of its own. Skips the test if Maven is not installed. */
final class MavenSandbox {
    private static final Path TOP = Path.of("..");
    private static final Pattern SOURCE =
            Pattern.compile("(\\.mvn|config)/.*|runtime/api\\.txt|([\\w-]+/){0,2}(pom\\.xml|src/main/.*)");

    private final Path folder;

    MavenSandbox(Path folder) throws IOException {
        Programs.assumeInstalled("mvn");
        this.folder = folder;
        linkUserRepository();
    }

    /** Links everything in the user's repository except Uitto, so that nothing is downloaded again and nothing is installed there. */
    private void linkUserRepository() throws IOException {
        Path own = Files.createDirectories(folder.resolve("repository/org/uitto"));
        Path users = Path.of(System.getProperty("user.home"), ".m2", "repository");
        Files.createDirectories(users.resolve("org"));
        for (String level : List.of("", "org")) {
            try (Stream<Path> entries = Files.list(users.resolve(level))) {
                for (Path entry : entries.toList()) {
                    Path link = folder.resolve("repository").resolve(users.relativize(entry));
                    if (!own.startsWith(link)) {
                        Files.createSymbolicLink(link, entry);
                    }
                }
            }
        }
    }

    /** Runs {@code command} in a copy of the sources, because other tests use the build output of the checkout. */
    void install(String command) throws IOException, InterruptedException {
        Path copy = folder.resolve("uitto");
        for (String part : List.of("pom.xml", ".mvn", "config", "persistence", "runtime", "samples")) {
            for (Path file : sourcesIn(TOP.resolve(part))) {
                Path target = copy.resolve(TOP.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        }
        run(copy, command + " -q");
    }

    /** Does not enter {@code target} directories, where concurrent tests create and delete files. */
    private static List<Path> sourcesIn(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return SOURCE.matcher(TOP.relativize(path).toString()).matches() ? List.of(path) : List.of();
        }
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> children = Files.list(path)) {
            for (Path child : children.filter(each -> !each.endsWith("target")).toList()) {
                sources.addAll(sourcesIn(child));
            }
        }
        return sources;
    }

    /** Runs a shell command, which must succeed, and returns its output. */
    String run(Path where, String command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "run", ".out");
        assertEquals(0, start(where, output, command).waitFor(), () -> command + "\n" + read(output));
        return read(output);
    }

    Process start(Path where, Path output, String command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", command)
                .directory(where.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment()
                .put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -Dmaven.repo.local=" + folder.resolve("repository"));
        return builder.start();
    }

    static String read(Path output) {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            return "Cannot read the output: " + e;
        }
    }
}
