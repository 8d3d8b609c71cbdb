package org.uitto.replicated.internal.messaging;

import java.util.List;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.Entity;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedTestKit;

class SenderInTestKitTest {
    /** No receiver runs there, which must not disturb the checks of the sender. */
    @Test
    @Tag("thorough")
    void aSenderPassesTheTestKitOfOneGroup() {
        Function<ActorRef<Object>, Peer.Command> emit =
                replyTo -> new Peer.Emit(List.of("absent"), List.of("text"), replyTo.narrow());
        ReplicatedTestKit.of("solo", () -> new Peer("solo", _ -> false))
                .config(Peer.REGISTRATIONS)
                .faults(Faults.random())
                .seeds(1, 2)
                .commands(5, (_, replyTo) -> emit.apply(replyTo))
                .check(Models.sequential());
        var entity = Entity.of(Peer.keyOf("A"), _ -> new Peer("A/x", _ -> false));
        ReplicatedTestKit.in("A", entity::hostBehavior)
                .config(Peer.REGISTRATIONS)
                .faults(Faults.random())
                .seeds(1, 2)
                .commands(5, (_, replyTo) -> new ShardingEnvelope<>("x", emit.apply(replyTo)))
                .check(Models.sequential());
    }
}
