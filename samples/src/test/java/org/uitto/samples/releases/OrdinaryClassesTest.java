package org.uitto.samples.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.samples.releases.ClassChange.Codec;
import org.uitto.samples.releases.ValueApplication.JacksonValue;

/** Reads the values of correct programs after a rebuild or a harmless change. The checks of releases must refuse none of them. */
@Tag("thorough")
class OrdinaryClassesTest {
    private static final String PLAIN = "record X(long a, String name, int n) implements $ {}";
    private static final String ANN = "new X(1, \" Ann \", 500)";
    private static final String BOX = """
            final class Box implements $ { public int size; public Box() {} Box(int size) { this.size = size; } }""";

    private static final List<ClassChange> CHANGES = Stream.of(
                    unchanged(
                            "copy",
                            "List<String> b, Set<String> c, Map<String, Long> d",
                            "b = List.copyOf(b); c = Set.copyOf(c); d = Map.copyOf(d);",
                            "List.of(\"x\"), Set.of(\"x\", \"y\", \"z\"), Map.of(\"x\", 1L, \"y\", 0L)"),
                    unchanged(
                            "view",
                            "List<String> b",
                            "b = Collections.unmodifiableList(new ArrayList<>(b));",
                            "List.of(\"x\")"),
                    unchanged(
                            "sorted",
                            "List<String> b",
                            "b = b.stream().distinct().sorted().toList();",
                            "List.of(\"y\", \"x\", \"y\")"),
                    unchanged("array", "int[] b", "b = b.clone();", "new int[] {1}"),
                    unchanged(
                            "deque", "Deque<String> b", "b = new ArrayDeque<>(b);", "new ArrayDeque<>(List.of(\"x\"))"),
                    unchanged(
                            "total",
                            "List<Long> b, long c",
                            "c = b.stream().mapToLong(x -> x).sum();",
                            "List.of(1L, 2L), 0"),
                    unchanged("ratio", "double b, double c", "c = b / b;", "0, 0"),
                    unchanged(
                            "scale",
                            "java.math.BigDecimal b, java.math.BigDecimal c",
                            "b = b.setScale(2); c = b.multiply(java.math.BigDecimal.TEN).stripTrailingZeros();",
                            "java.math.BigDecimal.TEN, null"),
                    unchanged("generatedId", "UUID b", "b = b == null ? UUID.randomUUID() : b;", "null"),
                    unchanged(
                            "createdAt",
                            "java.time.Instant b, java.time.Instant c",
                            "b = b == null ? java.time.Instant.now() : b; c = c == null ? b : c;",
                            "null, null"),
                    unchanged("swap", "int b, int c", "if (b > c) { int t = b; b = c; c = t; }", "2, 1"),
                    unchanged(
                            "index",
                            "List<String> b, Map<String, int[]> c",
                            "c = new HashMap<>(); for (String each : b) { c.put(each, new int[] {1}); }",
                            "List.of(\"x\", \"y\"), null"),
                    unchanged(
                            "boxes",
                            "int b, Set<Box> c",
                            "c = new HashSet<>(); for (int i = 0; i < b; i++) { c.add(new Box(i)); }",
                            "20, null"),
                    unchanged(
                            "copiedBoxes",
                            "boolean b, Set<Box> c",
                            "if (b) { c = new HashSet<>(c.stream().map(x -> new Box(x.size)).toList()); }",
                            "true, Set.of(new Box(1), new Box(2), new Box(3), new Box(4), new Box(5), new Box(6))"),
                    added("trim", "name = name.trim();"),
                    added("clamp", "n = Math.clamp(n, 0, 100);"),
                    added("cap", "if (n > 100) { n = 100; }"),
                    added(
                            "checkThenTrim",
                            "if (n < 0 || name.isBlank()) { throw new IllegalArgumentException(name + n); } name = name.trim();"),
                    added("requireThenTrim", "Objects.checkIndex(n, 1000); assert n > 0 : name; name = name.trim();"),
                    added(
                            "switchThenTrim",
                            "switch (n) { case 1, 2 -> throw new IllegalArgumentException(); default -> {} } name = name.trim();"),
                    added(
                            "loopThenTrim",
                            "for (int i = 0; i < n; i++) { if (i > 999) { throw new IllegalStateException(); } } name = name.trim();"),
                    added(
                            "tryThenTrim",
                            "try { Math.addExact(n, 1); } catch (ArithmeticException e) { throw new IllegalArgumentException(e); } name = name.trim();"),
                    added(
                            "elseTrim",
                            "if (n < 0) { throw new IllegalArgumentException(); } else { name = name.trim(); }"),
                    added("twoNormalized", "n = n > 100 ? 100 : n; name = name == null ? null : name.trim();"),
                    both(
                            "derivedField",
                            PLAIN,
                            ANN,
                            "record X(long a, String name, int n, int size) implements $ { public X { size = name.length(); } }"),
                    both(
                            "accessor",
                            PLAIN,
                            ANN,
                            "record X(long a, String name, int n) implements $ { public String name() { return name.trim(); } }"),
                    both(
                            "newHelper",
                            PLAIN.replace("{}", "{ public boolean isLarge() { return n > 9; } }"),
                            ANN,
                            PLAIN),
                    both(
                            "lostHelper",
                            PLAIN,
                            ANN,
                            PLAIN.replace("{}", "{ public String getLabel() { return name + n; } }")),
                    both(
                            "nestedHelper",
                            "record In(int n) implements $ { public int getTwice() { return 2 * n; } } record X(long a, List<In> b) implements $ {}",
                            "new X(1, List.of(new In(1)))",
                            "record In(int n) implements $ {} record X(long a, List<In> b) implements $ {}"),
                    jackson(
                            "opaqueHelper",
                            "record X(long a, Map<String, Object> b) implements $ { public int getSize() { return b.size(); } }",
                            "new X(1, Map.of(\"k\", 1.5))",
                            "record X(long a, Map<String, Object> b) implements $ {}"),
                    jackson(
                            "helperAndField",
                            "record X(long a, int n, int m) implements $ { public boolean isLarge() { return n > 9; } }",
                            "new X(1, 10, 0)",
                            "record X(long a, int n) implements $ {}"),
                    jackson(
                            "keptHelper",
                            "record X(long a, int n, int m) implements $ { public int getTwice() { return 2 * n; } }",
                            "new X(1, 10, 0)",
                            "record X(long a, int n) implements $ { public int getTwice() { return 2 * n; } }"),
                    jackson(
                            "fieldForHelper",
                            "record X(long a, int n, int m) implements $ {}",
                            "new X(1, 10, 0)",
                            "record X(long a, int n) implements $ { public int getTwice() { return 2 * n; } }"),
                    jackson(
                            "ignoredGetter",
                            "@JsonIgnoreProperties(\"size\") record X(long a, String b) implements $ { public int getSize() { return 1; } }",
                            "new X(1, \"x\")",
                            "record X(long a, String b) implements $ { @JsonIgnore public int getSize() { return 1; } }"),
                    jackson(
                            "omitsNull",
                            "@JsonInclude(JsonInclude.Include.NON_DEFAULT) " + PLAIN,
                            "new X(1, null, 0)",
                            PLAIN),
                    jackson(
                            "startsOmitting",
                            PLAIN,
                            "new X(1, \"\", 0)",
                            "@JsonInclude(JsonInclude.Include.NON_EMPTY) " + PLAIN),
                    jackson(
                            "dropsEntries",
                            "record X(long a, Map<String, Integer> b) implements $ {}",
                            "new X(1, Map.of(\"K\", 1))",
                            "record X(long a, Map<String, Integer> b) implements $ { public X { b = Map.of(\"k\", b.values().iterator().next()); } }"),
                    jackson("wider", PLAIN, ANN, PLAIN.replace("int n", "double n")),
                    rebuilt(
                            "anyMap",
                            "record X(long a, Map<String, Object> b) implements $ {}",
                            "new X(1, Map.of(\"k\", List.of(1, 2.5, Map.of(\"z\", 0)), \"f\", 1.0f, \"d\", new java.math.BigDecimal(\"1.50\")))"),
                    rebuilt(
                            "tree",
                            "record X(long a, JsonNode b) implements $ {}",
                            "new X(1, JsonNodeFactory.instance.objectNode().put(\"k\", new java.math.BigDecimal(\"10.00\")).putNull(\"n\"))"),
                    rebuilt(
                            "times",
                            "record X(long a, Object o, java.time.ZonedDateTime b, java.time.Duration c) implements $ {}",
                            "new X(1, \"x\", java.time.ZonedDateTime.parse(\"2020-01-01T10:00+02:00[Europe/Helsinki]\"), java.time.Duration.ofMillis(1500))"),
                    rebuilt(
                            "valueObject",
                            "record Id(@JsonValue String text) { @JsonCreator(mode = JsonCreator.Mode.DELEGATING) public Id {} } record X(long a, Object o, Map<Id, Id> b) implements $ {}",
                            "new X(1, 2, Map.of(new Id(\"k\"), new Id(\"v\")))"),
                    rebuilt(
                            "recursive",
                            "record X(long a, Object o, List<X> b) implements $ {}",
                            "new X(1, 1, List.of(new X(2, null, List.of())))"),
                    rebuilt(
                            "generic",
                            "record P<T>(T t, Long u) {} record X(long a, P<String> b, P<P<Long>> c) implements $ {}",
                            "new X(1, new P<>(\"x\", 0L), new P<>(new P<>(0L, null), 0L))"),
                    rebuilt(
                            "validating",
                            "record X(long a, String b, Object o) implements $ { public X { Objects.requireNonNull(b); } }",
                            "new X(1, \"x\", true)"),
                    rebuilt(
                            "initializers",
                            "class X implements $ { public long a; public UUID b = UUID.randomUUID(); public String c = \"\\t\\u00e4\\n\"; public Set<String> d = Set.of(\"x\", \"y\", \"z\"); }",
                            "new X()"),
                    rebuilt(
                            "sameHash",
                            "record Aa(Long b) implements $ {} record BB(Long c) implements $ {} record X(long a, Aa b, BB c) implements KryoValue {}",
                            "new X(1, new Aa(1L), new BB(2L))"),
                    rebuilt(
                            "constantBody",
                            "enum E implements $ { A { @Override public String toString() { return \"a\"; } } } record X(long a, E b) implements $ {}",
                            "new X(1, E.A)"))
            .flatMap(changes -> changes)
            .toList();

    private final List<ActorSystem> systems = new ArrayList<>();

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
    }

    @Test
    void noneIsRefused(@TempDir Path folder) throws Exception {
        CompiledRelease release = CompiledRelease.of(folder.resolve("writer"), CHANGES, true);
        KryoCodec writer = start(release);
        KryoCodec reader = start(CompiledRelease.of(folder.resolve("reader"), CHANGES, false));
        Map<String, String> refusals = new TreeMap<>();

        for (ClassChange change : CHANGES) {
            try {
                StoredValue value = StoredValue.of(writer.rest(release.sample(change.id())));
                value.value(writer, VersionDifferences.ofUnconverted());
                reader.versions().restore(writer.versions().toBytes());
                value.value(reader, VersionDifferences.ofUnconverted());
                value.value(reader, ReadMode.MESSAGE);
            } catch (KryoSerializationException | RuntimeException e) {
                refusals.put(change.id(), e.toString());
            }
        }

        assertEquals(Map.of(), refusals);
    }

    private KryoCodec start(CompiledRelease release) {
        String binding =
                "pekko.actor.serialization-bindings.\"%s\" = jackson-json".formatted(JacksonValue.class.getName());
        systems.add(ActorSystem.create("release", ConfigFactory.parseString(binding), release.loader()));
        KryoCodec codec = KryoCodec.get(systems.getLast());
        codec.versions().rules().onGroup(false);
        codec.versions().removals().onUpgradedGroup();
        return codec;
    }

    private static Stream<ClassChange> unchanged(String name, String components, String constructor, String arguments) {
        String source =
                BOX + "record X(long a, %s) implements $ { public X { %s } }".formatted(components, constructor);
        return both(name, source, "new X(1, " + arguments + ")", source);
    }

    /** The reader has gained a constructor that normalizes the value. */
    private static Stream<ClassChange> added(String name, String constructor) {
        return both(name, PLAIN, ANN, PLAIN.replace("{}", "{ public X { " + constructor + " } }"));
    }

    private static Stream<ClassChange> rebuilt(String name, String source, String sample) {
        return jackson(name, source, sample, source);
    }

    private static Stream<ClassChange> both(String name, String writer, String sample, String reader) {
        return Stream.of(Codec.values()).map(codec -> new ClassChange(name, codec, writer, sample, reader, false));
    }

    private static Stream<ClassChange> jackson(String name, String writer, String sample, String reader) {
        return Stream.of(new ClassChange(name, Codec.JACKSON, writer, sample, reader, false));
    }
}
