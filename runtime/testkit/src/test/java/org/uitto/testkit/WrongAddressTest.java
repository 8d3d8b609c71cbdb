package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RaftInput.ChangeReply;

/** A member has a wrong address, so another node receives its messages. */
class WrongAddressTest extends ScriptedGroup {
    private static final NodeId N4 = new NodeId("n4");

    private final AtomicReference<@Nullable ActorRef<ChangeReply>> asker = new AtomicReference<>();

    @Override
    List<NodeId> spares() {
        return List.of(N4);
    }

    @ParameterizedTest(name = "E22 the leader receives them: {0}")
    @ValueSource(booleans = {true, false})
    @DisplayName("E22 misdirected messages harm neither their receiver nor the group, also across leader changes")
    void misdirectedMessagesAreHarmless(boolean byTheLeader) {
        startGroup();
        system.spawn("changes", Behaviors.<ChangeReply>ignore(), asker::set);
        put(5);
        NodeId first = leader();
        cluster.misdirect(N4, byTheLeader ? first : follower());

        cluster.changeMembers(
                first, MembershipChange.NONE.adding(N4, Member.at("n4:1")), Objects.requireNonNull(asker.get()));
        await("n4", () -> cluster.invariants().committedConfiguration().isMember(N4));
        put(60);
        world.runFor(LONG);

        assertEquals(first, leader());
        world.node(first).kill();
        await("another leader", this::hasLeader);
        put(70);
        start(first);
        awaitFollower(first);
        world.runFor(Duration.ofSeconds(5));
        assertVoteCounts(first);
        assertHas(70);
    }
}
