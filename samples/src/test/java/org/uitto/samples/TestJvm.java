package org.uitto.samples;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.uitto.laboratory.cluster.LocalCluster;

/** Command lines for short-lived processes, with the start-up options and class data archive of this module's pom.xml. */
public final class TestJvm {
    /** Keeps the JVM's warning about Pekko out of a process's output. */
    public static final String ALLOW_UNSAFE = "--sun-misc-unsafe-memory-access=allow";

    private TestJvm() {}

    /** Returns a modifiable command line that starts a JVM with this test's classes, and then has {@code arguments}. */
    public static List<String> command(String... arguments) {
        String archived = System.getProperty("uitto-nodes.class-path", "");
        String options = System.getProperty("uitto-nodes.java-options", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(options.strip().split(" +")));
        command.addAll(List.of(ALLOW_UNSAFE, "-cp", archived.isEmpty() ? LocalCluster.OWN_CLASS_PATH : archived));
        command.addAll(List.of(arguments));
        return command;
    }
}
