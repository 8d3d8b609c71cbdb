package org.uitto.scaladsl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.pekko.Version;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;

/** Compiles the code of docs/guide/scala.md and the Scala programs beside this class, and runs them on three nodes. */
class ScalaGuideTest {
    private static final String SCALA_2_IMPORTS = "import org.uitto.scaladsl._\nimport org.uitto.scaladsl.Companions.*";

    @TempDir
    private Path folder;

    @Test
    @Tag("thorough")
    void runsWithScala2() throws Exception {
        compile("scala-compiler:2.13.18", "scala.tools.nsc.Main", Jvm.OWN_CLASS_PATH, "Enums2", source -> source);
        run(Jvm.OWN_CLASS_PATH);
    }

    @Test
    @Tag("long")
    void runsWithScala3() throws Exception {
        String classPath = Jvm.OWN_CLASS_PATH
                + File.pathSeparator
                + new Jvm(folder).resolve("org.scala-lang:scala3-library_3:3.3.7");
        String imports = blocks("scala").get(1).strip();

        compile(
                "scala3-compiler_3:3.3.7",
                "dotty.tools.dotc.Main",
                classPath,
                "Enums3",
                source -> source.replaceFirst(SCALA_2_IMPORTS, imports));
        run(classPath);
    }

    private void compile(String compiler, String main, String classPath, String enums, UnaryOperator<String> adapt)
            throws Exception {
        List<String> arguments = new ArrayList<>(List.of("-cp", classPath, "-d", "."));
        for (String name : List.of("Tab", "Shelf", "ThreeNodes", enums)) {
            Files.writeString(
                    folder.resolve(name + ".scala"),
                    adapt.apply(name.equals("Tab") ? blocks("scala").getFirst() : resource(name + ".scala")));
            arguments.add(name + ".scala");
        }
        Jvm jvm = new Jvm(folder);
        jvm.java(jvm.resolve("org.scala-lang:" + compiler), main, arguments);
    }

    private void run(String classPath) throws Exception {
        Files.createDirectories(folder.resolve("data"));
        List<String> arguments = new ArrayList<>();
        try (LoopbackCluster ports = new LoopbackCluster(ConfigFactory.empty(), "a", "b", "c")) {
            List.of("a", "b", "c")
                    .forEach(node -> arguments.add(ports.contact(node).replaceFirst(".*:", "")));
        }

        String output = new Jvm(folder).java(classPath + File.pathSeparator + ".", "com.example.ThreeNodes", arguments);

        assertTrue(output.contains("Passed on Pekko " + Version.current()), output);
    }

    private static List<String> blocks(String language) throws IOException {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../docs/guide/scala.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private static String resource(String name) throws IOException {
        try (InputStream input = Objects.requireNonNull(ScalaGuideTest.class.getResourceAsStream(name), name)) {
            return new String(input.readAllBytes(), UTF_8);
        }
    }
}
