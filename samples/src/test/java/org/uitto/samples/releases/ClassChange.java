package org.uitto.samples.releases;

import java.util.List;
import java.util.stream.Stream;

/**
 * The class {@code X} in two releases. {@code $} stands for the interface that selects its serializer.
 *
 * @param sample an expression for a value of the writer
 * @param isRefused whether the reader would lose a part of that value
 */
record ClassChange(String name, Codec codec, String writer, String sample, String reader, boolean isRefused) {
    enum Codec {
        KRYO,
        JACKSON
    }

    private static final String A = "record X(long a) implements $ {}";
    private static final String AB = "record X(long a, long b) implements $ {}";
    private static final String SHAPES = "@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) interface Shape {}"
            + "record Dot(int x) implements Shape, $ {} record X(Shape shape) implements $ {}";
    private static final String MIGRATION = """
            class Migration extends org.apache.pekko.serialization.jackson.JacksonMigration {
                public int currentVersion() { return 2; }
                public JsonNode transform(int version, JsonNode json) { %s; return json; }
            }""";

    static final List<ClassChange> ALL = Stream.of(
                    both("same", AB, "new X(1, 2)", AB, false),
                    both("unused", AB, "new X(1, 0)", A, false),
                    both("declared", AB, "new X(1, 2)", "@Removed(\"b\")" + A, false),
                    both("added", A, "new X(1)", AB, false),
                    both("emptyList", withDefault("List<String>", "null", "List.of()"), "new X(1, null)", A, false),
                    both("constant", withDefault("int", "0", "100"), "new X(1, 0)", A, false),
                    both("text", withDefault("String", "null", "\"basic\""), "new X(1, null)", A, false),
                    both("field", AB, "new X(1, 2)", A, true),
                    both("twin", AB, "new X(5, 5)", A, true),
                    both("renamed", AB, "new X(1, 2)", "record X(long a, long c) implements $ {}", true),
                    both("emptyText", with("String"), "new X(1, \"\")", A, true),
                    both("boxedZero", with("Integer"), "new X(1, 0)", A, true),
                    both("zeros", with("List<Integer>"), "new X(1, List.of(0))", A, true),
                    both(
                            "zeroForConstant",
                            "class X implements $ { public long a = 1; public int b = 100; X zero() { b = 0; return this; } }",
                            "new X().zero()",
                            "class X implements $ { public long a = 1; }",
                            true),
                    jackson("customReader", AB, "new X(1, 2)", """
                            class Reader extends JsonDeserializer<X> {
                                public X deserialize(com.fasterxml.jackson.core.JsonParser in, DeserializationContext context) throws java.io.IOException {
                                    return new X(context.readTree(in).elements().next().asLong(), 0);
                                }
                            }
                            @com.fasterxml.jackson.databind.annotation.JsonDeserialize(using = Reader.class)
                            record X(long a, @JsonInclude(JsonInclude.Include.NON_DEFAULT) long b) implements $ {}""", true),
                    jackson(
                            "setterless",
                            "class X implements $ { public long a = 1; @JsonIgnore final List<Long> all = new ArrayList<>(); public List<Long> getB() { return all; } X add() { all.add(2L); return this; } }",
                            "new X().add()",
                            "class X implements $ { public long a = 1; }",
                            true),
                    jackson(
                            "twinOfGetter",
                            AB,
                            "new X(1, 2)",
                            "record X(long a) implements $ { public long getTwo() { return 2; } }",
                            true),
                    both("narrow", AB, "new X(1, 3_000_000_000L)", with("int"), true),
                    both("fraction", with("double"), "new X(1, 1.5)", AB, true),
                    nested("inList", "List<In>", "List.of(new In(1, 2))"),
                    nested("inMap", "Map<String, In>", "Map.of(\"k\", new In(1, 2))"),
                    nested("inOptional", "Optional<In>", "Optional.of(new In(1, 2))"),
                    nested("inObject", "@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object", "new In(1, 2)"),
                    both("type", A, "new X(1)", "", true),
                    both(
                            "subtype",
                            SHAPES + "record Line(int x) implements Shape, $ {}",
                            "new X(new Line(1))",
                            SHAPES,
                            true),
                    both(
                            "enumConstant",
                            "enum E { A, B }" + with("E"),
                            "new X(1, E.B)",
                            "enum E { A }" + with("E"),
                            true),
                    both("removed", "@Removed(\"b\")" + A, "new X(1)", AB, true),
                    kryo("higher", "@SchemaVersion(2)" + A, "new X(1)", A, true),
                    kryo("tooOld", A, "new X(1)", "@SchemaVersion(value = 2, oldestReadable = 2)" + A, true),
                    jackson("higher", MIGRATION.formatted("") + A, "new X(1)", A, true),
                    jackson(
                            "ignoresUnknown",
                            AB,
                            "new X(1, 2)",
                            "@JsonIgnoreProperties(ignoreUnknown = true)" + A,
                            true),
                    jackson("forgotten", AB, "new X(1, 2)", MIGRATION.formatted("") + A, true),
                    jackson(
                            "transformed",
                            AB,
                            "new X(1, 2)",
                            MIGRATION.formatted("((ObjectNode) json).remove(\"b\")") + A,
                            false))
            .flatMap(changes -> changes)
            .toList();

    /** Returns the name of the interface that encloses its classes, which is also the id of its entities. */
    String id() {
        return codec + "_" + name;
    }

    private static String with(String type) {
        return "record X(long a, " + type + " b) implements $ {}";
    }

    private static String withDefault(String type, String absent, String constant) {
        return "record X(long a, %s b) implements $ { public X { b = b == %s ? %s : b; } }"
                .formatted(type, absent, constant);
    }

    private static Stream<ClassChange> nested(String name, String type, String value) {
        return both(
                name,
                "record In(long a, long b) implements $ {}" + with(type),
                "new X(1, " + value + ")",
                "record In(long a) implements $ {}" + with(type),
                true);
    }

    private static Stream<ClassChange> both(
            String name, String writer, String sample, String reader, boolean isRefused) {
        return Stream.of(Codec.values()).map(codec -> new ClassChange(name, codec, writer, sample, reader, isRefused));
    }

    private static Stream<ClassChange> kryo(
            String name, String writer, String sample, String reader, boolean isRefused) {
        return Stream.of(new ClassChange(name, Codec.KRYO, writer, sample, reader, isRefused));
    }

    private static Stream<ClassChange> jackson(
            String name, String writer, String sample, String reader, boolean isRefused) {
        return Stream.of(new ClassChange(name, Codec.JACKSON, writer, sample, reader, isRefused));
    }
}
