package org.uitto.backup;

import com.typesafe.config.ConfigFactory;
import java.util.Optional;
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
import org.uitto.log.GroupId;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.recovery.RecoveryMessage.BeginAgain;
import org.uitto.recovery.RecoveryMessage.Identify;
import org.uitto.recovery.RecoveryMessage.JoinAnew;
import org.uitto.recovery.RecoveryMessage.Outcome;

/** Golden bytes of the backup and recovery messages. A changed format needs a new Kryo id. */
class BackupProtocolSerializationTest {
    private static final ActorTestKit KIT =
            ActorTestKit.create(ConfigFactory.parseString(LayoutCheck.REMOTING).withFallback(ConfigFactory.load()));

    /** The reference pekko://s@h:1/user/p#1. */
    private static final String REF = "70656b6b6f3a2f2f7340683a312f757365722f7023b1";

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
        ActorRef<Object> ref = ActorRefResolver.get(KIT.system()).resolveActorRef("pekko://s@h:1/user/p#1");
        GroupId group = new GroupId("g1");
        LogPosition last = new LogPosition(2, 300);
        TreeMap<NodeId, String> survivors = new TreeMap<>();
        survivors.put(new NodeId("a1"), "h:1");
        return Stream.of(
                Arguments.of(new KeeperMessage.GetExtent(group, ref.narrow()), 240, "67b1" + REF),
                Arguments.of(new KeeperMessage.GetEntries(group, 1, 300, ref.narrow()), 242, "67b101ac02" + REF),
                Arguments.of(new BeginAgain(group, last, survivors, ref.narrow()), 246, "67b102ac020161b1683ab1" + REF),
                Arguments.of(
                        new JoinAnew(group, new GroupIdentity(7), ref.narrow()), 247, "67b10700000000000000" + REF),
                Arguments.of(new Outcome("no", Optional.of(new GroupIdentity(7))), 248, "6eef0700000000000000"),
                Arguments.of(new Identify(group, ref.narrow()), 249, "67b1" + REF));
    }

    @ParameterizedTest
    @MethodSource("values")
    void matchesTheGoldenBytes(Object value, int id, String hex) throws KryoSerializationException {
        check.golden(value, id, hex);
    }
}
