package org.uitto.mutation;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.uitto.internal.testing.NestedModules;

/** Uitto with an injected bug: the classes of the mutated file, in a folder that comes first on the class path. */
final class Mutant {
    private static final long TIMEOUT_MINUTES = 30;
    private static final int SHOWN_LINES = 40;
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private final Mutation mutation;
    private final Path folder;
    private final Path root;

    /**
     * Compiles it.
     *
     * @param root the folder of the modules
     * @param folder for its source and its classes
     * @throws IllegalStateException if it does not compile
     */
    Mutant(Mutation mutation, Path root, Path folder) throws IOException {
        this.mutation = mutation;
        this.folder = folder;
        this.root = root;
        Path source = folder.resolve("src").resolve(mutation.file());
        Files.createDirectories(source.getParent());
        Files.writeString(source, mutation.source(root));
        Files.createDirectories(classes());
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter problems = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            List<String> options = List.of(
                    "-proc:none",
                    "-nowarn",
                    "-parameters",
                    "-cp",
                    CLASS_PATH,
                    "-d",
                    classes().toString());
            boolean compiles = compiler.getTask(problems, files, null, options, null, files.getJavaFileObjects(source))
                    .call();
            if (!compiles) {
                throw new IllegalStateException(mutation.title() + " does not compile:\n" + problems);
            }
        }
    }

    private Path classes() {
        return folder.resolve("classes");
    }

    /**
     * Runs the detector in a child process, and returns its finding in one line.
     *
     * @throws IllegalStateException if the detector itself fails
     */
    Optional<String> runDetector() throws IOException, InterruptedException {
        return run(List.of(classes().toString()), mutation.witness());
    }

    /** Returns the check that has made {@code finding}: the test, or the one seed. */
    String checkOf(String finding) {
        return mutation.testClass().isPresent()
                ? mutation.witness()
                : mutation.witness().replaceFirst(" [0-9]+", finding.replaceFirst(".*?seed ([0-9]+),.*", " $1-$1"));
    }

    /** Runs a check without the bug. A finding then shows that the check proves nothing. */
    Optional<String> runOnOriginal(String check) throws IOException, InterruptedException {
        return run(List.of(), check);
    }

    /** Returns whether the detector is a simulation, or a test of the laboratory. */
    private boolean isDetectedIn(Path lab) {
        return mutation.testClass()
                .map(name -> Files.exists(lab.resolve("test-classes/" + name.replace('.', '/') + ".class")))
                .orElse(true);
    }

    private Optional<String> run(List<String> replacements, String check) throws IOException, InterruptedException {
        Path lab = root.resolve("samples/lab/target");
        if (!Files.isDirectory(lab.resolve("test-classes"))) {
            throw new IllegalStateException("The simulations are not compiled. Use .ci/mutants.");
        }
        List<String> classPath = new ArrayList<>(replacements);
        classPath.add(CLASS_PATH);
        NestedModules.FOLDERS.forEach(module ->
                classPath.add(root.resolve(module + "/target/test-classes").toString()));
        // The laboratory's configuration includes that of the examples, whose Kryo ids other tests use too.
        if (isDetectedIn(lab)) {
            classPath.add(lab.resolve("classes").toString());
            classPath.add(lab.resolve("test-classes").toString());
            classPath.add(root.resolve("samples/examples/target/classes").toString());
        }
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx2g",
                        // Most detectors end before the optimizing compiler pays off.
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        String.join(File.pathSeparator, classPath),
                        MutationDetector.class.getName(),
                        check)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        boolean hasEnded = process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES);
        process.destroyForcibly().waitFor();
        List<String> lines = Files.readAllLines(output);
        if (!hasEnded || process.exitValue() != 0) {
            throw new IllegalStateException("The detector \"" + check + "\" " + (hasEnded ? "failed" : "timed out")
                    + ". Its output ends with:\n"
                    + String.join("\n", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size())));
        }
        return lines.stream()
                .filter(line -> line.startsWith(MutationDetector.NOTICED))
                .map(line -> line.substring(MutationDetector.NOTICED.length()))
                .findFirst();
    }
}
