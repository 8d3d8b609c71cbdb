package org.uitto.kryo;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.Test;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/** Persistent collections in a state, which {@code docs/reference/behaviors.md} describes. */
class PersistentStateTest {
    public static final class ShopRegistrar implements KryoRegistrar {
        @Override
        public void register(KryoRegistrations registrations) {
            registrations.registerMap(TreePMap.class, 1500, (Map<String, Object> all) -> TreePMap.from(all));
            registrations.registerMap(HashPMap.class, 1501, (Map<Object, Object> all) -> HashTreePMap.from(all));
            registrations.registerCollection(TreePVector.class, 1502, (List<Object> all) -> TreePVector.from(all));
        }
    }

    record Stock(TreePMap<String, Integer> pieces, TreePVector<String> latest) implements KryoSerializable {
        Stock with(String article, int count) {
            return new Stock(pieces.plus(article, count), latest.plus(article));
        }
    }

    record Index(HashPMap<String, Integer> places) implements KryoSerializable {}

    private static Object roundTrip(Serialization serialization, Object value) {
        Serializer serializer = serialization.findSerializerFor(value);
        return serialization
                .deserialize(
                        serializer.toBinary(value), serializer.identifier(), Serializers.manifestFor(serializer, value))
                .get();
    }

    private static byte[] bytes(Serialization serialization, Object value) {
        return serialization.serialize(value).get();
    }

    @Test
    void persistentCollectionsRoundTripAndSerializeDeterministically() throws Exception {
        ActorSystem system =
                ActorSystem.create("states", ConfigFactory.parseString("""
                        pekko { loglevel = OFF, stdout-loglevel = OFF }
                        uitto.kryo {
                          registrars.shop = "org.uitto.kryo.PersistentStateTest$ShopRegistrar"
                          registrations {
                            "org.uitto.kryo.PersistentStateTest$Stock" = 1510
                            "org.uitto.kryo.PersistentStateTest$Index" = 1511
                          }
                        }
                        """).withFallback(ConfigFactory.load()));
        try {
            Serialization serialization = SerializationExtension.get(system);
            Stock stock = new Stock(TreePMap.empty(), TreePVector.empty())
                    .with("tea", 3)
                    .with("ink", 1)
                    .with("tea", 2);
            HashPMap<String, Integer> one =
                    HashTreePMap.<String, Integer>empty().plus("Aa", 1).plus("BB", 2);
            HashPMap<String, Integer> other =
                    HashTreePMap.<String, Integer>empty().plus("BB", 2).plus("Aa", 1);

            assertEquals(stock, roundTrip(serialization, stock));
            assertEquals(new Index(one), roundTrip(serialization, new Index(other)));
            assertArrayEquals(bytes(serialization, new Index(one)), bytes(serialization, new Index(other)));
        } finally {
            system.terminate();
        }
    }
}
