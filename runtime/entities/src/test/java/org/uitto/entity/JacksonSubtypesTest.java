package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;

/** Changes a Jackson class whose stored values have other classes than their properties declare. */
@Tag("thorough")
class JacksonSubtypesTest extends JacksonReleasesFixture {
    /** The argument is the inclusion of the id. */
    private static final String CUSTOM_IDS = """
            record Account(Plan plan) {
                @JsonTypeInfo(use = JsonTypeInfo.Id.CUSTOM, include = JsonTypeInfo.As.%s, property = "kind")
                @com.fasterxml.jackson.databind.annotation.JsonTypeIdResolver(Ids.class)
                sealed interface Plan {}
                record Paid(long credit) implements Plan {}
                record Trial(long credit) implements Plan {}
                static class Ids extends com.fasterxml.jackson.databind.jsontype.impl.TypeIdResolverBase {
                    public JsonTypeInfo.Id getMechanism() { return JsonTypeInfo.Id.CUSTOM; }
                    public String idFromValue(Object value) { return value instanceof Paid ? "1" : "2"; }
                    public String idFromValueAndType(Object value, Class<?> type) { return idFromValue(value); }
                    public com.fasterxml.jackson.databind.JavaType typeFromId(com.fasterxml.jackson.databind.DatabindContext context, String id) {
                        return context.constructType(id.equals("1") ? Paid.class : Trial.class);
                    }
                }
            }""";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        PROPERTY       | {'plan':{'kind':'%d','credit':500}}
        WRAPPER_OBJECT | {'plan':{'%d':{'credit':500}}}
        WRAPPER_ARRAY  | {'plan':['%d',{'credit':500}]}
        """)
    void aSubtypeWithTheIdOfACustomResolverIsCheckedToo(String inclusion, String json) throws Exception {
        String first = CUSTOM_IDS.formatted(inclusion);
        KryoCodec writer = release(first);
        StoredValue paid = store(writer, first, json.formatted(1));
        StoredValue trial = store(writer, first, json.formatted(2));
        String renamed = first.replace("Paid(long credit)", "Paid(long balance)");
        String withAlias = renamed.replace("long balance", "@JsonAlias(\"credit\") long balance");
        KryoCodec reader = release(renamed, writer);

        assertRefused(paid, reader, "credit no longer exists");
        assertRefused(paid, release(renamed.replace("Paid", "Full"), writer), "Paid) no longer exists");
        assertEquals("Account[plan=Trial[credit=500]]", read(trial, reader));
        assertEquals("Account[plan=Paid[balance=500]]", read(paid, release(withAlias, writer)));
        assertEquals("Account[plan=Full[balance=500]]", read(paid, release(withAlias.replace("Paid", "Full"), writer)));
    }

    @Test
    void aClassThatHasBecomeASubtypeIsCheckedToo() throws Exception {
        String first = "record Account(Plan plan) { record Plan(String kind, long cents) {} }";
        KryoCodec writer = release(first);
        StoredValue old = store(writer, first, "{'plan':{'kind':'1','cents':500}}");

        assertRefused(old, release(CUSTOM_IDS.formatted("PROPERTY"), writer), "cents no longer exists");
    }

    @ParameterizedTest
    @ValueSource(strings = {"credit", "debit"})
    void deeplyNestedSubtypesWithoutAnIdAndWithTheSameSimpleNameAreChecked(String property) {
        String first = """
                record Account(Entry next) {
                    @JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
                    @JsonSubTypes({@JsonSubTypes.Type(In.Item.class), @JsonSubTypes.Type(Out.Item.class)})
                    sealed interface Entry {}
                    interface In { record Item(Entry next, int from, long credit) implements Entry {} }
                    interface Out { record Item(Entry next, int to, long debit) implements Entry {} }
                }""";
        String json = "{'next':" + "{'from':1,'next':".repeat(40) + "{'" + property + "':500}" + "}".repeat(41);

        assertOnlyDeclaredChangesAreRead(first, json, property);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        PROPERTY          | Plan              | {'plan':{'kind':'paid','credit':500}}
        PROPERTY          | Object            | {'plan':{'kind':'paid','credit':500}}
        PROPERTY          | List<Plan>        | {'plan':[{'kind':'paid','credit':500}]}
        WRAPPER_OBJECT    | Map<String, Plan> | {'plan':{'k':{'paid':{'credit':500}}}}
        WRAPPER_ARRAY     | Plan              | {'plan':['paid',{'credit':500}]}
        EXTERNAL_PROPERTY | Plan              | {'kind':'paid','plan':{'kind':'other','credit':500}}
        """)
    void subtypesThatOnlyAPropertyDeclaresAreChecked(String inclusion, String type, String json) {
        String source = """
                record Account(
                        @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.%s, property = "kind")
                        @JsonSubTypes(@JsonSubTypes.Type(value = Paid.class, name = "paid")) %s plan) {
                    sealed interface Plan {}
                    record Paid(%s long credit) implements Plan {}
                }""".formatted(inclusion, type, json.contains("other") ? "String kind," : "");

        assertOnlyDeclaredChangesAreRead(source, json, "credit");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        @JsonDeserialize(as = Paid.class) Plan              | ``                                | {'plan':{'credit':500}}
        @JsonDeserialize(contentAs = Paid.class) List<Plan> | ``                                | {'plan':[{'credit':500}]}
        Plan                                                | @JsonDeserialize(as = Paid.class) | {'plan':{'credit':500}}
        """)
    void theImplementationOfAnInterfaceIsChecked(String type, String onInterface, String json) {
        String source = """
                import com.fasterxml.jackson.databind.annotation.*;
                record Account(%s plan) { %s interface Plan {} record Paid(long credit) implements Plan {} }""".formatted(type, onInterface);

        assertOnlyDeclaredChangesAreRead(source, json, "credit");
    }

    @Test
    void theElementsOfACollectionWithATypeIdAreChecked() {
        assertOnlyDeclaredChangesAreRead(
                "record Account(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Map<String, List<Paid>> plans) { record Paid(long credit) {} }",
                "{'plans':{'k':['java.util.ArrayList',[{'credit':500}]]}}",
                "credit");
    }

    @Test
    void theTypeArgumentOfASubtypeIsChecked() {
        assertOnlyDeclaredChangesAreRead("""
                record Account(Result<Paid> plan) {
                    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(value = Ok.class, name = "ok"))
                    sealed interface Result<T> {}
                    record Ok<T>(T value) implements Result<T> {}
                    record Paid(long credit) {}
                }""", "{'plan':{'@type':'ok','value':{'credit':500}}}", "credit");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        DEDUCTION                                                                                                      | Paid | text
        NAME, include = JsonTypeInfo.As.EXISTING_PROPERTY, property = "kind", visible = true                           | kind | full
        NAME, include = JsonTypeInfo.As.EXISTING_PROPERTY, property = "kind", visible = true, defaultImpl = Paid.class | kind | other
        """)
    void aPropertyThatLooksLikeAnotherIdDoesNotHideASubtype(String typeInfo, String property, String value) {
        String source = """
                record Account(Plan plan) {
                    @JsonTypeInfo(use = JsonTypeInfo.Id.%s) @JsonSubTypes(@JsonSubTypes.Type(value = Paid.class, names = {"paid", "%s"}))
                    sealed interface Plan {}
                    record Paid(String %s, long credit) implements Plan {}
                }""".formatted(typeInfo, value.equals("full") ? value : "paid", property);

        assertOnlyDeclaredChangesAreRead(
                source, "{'plan':{'%s':'%s','credit':500}}".formatted(property, value), "credit");
    }

    @Test
    void aRenameIsFoundAfterACustomResolverWasReplacedOrItsClassesHaveExchangedNames() throws Exception {
        String first = CUSTOM_IDS.formatted("PROPERTY").replace("Trial(long credit)", "Trial(int days)");
        KryoCodec writer = release(first);
        StoredValue old = store(writer, first, "{'plan':{'kind':'1','credit':500}}");
        String byName = first.replace("use = JsonTypeInfo.Id.CUSTOM", "use = JsonTypeInfo.Id.NAME")
                .replaceAll("@com.*", "@JsonSubTypes(@JsonSubTypes.Type(value = Paid.class, name = \"1\"))");
        String exchanged = first.replace("Paid", "#").replace("Trial", "Paid").replace("#", "Trial");

        assertEquals("Account[plan=Paid[credit=500]]", read(old, release(byName, writer)));
        assertEquals("Account[plan=Trial[credit=500]]", read(old, release(exchanged, writer)));
        assertRefused(old, release(byName.replace("credit", "cents"), writer), "Paid) no longer exists");
        assertRefused(old, release(exchanged.replace("credit", "cents"), writer), "credit no longer exists");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "enum Other implements Plan<String> { FREE }",
                "record Other<T>(Plan<List<T>> next) implements Plan<T> {}"
            })
    void anUnregisteredDefaultSubtypeIsCheckedBesideAnEnumOrAGrowingGenericType(String other) {
        assertOnlyDeclaredChangesAreRead("""
                record Account(Plan<String> plan) {
                    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = Paid.class) @JsonSubTypes(@JsonSubTypes.Type(Other.class))
                    sealed interface Plan<T> {}
                    record Paid<T>(long credit) implements Plan<T> {}
                    %s
                }""".formatted(other), "{'plan':{'credit':500}}", "credit");
    }

    @Test
    void aRecursiveTypeWithManyAnnotatedPropertiesIsChecked() {
        String plan = "@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Plan";
        String subtypes = IntStream.range(0, 8)
                .mapToObj(i -> "record Both%d(%s left, %s right) implements Plan {}".formatted(i, plan, plan))
                .collect(Collectors.joining());

        assertOnlyDeclaredChangesAreRead(
                "record Account(long credit, %s plan) { sealed interface Plan {} %s }".formatted(plan, subtypes),
                "{'credit':500}",
                "credit");
    }

    @Test
    void aClassMayBecomeTheDefaultSubtype() throws Exception {
        String first =
                "record Account(Paid plan) { sealed interface Plan {} record Paid(long credit) implements Plan {} }";
        KryoCodec writer = release(first);
        StoredValue old = store(writer, first, "{'plan':{'credit':500}}");
        String second = first.replace(
                "Paid plan", "@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = Paid.class) Plan plan");

        assertRefused(old, release(second.replace("credit", "cents"), writer), "credit no longer exists");
        assertEquals(
                "Account[plan=Paid[cents=500]]",
                read(old, release(second.replace("long credit", "@JsonAlias(\"credit\") long cents"), writer)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"as = Paid.class", "builder = Builder.class"})
    void theInterfaceAndTheBuilderOfAClassMayDeclareItsChanges(String implementation) throws Exception {
        String first = """
                import com.fasterxml.jackson.databind.annotation.*;
                record Account(Plan plan) {
                    @JsonDeserialize(%s) interface Plan {}
                    @JsonDeserialize(builder = Builder.class) record Paid(long credit) implements Plan {}
                    @JsonPOJOBuilder(withPrefix = "") static class Builder {
                        private long value;
                        public Builder credit(long value) { this.value = value; return this; }
                        Paid build() { return new Paid(value); }
                    }
                }""".formatted(implementation);
        KryoCodec writer = release(first);
        StoredValue old = store(writer, first, "{'plan':{'credit':500}}");
        String renamed = first.replace("credit", "cents");
        String withAlias = renamed.replace("public", "@JsonAlias(\"credit\") public");
        String removed = renamed.replace("interface", "@Removed(\"credit\") @NotMigrated(\"credit\") interface");

        assertRefused(old, release(renamed, writer), "credit no longer exists");
        assertEquals("Account[plan=Paid[cents=500]]", read(old, release(withAlias, writer)));
        assertEquals("Account[plan=Paid[cents=0]]", read(old, release(removed, writer)));
    }

    /** Renames a property with the value 500, without and with an alias. Jackson loads a deduced class with the thread's class loader. */
    private void assertOnlyDeclaredChangesAreRead(String first, String json, String property) {
        KryoCodec writer = release(first);
        StoredValue old = withClass(compile(first), () -> store(writer, first, json));
        String renamed = first.replace("long " + property, "long cents");
        String withAlias = renamed.replace("long cents", "@JsonAlias(\"" + property + "\") long cents");

        String error = withClass(compile(renamed), () -> {
            KryoCodec reader = release(renamed, writer);
            assertRefused(old, reader, property + " no longer exists");
            return "" + assertThrows(KryoSerializationException.class, () -> read(old, reader));
        });
        String value = withClass(compile(withAlias), () -> read(old, release(withAlias, writer)));

        assertTrue(error.contains(property + " no longer exists"), error);
        assertTrue(value.contains("cents=500"), value);
    }
}
