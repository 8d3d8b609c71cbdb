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
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.kryo.Omission;
import org.uitto.kryo.Removed;
import org.uitto.kryo.UnreadableBytesException;
import org.uitto.kryo.internal.schema.MessageListener;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/** Reads the commands and replies that other releases of a Jackson class write. */
class JacksonMessagesTest {
    private static final int JACKSON_JSON = 31;
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.parseString(
            "pekko.actor.serialization-bindings.\"" + Json.class.getName() + "\" = jackson-json"));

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
        @JsonSubTypes.Type(value = Split.class, name = "split")
    })
    sealed interface Payment extends Json {}

    record Card(long cents) implements Payment {}

    record Split(Map<String, List<Payment>> parts) implements Payment {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Sparse(long cents, String note) implements Json {}

    @JsonFormat(with = JsonFormat.Feature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
    record AnyCase(long cents) implements Json {}

    @Removed("tip")
    record Tipped(long tip) implements Json {}

    record Note(String text) implements Json {}

    record Holder(@JsonDeserialize(as = Deposit.class) Json content) implements Json {}

    static final class Switch implements Json {
        boolean enabled = true;
    }

    private final ValueCodec codec = new ValueCodec(KIT.system());
    private final List<String> skipped = new ArrayList<>();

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
        Order     | {'amount':5,'fee':1,'note':'a'} | lacks total
        Deposit#2 | {'cents':5} | no JacksonMigration
        """)
    void refusesAMessageThatItsClassMayMisread(String type, String json, String reason) {
        String error = "" + assertThrows(UnreadableBytesException.class, () -> read(type, json));

        assertTrue(error.contains(reason), error);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        Deposit | {} | []
        Sparse  | {'cents':5,'fee':1,'tags':[]} | [fee]
        AnyCase | {'CENTS':5} | []
        Tipped  | {'fee':1} | [fee]
        Deposit | {'fee':0,'note':null} | []
        Deposit | {'cents':5,'fee':1} | [fee]
        Order   | {'amount':5,'tip':1,'total':6} | []
        Order   | {'amount':5,'fee':1,'note':'a','total':6} | [note]
        Card    | {'type':'card'} | []
        Split   | {'type':'split','parts':{'a':[{'type':'card'},{'type':'split'}]}} | []
        """)
    void readsOtherMessagesAsPekkoDoesAndReportsWhatItSkips(String type, String json, String expected)
            throws Exception {
        Object ofPekko = SerializationExtension.get(KIT.system())
                .deserialize(bytesOf(json), JACKSON_JSON, manifestOf(type))
                .get();

        assertEquals(ofPekko, read(type, json));
        assertEquals(expected, skipped.toString());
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

    private Object readRenamed(Object reply, String nameOfSameLength) throws CodecException {
        String written = new String(codec.write(List.of(reply)), ISO_8859_1);
        return codec.readReply(ByteString.fromString(written.replace("cents", nameOfSameLength), ISO_8859_1));
    }

    private Object read(String type, String json) throws UnreadableBytesException {
        MessageListener<Omission> listener =
                omission -> skipped.add(omission.text().replaceFirst(" of .*", ""));
        return codec.deserialized(JACKSON_JSON, manifestOf(type), bytesOf(json), listener);
    }

    private static String manifestOf(String type) {
        return JacksonMessagesTest.class.getName() + "$" + type;
    }

    private static byte[] bytesOf(String json) {
        return json.replace('\'', '"').getBytes(ISO_8859_1);
    }
}
