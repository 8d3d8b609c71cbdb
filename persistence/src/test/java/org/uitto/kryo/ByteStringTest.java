package org.uitto.kryo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.internal.ValueDiff;

class ByteStringTest {
    record Blob(ByteString bytes, List<ByteString> more) {}

    private static final ByteString WHOLE = ByteString.fromString("abcd");
    private static final ByteString SLICE = ByteString.fromString("_abcd_").slice(1, 5);
    private static final ByteString JOINED = ByteString.fromString("a")
            .concat(ByteString.fromString("_b").drop(1))
            .concat(ByteString.fromString("cd"));
    private static final Blob ALL = new Blob(WHOLE, List.of(SLICE, JOINED, ByteString.emptyByteString()));

    /** What Uitto 0.8 writes for {@link #ALL}. */
    private static final String STORED =
            "02e9070b04616263643303ea070b065f616263645f0802eb075502000003ea070b01610200ea070b025f620202ea070b026364040008e9070b00";

    private static final ActorSystem PLAIN = start("");
    private static final ActorSystem REGISTERED = start("""
            "org.apache.pekko.util.ByteString$ByteString1C" = 1000
            "org.apache.pekko.util.ByteString$ByteString1" = 1001
            "org.apache.pekko.util.ByteString$ByteStrings" = 1002
            """);

    private static ActorSystem start(String ids) {
        String settings = "uitto.kryo.registrations { \"%s\" = 5000\n %s }".formatted(Blob.class.getName(), ids);
        return ActorSystem.create(
                "bytes", ConfigFactory.parseString(settings).withFallback(ConfigFactory.defaultReference()));
    }

    @AfterAll
    static void stop() {
        PLAIN.terminate();
        REGISTERED.terminate();
    }

    private static String hex(ActorSystem system, Object value) throws Exception {
        return HexFormat.of().formatHex(KryoCodec.get(system).toBytes(value));
    }

    private static Object copy(ActorSystem system, Object value) throws Exception {
        return KryoCodec.get(system).wake(KryoCodec.get(system).rest(value));
    }

    @Test
    void needsNoRegistration() throws Exception {
        assertEquals(Optional.empty(), KryoCodec.get(PLAIN).missingRegistrations(List.of(Blob.class)));
        assertEquals(ALL, copy(PLAIN, ALL));
        assertEquals(Optional.empty(), ValueDiff.firstDifference(ALL, copy(PLAIN, ALL)));
    }

    @Test
    void equalContentsHaveEqualBytes() throws Exception {
        for (ByteString each : List.of(WHOLE, SLICE, JOINED)) {
            assertEquals("02c801010b04616263643300", hex(PLAIN, new Blob(each, List.of())));
        }
    }

    @Test
    void registeredClassesKeepTheirStoredForm() throws Exception {
        Object copy = copy(REGISTERED, ALL);

        assertEquals(STORED, hex(REGISTERED, ALL));
        assertEquals(ALL, copy);
        assertEquals(STORED, hex(REGISTERED, copy));
    }
}
