package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition;
import org.uitto.log.Configuration;
import org.uitto.log.EntryKind;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.role.internal.RaftInput.ChangeReply.Refused;
import org.uitto.role.internal.RaftSettings;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.run.ReplicatedRegisters;

/** Tests a rolling update of a group's nodes, followed by the upgrade of its protocol version. */
class ProtocolUpgradeTest extends ScriptedGroup {
    private static final int EARLIER = ProtocolVersion.EIGHTH;
    private static final int LATER = ProtocolVersion.NINTH;
    private static final NodeId N4 = new NodeId("n4");
    private static final MembershipChange AGREEMENT = MembershipChange.NONE.agreeingOn(LATER);

    private final AtomicReference<@Nullable ActorRef<ChangeReply>> asker = new AtomicReference<>();
    private final List<ChangeReply> replies = new ArrayList<>();
    private Duration deathAfter = Duration.ofDays(1);

    @Override
    List<NodeId> spares() {
        return List.of(N4);
    }

    @Override
    RaftSettings settings() {
        return super.settings().withVersion(EARLIER);
    }

    /** Kills the leader {@code deathAfter} after it starts an upgrade. */
    @Override
    void beforeApplying(NodeId node, Transition decision) {
        boolean begins = decision.next() instanceof Leader
                && decision.writes().stream()
                        .anyMatch(write -> write instanceof EntriesAppended appended
                                && appended.batches().stream()
                                        .anyMatch(batch -> batch.payloads().isSingle(EntryKind.CONFIGURATION)
                                                && Configuration.ofBytes(batch.payloads()
                                                                        .firstBody())
                                                                .version()
                                                        == LATER));
        if (begins) {
            world.after(deathAfter, world.node(node)::kill);
        }
    }

    @Override
    void startGroup() {
        super.startGroup();
        system.spawn(
                "changes",
                Behaviors.<ChangeReply>receiveMessage(reply -> {
                    replies.add(reply);
                    return Behaviors.same();
                }),
                asker::set);
        world.runFor(Duration.ofMillis(10));
    }

    private void ask() {
        cluster.changeMembers(leader(), AGREEMENT, Objects.requireNonNull(asker.get()));
        world.runFor(Duration.ofMillis(10));
    }

    private void restart(NodeId node, int version) {
        world.node(node).kill();
        cluster.settings().update(node, version);
        start(node);
        await(node + " to be a voter again", () -> role(node) == Role.FOLLOWER || role(node) == Role.LEADER);
    }

    private void updateAll() {
        for (NodeId node : ALL) {
            restart(node, LATER);
        }
        await("a leader", this::hasLeader);
    }

    private void agree() {
        await("the upgrade", () -> {
            if (agreed() < LATER && hasLeader()) {
                ask();
            }
            return agreed() == LATER;
        });
    }

    private int agreed() {
        return cluster.invariants().committedConfiguration().version();
    }

    @Test
    @DisplayName("a group does not upgrade while a node lacks the version, and can be downgraded until then")
    void refusesToUpgradeWhileANodeLacksTheVersion() {
        startGroup();
        put(5);
        NodeId last = leader();
        for (NodeId node : ALL) {
            if (!node.equals(last)) {
                restart(node, LATER);
            }
        }

        ask();
        Refused byLeader = (Refused) replies.getLast();
        assertTrue(
                byLeader.reason().contains("The leader, " + last + ", supports only protocol version 8"),
                byLeader.reason());
        restart(last, EARLIER);
        await("a leader that supports the later version", () -> hasLeader() && !leader().equals(last));
        await("the refusal that names it", () -> {
            ask();
            return replies.getLast() instanceof Refused refused
                    && refused.reason().startsWith("[" + last + "] do not support protocol version 9 yet.");
        });

        assertEquals(EARLIER, agreed());
        for (NodeId node : ALL) {
            restart(node, EARLIER);
        }
        assertHas(5);
    }

    @ParameterizedTest(name = "an upgrade is atomic when the leader crashes {0} ms after starting it")
    @ValueSource(longs = {0, 1, 2, 5, 20, 60})
    void upgradeIsAtomicWheneverTheLeaderCrashes(long millis) {
        startGroup();
        put(5);
        updateAll();
        deathAfter = Duration.ofMillis(millis);
        NodeId leader = leader();

        await("the start of an upgrade", () -> {
            if (world.node(leader).isUp() && hasLeader() && leader().equals(leader)) {
                ask();
            }
            return !world.node(leader).isUp();
        });
        deathAfter = Duration.ofDays(1);
        await("another leader", this::hasLeader);
        start(leader);
        agree();

        put(60); // The logs are compacted, and the snapshots contain the version too.
        for (NodeId node : ALL) {
            restart(node, LATER);
            assertEquals(LATER, status(node).group().configuration().version());
        }
        assertEquals(LATER, agreed());
        assertHas(5);
    }

    @Test
    @DisplayName("a member that joins later learns the version, also from a snapshot")
    void newMemberLearnsTheAgreedVersion() {
        startGroup();
        updateAll();
        agree();
        put(80);
        cluster.settings().update(N4, LATER);
        start(N4);

        MembershipChange coming = MembershipChange.NONE.adding(N4, SimulatedCluster.memberAt(N4));
        await("another member", () -> {
            boolean isDone = coming.isFulfilledBy(cluster.invariants().committedConfiguration());
            if (!isDone && hasLeader()) {
                cluster.changeMembers(leader(), coming, Objects.requireNonNull(asker.get()));
            }
            return isDone;
        });

        assertEquals(LATER, status(N4).group().configuration().version());
        assertVoteCounts(N4);
    }

    @Test
    @DisplayName("a node that is downgraded after the upgrade halts with the reason, and resumes once it is updated")
    void nodeDowngradedAfterTheUpgradeHalts() {
        startGroup();
        put(5);
        updateAll();
        agree();
        NodeId back = follower();
        world.node(back).kill();
        cluster.settings().update(back, EARLIER);
        List<String> haltReasons = new ArrayList<>();

        cluster.startWithForeignData(back, ReplicatedRegisters::new, haltReasons::add);
        await("it to halt", () -> !haltReasons.isEmpty());
        assertTrue(haltReasons.getFirst().contains("have upgraded to protocol version 9"), haltReasons.getFirst());
        assertTrue(haltReasons.getFirst().contains("this node supports only version 8"), haltReasons.getFirst());
        put(7);

        world.node(back).kill();
        cluster.settings().update(back, LATER);
        start(back);
        awaitFollower(back);
        assertVoteCounts(back);
        assertHas(7);
    }

    @Test
    @DisplayName("a downgraded node with an empty disk halts as soon as it learns of the upgrade, without storing it")
    void downgradedNodeHaltsWhenItLearnsOfTheUpgrade() {
        startGroup();
        put(5);
        updateAll();
        NodeId away = follower();
        agree();
        world.node(away).kill();
        world.disks().of(away).wipe();
        cluster.invariants().onDataLoss(away);
        cluster.settings().update(away, EARLIER);
        List<String> haltReasons = new ArrayList<>();

        cluster.startWithForeignData(away, ReplicatedRegisters::new, haltReasons::add);

        await("it to halt", () -> !haltReasons.isEmpty());
        assertTrue(haltReasons.getFirst().contains("have upgraded to protocol version 9"), haltReasons.getFirst());
        put(7);
        assertHas(7);
    }
}
