package org.uitto.replicated.internal.behavior;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.NotSerializableException;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.Status;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.behavior.CheckedReplies.Envelope;

class CheckedRepliesTest {
    private static final ActorTestKit KIT =
            ActorTestKit.create(ConfigFactory.parseString("""
            pekko.actor { provider = remote, serialization-bindings."%s" = jackson-json }
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
            """.formatted(Paid.class.getName())));

    record Paid(long cents) {}

    private final Paid paid = new Paid(5);
    private final CheckedReplies replies = CheckedReplies.get(KIT.system());

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void onlyASystemWhoseLatestProxyReadsEnvelopesGetsOne() {
        ActorRef<Object> actor = ref("client", "user/actor");
        assertEquals(List.of(paid), replies.formsOf(paid, actor));

        replies.onCommandsFrom(ref("client", "system/proxy"), true);
        assertEquals(List.of(new Envelope(paid, false)), replies.formsOf(paid, actor));
        assertEquals(List.of("text"), replies.formsOf("text", actor));
        assertEquals(List.of(paid), replies.formsOf(paid, ref("other", "user/actor")));

        replies.onCommandsFrom(ref("client", "system/proxy"), false);
        replies.onStashedCommandFrom(ref("client", "temp/ask"));
        assertEquals(List.of(paid), replies.formsOf(paid, ref("client", "temp/ask")));
    }

    @Test
    void theAskOfACommandThatAnEarlierLeaderHasStashedGetsBothForms() {
        ActorRef<Object> ask = ref("waiting", "temp/ask");

        replies.onStashedCommandFrom(ask);

        assertEquals(List.of(new Envelope(paid, true), paid), replies.formsOf(paid, ask));
        assertEquals(List.of(paid), replies.formsOf(paid, ref("waiting", "user/actor")));
    }

    @Test
    void aRefusedReplyFailsAnAskAndDoesNotReachAnActor() {
        for (Object reply : List.of(paid, StatusReply.success(paid), StatusReply.success(Optional.of(paid)))) {
            assertEquals(reply, receive(new Envelope(reply, true), "cents"));

            Throwable ofAsk = assertInstanceOf(Status.Failure.class, receive(new Envelope(reply, true), "money"))
                    .cause();
            assertInstanceOf(ReplicationException.UnknownOutcome.class, ofAsk);
            assertTrue(ofAsk.toString().contains("unknown property money"), ofAsk::toString);
            assertThrows(NotSerializableException.class, () -> receive(new Envelope(reply, false), "money"));
        }
    }

    /** Reads an envelope as if another release, whose property has this name, had sent it. */
    private Object receive(Envelope envelope, String nameOfSameLength) {
        Serialization serialization = SerializationExtension.get(KIT.system());
        Serializer serializer = serialization.findSerializerFor(envelope);
        String signature = new String(
                KryoCodec.get(KIT.system()).bindings().schemasOf(paid).toBytes(), ISO_8859_1);
        String written = new String(serializer.toBinary(envelope), ISO_8859_1)
                .replace(signature, signature.replaceFirst("[0-9a-f]{12}", "0".repeat(12)))
                .replace("cents", nameOfSameLength);
        return serialization
                .deserialize(
                        written.getBytes(ISO_8859_1),
                        serializer.identifier(),
                        Serializers.manifestFor(serializer, envelope))
                .get();
    }

    /** Nothing is sent to it. */
    private static ActorRef<Object> ref(String system, String path) {
        return ActorRefResolver.get(KIT.system())
                .resolveActorRef("pekko://" + system + "@127.0.0.1:"
                        + KIT.system().address().getPort().orElseThrow() + "/" + path);
    }
}
