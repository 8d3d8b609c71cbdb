package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoSerializer;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;
import org.uitto.replicated.internal.proxy.ProxyMailbox;
import scala.Option;

/** Settings that use the class names of release 0.1 still work. */
class FormerNamesTest {
    private static final Config FORMER = ConfigFactory.parseString("""
            uitto.proxy.mailbox.mailbox-type = "org.uitto.replicated.ProxyMailbox"
            uitto.kryo.registrars.uitto-replicated = "org.uitto.replicated.ReplicatedRegistrar"
            pekko.actor.serialization-bindings {
              "org.uitto.role.RaftInput$PeerEnvelope" = uitto-kryo
              "org.uitto.replicated.ReplicaInput" = uitto-kryo
              "org.uitto.replicated.ProxyInput" = uitto-kryo
            }
            """);

    @Test
    void startsAndSerializesWithFormerClassNames() {
        ActorSystem system = ActorSystem.create("former", FORMER.withFallback(ConfigFactory.load()));
        try {
            assertEquals(
                    ProxyMailbox.class,
                    system.mailboxes()
                            .lookup(ProxyMailbox.CONFIG)
                            .create(Option.empty(), Option.empty())
                            .getClass()
                            .getEnclosingClass());
            var serialization = SerializationExtension.get(system);
            GetLeader question = new GetLeader(Adapter.toTyped(system.deadLetters()));
            assertInstanceOf(KryoSerializer.class, serialization.findSerializerFor(question));
            Serializer serializer = serialization.findSerializerFor(question);
            Object read = serialization
                    .deserialize(
                            serializer.toBinary(question),
                            serializer.identifier(),
                            Serializers.manifestFor(serializer, question))
                    .get();
            assertEquals(question, read);
        } finally {
            TestKit.shutdownActorSystem(system);
        }
    }
}
