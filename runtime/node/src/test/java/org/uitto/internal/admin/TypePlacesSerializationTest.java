package org.uitto.internal.admin;

import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.internal.testing.LayoutCheck;
import org.uitto.kryo.KryoCodec;
import org.uitto.log.GroupId;

/** Golden bytes of the request for the places of entity types, and of its reply. A changed format needs a new Kryo id. */
class TypePlacesSerializationTest {
    private static final ActorTestKit KIT =
            ActorTestKit.create(ConfigFactory.parseString(LayoutCheck.REMOTING).withFallback(ConfigFactory.load()));

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    static Stream<Arguments> values() {
        ActorRef<TypePlaces> ref = ActorRefResolver.get(KIT.system()).resolveActorRef("pekko://s@h:1/user/p#1");
        return Stream.of(
                Arguments.of(new TypePlaces.Get(ref), 855, "70656b6b6f3a2f2f7340683a312f757365722f7023b1"),
                Arguments.of(TypePlaces.NONE, 856, "0000"),
                Arguments.of(
                        new TypePlaces(Map.of(new GroupId("g1"), new GroupId("l1")), Map.of(new GroupId("g2"), "no")),
                        856,
                        "0167b16cb10167b26eef"));
    }

    @ParameterizedTest
    @MethodSource("values")
    void matchesTheGoldenBytesAndRejectsDamagedOnes(Object value, int id, String hex) {
        KryoCodec codec = KryoCodec.get(KIT.system());
        LayoutCheck check = new LayoutCheck(codec::idOf, codec::toBytes, codec::fromBytes);

        check.golden(value, id, hex);
        check.truncations(value);
        check.mutations(value, id);
    }
}
