package org.uitto.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.util.HexFormat;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.ReadToken;

/** Tests the compatibility of tokens and offsets that applications store in their events and states. */
class StoredOffsetsTest {
    private static final int TOKEN = 1300;
    private static final int OFFSET = 1301;

    private static Object read(KryoCodec codec, int id, String hex) throws KryoSerializationException {
        byte[] bytes = HexFormat.of().parseHex(hex);
        return codec.fromBytes(id, bytes, 0, bytes.length);
    }

    @Test
    void readsTokensAndOffsetsInTheSingleGroupFormat() throws KryoSerializationException {
        ActorTestKit kit = ActorTestKit.create(
                ConfigFactory.parseString("""
                        uitto.kryo.registrations {
                          "org.uitto.replicated.ReadToken" = %s
                          "org.uitto.events.EventOffset" = %s
                        }
                        """.formatted(TOKEN, OFFSET)).withFallback(ConfigFactory.load()));
        try {
            KryoCodec codec = KryoCodec.get(kit.system());

            assertEquals(new ReadToken(4711), read(codec, TOKEN, "01ce49"));
            assertEquals(new EventOffset(4711, 2), read(codec, OFFSET, "02ce4904"));
        } finally {
            kit.shutdownTestKit();
        }
    }
}
