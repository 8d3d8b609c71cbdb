package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.Trees;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.samples.ReleasedJar;
import org.uitto.samples.docs.ReleasedManual.Example;

/**
 * The Java examples of the last release's manual compile and run against this version, after the changelog's steps. Each is an
 * excerpt of that release's samples or tests. Those that need Spring are left out, because it is not on this class path.
 */
@Tag("long")
@Timeout(600)
class ReleasedSourcesTest {
    /** The steps of the changelog that concern an example, as a pattern and its replacement. */
    private static final Map<String, String> STEPS = Map.of(
            "org\\.uitto\\.samples\\.clusterpage", "org.uitto.tools.clusterpage",
            "new ImportOutcome\\([^()]+Map\\.of\\(\\)", "$0, java.util.List.of()",
            "(initial-protocol-version = )[1-7]\\b", "$1" + 8,
            // Only the method of Transactions has changed. The other three receivers are records.
            "(?<!users|other|old)\\.withIdempotencyKey\\((?=[^,()]+,)", "$0\"owner\", ");

    /** An internal type that a sample uses outside the examples. */
    private static final Map<String, String> MOVED =
            Map.of("org\\.uitto\\.entity\\.EntityIdSource", "org.uitto.entity.internal.routing.EntityIdSource");

    /** These files use internal types outside their examples. Only the examples must compile, so they cannot run. */
    private static final Set<String> WITH_INTERNALS = Set.of("RecordsTest", "ReleasedSchemasTest");

    /** These tests have no example of their own, and check what the changelog changes: protocol version 1, adapters and splits. */
    private static final Set<String> OUTDATED_TESTS = Set.of(
            "namesEachEntityWhoseSnapshotCannotBeUsed",
            "warnsIfTranslationMayHaveReplacedTheAdapter",
            "followsASplitThatHappensWhileItRuns");

    private static final List<String> CLASS_PATH =
            List.of(System.getProperty("java.class.path", "").split(File.pathSeparator, -1));

    @TempDir
    private static Path folder = Path.of("");

    private static List<Example> examples = List.of();

    /** The test methods that contain an example, as {@code class#method}, each with its file. */
    private static final Set<Map.Entry<Path, String>> TESTS = new TreeSet<>(Map.Entry.comparingByValue());

    @BeforeAll
    static void copyAndCompile() throws IOException {
        Path checkout = Path.of(ReleasedJar.path()).resolveSibling("../..");
        examples = new ReleasedManual(checkout.normalize(), folder, ReleasedSourcesTest::edited)
                .examples().stream()
                        .filter(example -> !MavenSandbox.read(example.file()).contains("org.springframework"))
                        .toList();
        // The manual shows no class of that release's chat, so these are not compiled.
        Path registrations = folder.resolve("samples/examples/src/main/resources/examples.conf");
        Files.writeString(registrations, Files.readString(registrations).replaceAll(".*samples\\.chat\\..*", ""));

        DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
        JavacTask task = compilation(file -> !usesInternals(file), found);
        task.parse().forEach(unit -> findTests(unit, Trees.instance(task).getSourcePositions()));
        task.generate();
        assertEquals("", errors(found, _ -> true));
    }

    private static String edited(String text) {
        String result = text;
        for (Map<String, String> edits : List.of(STEPS, MOVED)) {
            for (Map.Entry<String, String> edit : edits.entrySet()) {
                result = result.replaceAll(edit.getKey(), edit.getValue());
            }
        }
        return result;
    }

    private static boolean usesInternals(Path file) {
        return WITH_INTERNALS.contains(file.getFileName().toString().replace(".java", ""));
    }

    /** The other classes that these files need come from the release's tests and examples. */
    private static JavacTask compilation(Predicate<Path> files, DiagnosticCollector<JavaFileObject> found)
            throws IOException {
        String sourcePath;
        try (Stream<Path> all = Files.walk(folder)) {
            sourcePath = all.map(Path::toString)
                    .filter(name ->
                            name.matches(".*/src/test/java|.*/(examples|conduit|spring-boot|tutorial)/src/main/java"))
                    .sorted()
                    .collect(Collectors.joining(File.pathSeparator));
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        return (JavacTask) compiler.getTask(
                null,
                null,
                found,
                List.of(
                        "-nowarn",
                        "-proc:none",
                        "-parameters",
                        "-Xprefer:source",
                        "--should-stop=ifError=FLOW",
                        "-Xmaxerrs",
                        "10000",
                        "-cp",
                        classPath(Stream.empty(), entry -> !entry.endsWith("test-classes")),
                        "-sourcepath",
                        sourcePath,
                        "-d",
                        folder.resolve("classes").toString()),
                null,
                compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)
                        .getJavaFileObjectsFromPaths(examples.stream()
                                .map(Example::file)
                                .filter(files)
                                .distinct()
                                .toList()));
    }

    /** If no test method of a class has an example, they all count, because the example is code that they share. */
    private static void findTests(CompilationUnitTree unit, SourcePositions positions) {
        Path file = Path.of(unit.getSourceFile().toUri());
        String type =
                unit.getPackageName() + "." + file.getFileName().toString().replace(".java", "");
        List<MethodTree> all = unit.getTypeDecls().stream()
                .flatMap(declared -> ((ClassTree) declared).getMembers().stream())
                .filter(MethodTree.class::isInstance)
                .map(MethodTree.class::cast)
                .filter(method -> method.getModifiers().getAnnotations().stream()
                        .anyMatch(each -> each.getAnnotationType().toString().endsWith("Test")))
                .toList();
        List<MethodTree> shown = all.stream()
                .filter(method -> hasExample(
                        file, positions.getStartPosition(unit, method), positions.getEndPosition(unit, method)))
                .toList();
        (shown.isEmpty() ? all : shown)
                .stream()
                        .map(method -> method.getName().toString())
                        .filter(name -> !OUTDATED_TESTS.contains(name))
                        .forEach(name -> TESTS.add(Map.entry(file, type + "#" + name)));
    }

    private static boolean hasExample(Path file, long from, long to) {
        return examples.stream().anyMatch(example -> example.file().equals(file) && example.overlaps(from, to));
    }

    private static String errors(
            DiagnosticCollector<JavaFileObject> found, Predicate<Diagnostic<? extends JavaFileObject>> counts) {
        return found.getDiagnostics().stream()
                .filter(each -> each.getKind() == Diagnostic.Kind.ERROR)
                .filter(counts)
                .map(Object::toString)
                .collect(Collectors.joining("\n"));
    }

    private static String classPath(Stream<Path> first, Predicate<String> present) {
        return Stream.concat(first.map(Path::toString), CLASS_PATH.stream().filter(present))
                .collect(Collectors.joining(File.pathSeparator));
    }

    @Test
    void theExamplesBesideInternalTypesCompile() throws IOException {
        DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();

        compilation(ReleasedSourcesTest::usesInternals, found).analyze();

        assertEquals(
                "",
                errors(
                        found,
                        error -> hasExample(
                                Path.of(error.getSource().toUri()), error.getPosition(), error.getPosition())));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ReleasedManual.TUTORIAL,
                "persistence",
                "runtime",
                "runtime/node",
                "runtime/entities",
                "runtime/testkit",
                "runtime/rocksdb",
                "samples/examples",
                "samples/redis",
                "samples/etcd",
                "samples"
            })
    void theTestsWithExamplesPass(String module) throws IOException, InterruptedException {
        List<String> tests = TESTS.stream()
                .filter(test -> test.getKey().startsWith(folder.resolve(module + "/src")))
                .map(Map.Entry::getValue)
                .toList();
        assertFalse(tests.isEmpty());

        Process run = start(module, Stream.concat(Stream.of(TestLauncher.class.getName()), tests.stream()));
        try {
            assertEquals(0, run.waitFor(), () -> MavenSandbox.read(output(module)));
        } finally {
            run.descendants().forEach(ProcessHandle::destroyForcibly);
            run.destroyForcibly().waitFor();
        }
    }

    @Test
    void theNodeOfTheTutorialTakesADeposit() throws IOException, InterruptedException {
        Files.createDirectory(folder.resolve(ReleasedManual.TUTORIAL + "/data")); // A step of the changelog.

        Process node = start(ReleasedManual.TUTORIAL, Stream.of(new Tutorial().freePortOption(), "com.example.Node"));
        try {
            assertEquals("The balance is 100", Tutorial.deposit(node, output(ReleasedManual.TUTORIAL), 100));
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    @Test
    void theClassesThatItsDeploymentFilesNameExist() throws IOException, ClassNotFoundException {
        List<String> names = ReleasedManual.filesIn(folder.resolve("config")).stream()
                .flatMap(file -> Pattern.compile("org\\.uitto[.a-z]*\\.[A-Z]\\w+")
                        .matcher(MavenSandbox.read(file))
                        .results())
                .map(MatchResult::group)
                .toList();

        assertTrue(names.contains("org.uitto.samples.Main"));
        for (String name : names) {
            Class.forName(name, false, getClass().getClassLoader());
        }
    }

    private static Path output(String module) {
        return folder.resolve(module + "/output");
    }

    /** Only the samples' own tests see the samples' {@code application.conf}. */
    private static Process start(String module, Stream<String> arguments) throws IOException {
        Path home = folder.resolve(module);
        Stream<Path> own = Stream.of(
                folder.resolve("classes"),
                home.resolve("src/test/resources"),
                home.resolve("src/main/resources"),
                folder.resolve("runtime/node/src/test/resources"));
        String samples = TestRunner.classes().resolveSibling("classes").toString();
        Stream<String> java = Stream.of(
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classPath(own, entry -> module.equals("samples") || !entry.equals(samples)));
        return new ProcessBuilder(Stream.concat(java, arguments).toList())
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output(module).toFile())
                .start();
    }
}
