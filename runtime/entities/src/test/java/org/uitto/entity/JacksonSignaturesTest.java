package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.ReadMode;

/** Reads the Jackson values of another release whose bytes and structure do not show that a part is lost. */
@Tag("thorough")
class JacksonSignaturesTest extends JacksonReleasesFixture {
    private static final String PLAIN = "record Account(long a) {}";
    private static final String CUSTOM = """
            @com.fasterxml.jackson.databind.annotation.JsonDeserialize(using = Account.Reader.class)
            record Account(long a) {
                static class Reader extends JsonDeserializer<Account> {
                    public Account deserialize(com.fasterxml.jackson.core.JsonParser in, DeserializationContext context) throws java.io.IOException {
                        return new Account(context.readTree(in).path("a").asLong());
                    }
                }
                %s
            }""";
    private static final String SHAPES = """
            record Account(List<Shape> all) {
                @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "t")
                @JsonSubTypes({@JsonSubTypes.Type(value = Dot.class, name = "dot"), @JsonSubTypes.Type(value = Line.class, name = "line")})
                interface Shape {}
                %s
            }""";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        class Account { public long a; public int b = 100; }                  | {'b':100}  | {'b':0}
        class Account { public long a; public boolean b = true; }             | {'b':true} | {'b':false}
        class Account { public long a; public String b = "basic"; }           | {}         | {'b':null}
        class Account { public long a; public List<String> b = List.of("x"); } | {}        | {'b':[]}
        class Account { public long a; public int b; }                        | {'b':0}    | {'b':1}
        record Account(long a, Boolean b) {}                                  | {}         | {'b':false}
        record Account(long a, java.math.BigDecimal b) {}                     | {}         | {'b':0}
        record Account(long a, int b) { Account { b = b == 0 ? 100 : b; } }   | {}         | {'b':1}
        class Account { public long a; public long b = Long.getLong("none", 5); } |        | {'b':0}
        class Account { public long a; public long b = Long.getLong("none", 5); } |        | {'b':5}
        record Account(long a, long b) { Account { b = b == 0 ? a + 1 : b; } } |           | {'a':5,'b':1}
        class Account { public long a; public final int b; @JsonCreator Account(@JsonProperty("b") Integer b) { this.b = b == null ? 7 : b; } } | | {'b':0}
        class Account { public long a; public final int b; @JsonCreator Account(@JsonProperty("b") Integer b) { this.b = b == null ? 0 : b; } } | {'b':0} | {'b':7}
        @com.fasterxml.jackson.databind.annotation.JsonDeserialize(builder = Account.B.class) record Account(long a, int b) { static class B { public long a; public int b = 7; public Account build() { return new Account(a, b); } } } | | {'b':0}
        """)
    void anUnknownPropertyIsDroppedOnlyIfItHasTheWritersDefault(String source, String unused, String used)
            throws Exception {
        KryoCodec writer = release(source);
        StoredValue refused = store(writer, source, used);
        KryoCodec reader = release(PLAIN, writer);

        assertRefused(refused, reader, "Account.b no longer exists");
        assertRefusedAsMessage(refused, reader, "unknown property b");
        if (unused != null) {
            assertEquals("Account[a=0]", read(store(writer, source, unused), reader));
            assertEquals("Account[a=0]", readMessage(store(writer, source, unused), reader));
        }
    }

    @Test
    void aDefaultAndARemovalApplyOnlyToTheirOwnClass() throws Exception {
        String source = SHAPES.formatted("""
                record Dot(Long size) implements Shape {}
                @Removed("tip") record Line(long size) implements Shape {}""");
        KryoCodec writer = release(source);
        KryoCodec reader = release(SHAPES.formatted("""
                record Dot(long tip) implements Shape {}
                record Line() implements Shape {}"""));

        assertEquals(
                "Account[all=[Dot[tip=0], Line[]]]",
                readMessage(store(writer, source, "{'all':[{'t':'dot'},{'t':'line'}]}"), reader));
        assertRefusedAsMessage(store(writer, source, "{'all':[{'t':'dot','size':0}]}"), reader, "property size");
    }

    @Test
    void theDeclarationsOfARenamedClassStillRefuse() throws Exception {
        String source = "record Account(Old part) { @Removed(\"tip\") record Old(Long size) {} }";
        KryoCodec writer = release(source);
        StoredValue zero = store(writer, source, "{'part':{'size':0}}");

        assertRefusedAsMessage(zero, release("record Account(New part) { record New() {} }"), "property size");
        assertRefusedAsMessage(
                zero, release("record Account(New part) { record New(Long size, int tip) {} }"), "has removed tip");
    }

    @ParameterizedTest
    @CsvSource({"Removed", "JsonIgnoreProperties"})
    void aMessageGetsTheDefaultOfADeletedPropertyOnlyIfItsReaderDeclaresThat(String annotation) throws Exception {
        String source = "@" + annotation + "(\"b\") " + PLAIN;
        StoredValue message = store(release(source), source, "{'a':1}");
        String older = "record Account(long a, @JsonInclude(JsonInclude.Include.NON_NULL) String b) {}";

        assertRefusedAsMessage(message, release(older), "A release has removed b");
        assertEquals("Account[a=1, b=null]", readMessage(message, release("@Removed(\"b\") " + older)));
    }

    @Test
    void aForwardMigrationMustRestoreAPropertyThatTheNextVersionHasRemoved() throws Exception {
        String migration = """
                {
                    public static class Migration extends org.apache.pekko.serialization.jackson.JacksonMigration {
                        public int currentVersion() { return %d; }
                        public int supportedForwardVersion() { return 2; }
                        public JsonNode transform(int from, JsonNode json) { return %s; }
                    }
                }""";
        String newer = "@Removed(\"a\") record Account(long b) " + migration.formatted(2, "json");
        String older = "record Account(long a, long b) " + migration;
        StoredValue value = store(release(newer), newer, "{'b':5}");

        assertRefused(value, release(older.formatted(1, "json")), "has removed a");
        assertEquals(
                "Account[a=-5, b=5]",
                read(value, release(older.formatted(1, "((ObjectNode) json).put(\"a\", -json.get(\"b\").asLong())"))));
    }

    @Test
    void aMessageThatCannotBeCheckedIsRefused() throws Exception {
        String renamed = "record Account(String title) {}";
        KryoCodec reader = release("record Account(String name) { public int getLength() { return name.length(); } }");

        assertRefusedAsMessage(
                store(release(renamed), renamed, "{'title':'savings'}"), reader, "cannot check that it has read all");
    }

    @Test
    void aCustomDeserializerMustReadEachStoredProperty() throws Exception {
        String source = CUSTOM.formatted("public long getB() { return a - 1; }");
        KryoCodec writer = release(source);
        StoredValue unused = store(writer, source, "{'a':1}");
        StoredValue used = store(writer, source, "{'a':2}");
        KryoCodec reader = release(CUSTOM.formatted(""), writer);

        assertEquals("Account[a=2]", read(used, writer));
        assertEquals("Account[a=1]", read(unused, reader));
        assertRefused(used, reader, "unknown property b");
        assertEquals("Account[a=2]", read(used, release("@Removed(\"b\") " + CUSTOM.formatted(""), writer)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        class Account { public long a; @JsonIgnore final Map<String, Object> rest = new TreeMap<>(); @JsonAnySetter void put(String name, Object value) { rest.put(name, value); } @JsonAnyGetter Map<String, Object> all() { return rest; } } | record Account(long a) {}
        record Account(long a, long b) {} | record Account(long a, @JsonInclude(JsonInclude.Include.NON_DEFAULT) long b) { @JsonCreator(mode = JsonCreator.Mode.DELEGATING) static Account of(Map<String, Long> all) { return new Account(all.get("a"), 0); } }
        """)
    void otherCustomCodeMustReadEachStoredProperty(String before, String after) throws Exception {
        KryoCodec writer = release(before);
        StoredValue value = store(writer, before, "{'a':1,'b':2}");

        assertRefused(value, release(after, writer), "unknown property b");
    }

    private static String readMessage(StoredValue value, KryoCodec codec) throws KryoSerializationException {
        return value.value(codec, ReadMode.MESSAGE).toString();
    }

    private static void assertRefusedAsMessage(StoredValue value, KryoCodec codec, String reason) {
        String error = "" + assertThrows(KryoSerializationException.class, () -> readMessage(value, codec));
        assertTrue(error.contains(reason), error);
    }
}
