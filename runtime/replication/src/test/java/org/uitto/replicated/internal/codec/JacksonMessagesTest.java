package org.uitto.replicated.internal.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.DatabindContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonTypeIdResolver;
import com.fasterxml.jackson.databind.jsontype.impl.TypeIdResolverBase;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.Removed;
import org.uitto.kryo.UnreadableBytesException;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/** Reads the commands and replies that other releases of a Jackson class write. */
class JacksonMessagesTest {
    private static final int JACKSON_JSON = 31;
    private static final ActorTestKit KIT =
            ActorTestKit.create(ConfigFactory.parseString("pekko.actor.serialization-bindings.\"" + Json.class.getName()
                    + "\" = jackson-json\n" + "pekko.serialization.jackson.jackson-cbor.migrations.\""
                    + Note.class.getName() + "\" = \"" + Version2.class.getName() + "\""));

    interface Json {}

    record Deposit(long cents) implements Json {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Limit(Long cents) implements Json {}

    @Removed("tip")
    record Order(@JsonAlias("amount") long cents, int fee) implements Json {
        public long getTotal() {
            return cents + fee;
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Card.class, name = "card"),
        @JsonSubTypes.Type(value = Cash.class, name = "cash"),
        @JsonSubTypes.Type(value = Split.class, name = "split")
    })
    sealed interface Payment extends Json {}

    record Card(long cents) implements Payment {}

    @Removed("tip")
    record Cash(@JsonAlias("amount") long cents) implements Payment {}

    record Split(Map<String, List<Payment>> parts) implements Payment {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Sparse(long cents, String note) implements Json {}

    @JsonFormat(with = JsonFormat.Feature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
    record AnyCase(long cents) implements Json {}

    @Removed("tip")
    record Tipped(long tip) implements Json {}

    record Note(String text) implements Json {}

    record Holder(@JsonDeserialize(as = Deposit.class) Json content) implements Json {}

    record Basket(Order order, @JsonAlias("credit") Deposit deposit, List<Payment> payments) implements Json {}

    static final class Flat implements Json {
        @JsonUnwrapped(prefix = "order.")
        @Nullable
        Order order;

        long cents;
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
    @JsonSubTypes({@JsonSubTypes.Type(ByAir.class), @JsonSubTypes.Type(ByRoad.class)})
    sealed interface Route {}

    record ByAir(String airport, long fee) implements Route {}

    @Removed("toll")
    record ByRoad(String road, long miles) implements Route {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Box.class, name = "box"),
        @JsonSubTypes.Type(value = Letter.class, name = "letter")
    })
    sealed interface Parcel {}

    @Removed({"size", "letter"})
    record Box(long grams) implements Parcel {}

    record Letter(long grams) implements Parcel {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION, defaultImpl = Adult.class)
    @JsonSubTypes({@JsonSubTypes.Type(Adult.class), @JsonSubTypes.Type(value = Child.class, name = "child")})
    sealed interface Fare {}

    record Adult(String name, long cents, Deposit child) implements Fare {}

    @Removed("price")
    record Child(String name, int age) implements Fare {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.CUSTOM, property = "class")
    @JsonTypeIdResolver(SeatIds.class)
    sealed interface Seat {}

    @Removed("tip")
    record First(@JsonAlias("amount") long cents, ActorRef<String> replyTo) implements Seat {}

    record Second(long cents) implements Seat {}

    static final class SeatIds extends TypeIdResolverBase {
        @Override
        public String idFromValue(Object value) {
            return value instanceof First ? "1" : "2";
        }

        @Override
        public String idFromValueAndType(Object value, Class<?> type) {
            return idFromValue(value);
        }

        @Override
        public JavaType typeFromId(DatabindContext context, String id) {
            return context.constructType(id.equals("1") ? First.class : Second.class);
        }

        @Override
        public JsonTypeInfo.Id getMechanism() {
            return JsonTypeInfo.Id.CUSTOM;
        }
    }

    record Ticket(Fare fare, Seat seat) implements Json {}

    record Delivery(Route route, Parcel parcel) implements Json {}

    static final class Switch implements Json {
        boolean enabled = true;
    }

    /** Configured only for the serializer that these tests do not use. */
    public static final class Version2 extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int fromVersion, JsonNode json) {
            return json;
        }
    }

    private final ValueCodec codec = new ValueCodec(KIT.system());

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        Deposit   | {'amount':5} | lacks cents
        Limit     | {'amount':0} | lacks cents
        Order     | {'amount':5,'charge':1,'total':6} | lacks fee
        Card      | {'type':'card','amount':5} | lacks cents
        Split     | {'type':'split','parts':{'a':[{'type':'card','cents':1},{'type':'card','amount':5}]}} | lacks cents
        Holder    | {'content':{'amount':5}} | lacks cents
        Switch    | {'on':false} | lacks enabled
        Note      | {'body':'0'} | lacks text
        Order     | {'amount':5,'charge':5,'total':10} | lacks fee
        Note      | {'body':'null'} | lacks text
        Note      | {'body':['0']} | lacks text
        Basket    | {'deposit':{'amount':5}} | lacks cents
        Basket    | {'deposit':{'tip':5}} | lacks cents
        Basket    | {'credit':{'sum':5}} | lacks cents
        Basket    | {'payments':[{'type':'cash','amount':5},{'type':'card','amount':7}]} | lacks cents
        Basket    | {'payments':[{'type':'card','tip':5}]} | lacks cents
        Flat      | {'order.cents':1,'order.fee':1,'order.total':2,'tip':5} | lacks cents
        Flat      | {'order.amount':5,'order.fee':1,'order.total':6,'cents':1} | lacks order.cents
        Basket    | {'payments':[{'type':'cash','cents':5},{'type':'card','amount':5}]} | lacks cents
        Delivery  | {'route':{'airport':'a','toll':5}} | lacks fee
        Delivery  | {'parcel':{'letter':{'size':5}}} | lacks grams
        Ticket    | {'fare':{'name':'a','price':5}} | lacks cents
        Ticket    | {'seat':{'class':'2','tip':5}} | lacks cents
        Ticket    | {'seat':{'class':'2','amount':5}} | lacks cents
        Ticket    | {'fare':{'child':{'price':5}}} | lacks cents
        Ticket    | {'seat':{'class':'First','tip':5}} | lacks cents
        Sparse  | {'cents':5,'fee':1,'tags':[]} | unknown property fee
        Tipped  | {'fee':1} | unknown property fee
        Deposit | {'cents':5,'fee':1} | unknown property fee
        Order   | {'amount':5,'fee':1,'note':'a','total':6} | unknown property note
        Order   | {'amount':5,'fee':1,'note':'a'} | unknown property note
        Deposit#1 | {'cents':5,'fee':1} | unknown property fee
        Deposit#2 | {'cents':5} | no JacksonMigration
        Note#2    | {'text':'a'} | no JacksonMigration
        """)
    void refusesAMessageThatItsClassMayMisread(String type, String json, String reason) {
        String error = "" + assertThrows(UnreadableBytesException.class, () -> read(type, json));

        assertTrue(error.contains(reason), error);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        Deposit | {}
        AnyCase | {'CENTS':5}
        Deposit | {'fee':0,'note':null}
        Order   | {'amount':5,'tip':1,'total':6}
        Card    | {'type':'card'}
        Ticket  | {'fare':{'age':3,'price':5}}
        Ticket  | {'seat':{'class':'1','amount':5,'tip':1}}
        Ticket  | {'seat':{'class':'1','tip':1,'replyTo':'pekko://JacksonMessagesTest/deadLetters'}}
        Delivery | {'parcel':{'box':{'size':5}}}
        Delivery | {'route':{'road':'a','toll':5}}
        Basket  | {'order':{'amount':5,'tip':1},'credit':{'cents':2}}
        Split   | {'type':'split','parts':{'a':[{'type':'split','parts':{'b':[{'type':'cash','tip':1}]}}]}}
        Split   | {'type':'split','parts':{'a':[{'type':'card'},{'type':'split'}]}}
        """)
    void readsOtherMessagesAsPekkoDoes(String type, String json) throws Exception {
        Object ofPekko = SerializationExtension.get(KIT.system())
                .deserialize(bytesOf(json), JACKSON_JSON, manifestOf(type))
                .get();

        assertEquals(ofPekko, read(type, json));
    }

    @Test
    void skipsARemovedPropertyOfAnUnwrappedValue() throws Exception {
        Flat flat = (Flat) read("Flat", "{'order.cents':5,'order.tip':1}");

        assertEquals(new Order(5, 0), flat.order);
    }

    @Test
    void checksAReplyInsideOfPekkosWrappers() throws Exception {
        Deposit deposit = new Deposit(5);
        for (Object reply : List.of(
                deposit,
                Optional.of(deposit),
                scala.Option.apply(deposit),
                StatusReply.success(deposit),
                StatusReply.success(Optional.of(deposit)))) {
            assertEquals(reply, readRenamed(reply, "cents"));
            String error = "" + assertThrows(CodecException.class, () -> readRenamed(reply, "money"));
            assertTrue(error.contains("unknown property money"), error);
        }
        for (Object reply : List.of(StatusReply.ack(), StatusReply.success(""), Optional.empty())) {
            assertEquals(reply, readRenamed(reply, "cents"));
        }
    }

    /** Omits the signature, which would show that this release has written the reply. */
    private Object readRenamed(Object reply, String nameOfSameLength) throws CodecException {
        String written = new String(codec.writeForComparison(reply), ISO_8859_1);
        return codec.readReply(ByteString.fromString(written.replace("cents", nameOfSameLength), ISO_8859_1));
    }

    private Object read(String type, String json) throws UnreadableBytesException {

        return codec.deserialized(JACKSON_JSON, manifestOf(type), bytesOf(json), ClassShapes.NONE, ReadMode.MESSAGE);
    }

    private static String manifestOf(String type) {
        return JacksonMessagesTest.class.getName() + "$" + type;
    }

    private static byte[] bytesOf(String json) {
        return json.replace('\'', '"').getBytes(ISO_8859_1);
    }
}
