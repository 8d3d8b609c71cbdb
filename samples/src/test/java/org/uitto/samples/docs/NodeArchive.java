package org.uitto.samples.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Creates the jar and the class data archive from which the nodes of all tests start. See this module's pom.xml. */
public final class NodeArchive {
    private NodeArchive() {}

    /** Replaces {@code target/nodes} with a {@link Checkout} of this process's class path. */
    public static void main(String[] arguments) throws IOException {
        Path folder = Files.createDirectories(Path.of("target", "nodes").toAbsolutePath());
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        new Checkout(folder).close();
    }
}
