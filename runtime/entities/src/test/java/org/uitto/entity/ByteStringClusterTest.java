package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.MembershipChange;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

@Tag("thorough")
class ByteStringClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Append> KEY = EntityTypeKey.create(Append.class, "File");

    record Append(ByteString bytes, ActorRef<Content> replyTo) implements KryoSerializable {}

    record Appended(ByteString bytes) implements KryoSerializable {}

    record Content(ByteString bytes) implements KryoSerializable {}

    private static final class File extends ReplicatedBehavior<Append, Appended, Content> {
        @Override
        protected Content emptyState() {
            return new Content(ByteString.emptyByteString());
        }

        @Override
        protected CommandHandler<Append, Appended, Content> commandHandler() {
            return (_, append) ->
                    Effect().persist(new Appended(append.bytes())).thenReply(append.replyTo(), after -> after);
        }

        @Override
        protected EventHandler<Content, Appended> eventHandler() {
            return (content, appended) -> new Content(content.bytes().concat(appended.bytes()));
        }
    }

    @Test
    void aGroupStoresByteStringsOnceItIsUpgraded() {
        try (LoopbackCluster cluster =
                new LoopbackCluster(ConfigFactory.parseString("uitto.raft.initial-protocol-version = 8"), "a")) {
            ActorSystem<Void> system = cluster.startNode("a");
            ClusterSharding.get(system).init(Entity.of(KEY, _ -> new File()));

            String refusal = assertThrows(CompletionException.class, () -> append(system, "early"))
                    .toString();
            assertTrue(refusal.contains("ByteString needs protocol version 9"), refusal);

            Raft.get(system)
                    .operations()
                    .changeMembers(KEY.group(), MembershipChange.NONE.agreeingOn(ProtocolVersion.NINTH), TIMEOUT)
                    .toCompletableFuture()
                    .join();
            assertEquals("one", append(system, "one"));
            assertEquals("onetwo", append(system, "two"));
        }
    }

    private static String append(ActorSystem<Void> system, String text) {
        ByteString slice = ByteString.fromString("_" + text).drop(1);
        return ClusterSharding.get(system)
                .entityRefFor(KEY, "a")
                .<Content>ask(replyTo -> new Append(slice, replyTo), TIMEOUT)
                .toCompletableFuture()
                .join()
                .bytes()
                .utf8String();
    }
}
