package org.uitto.lease;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.internal.testing.LayoutCheck;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;

/** Golden bytes of the lease messages, events and state. A changed format needs a new Kryo id. */
class LeaseSerializationTest {
    private static final ActorTestKit KIT =
            ActorTestKit.create(ConfigFactory.parseString(LayoutCheck.REMOTING).withFallback(ConfigFactory.load()));

    /** The reference pekko://s@h:1/user/p#1. */
    private static final String REF = "5170656b6b6f3a2f2f7340683a312f757365722f7023b1";

    private static final LeaseOwner OWNER = new LeaseOwner("x", 300, 2);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static LayoutCheck check;

    @BeforeAll
    static void start() {
        KryoCodec codec = KryoCodec.get(KIT.system());
        check = new LayoutCheck(codec::idOf, codec::toBytes, codec::fromBytes);
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    static Stream<Arguments> values() {
        ActorRef<LeaseReply> ref = ActorRefResolver.get(KIT.system()).resolveActorRef("pekko://s@h:1/user/p#1");
        return Stream.of(
                Arguments.of(OWNER, 180, "038278d80404"),
                Arguments.of(
                        new LeaseCommand.Acquire("l", OWNER, TIMEOUT, ref), 181, "04826cb501038278d804041a2800" + REF),
                Arguments.of(new LeaseCommand.Renew("l", OWNER, ref), 182, "03826cb501038278d80404" + REF),
                Arguments.of(new LeaseCommand.Release("l", OWNER, ref), 183, "03826cb501038278d80404" + REF),
                Arguments.of(new LeaseReply.Held(), 184, "00"),
                Arguments.of(new LeaseReply.NotHeld(), 185, "00"),
                Arguments.of(new LeaseReply.Taken("y"), 186, "018279"),
                Arguments.of(new LeaseEvent.Granted("l", OWNER, TIMEOUT), 187, "03826cb501038278d804041a2800"),
                Arguments.of(new LeaseEvent.Released("l"), 188, "01826c"),
                Arguments.of(new LeaseRegistry.Grant(OWNER, TIMEOUT), 189, "02b501038278d804041a2800"),
                Arguments.of(
                        state(), 190, "014500020a826cbe0102b501038278d804041a28000a826dbe0102b501038278d804041a2800"));
    }

    private static LeaseRegistry.State state() {
        TreeMap<String, LeaseRegistry.Grant> grants = new TreeMap<>();
        List.of("l", "m").forEach(lease -> grants.put(lease, new LeaseRegistry.Grant(OWNER, TIMEOUT)));
        return new LeaseRegistry.State(grants);
    }

    @ParameterizedTest
    @MethodSource("values")
    void matchesTheGoldenBytes(Object value, int id, String hex) throws KryoSerializationException {
        check.golden(value, id, hex);
    }
}
