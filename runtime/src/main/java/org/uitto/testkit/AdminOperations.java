package org.uitto.testkit;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.internal.ProtocolVersion;
import org.uitto.replicated.TransferOutcome;
import org.uitto.role.internal.RaftInput.ChangeReply;

/** What is ordered now and then in a run of Raft's search: that another node is to lead, or that others are to be members. */
final class AdminOperations {
    private final SimulatedCluster cluster;
    private final List<NodeId> nodes;
    private final RandomPlan plan;
    private final Story story;
    private final BooleanSupplier goOn;

    AdminOperations(SimulatedCluster cluster, RandomPlan plan, Story story, BooleanSupplier goOn) {
        this.cluster = cluster;
        this.nodes = cluster.nodes();
        this.plan = plan;
        this.story = story;
        this.goOn = goOn;
    }

    void beginHandOvers() {
        cluster.system().spawn("hand-overs", Behaviors.<TransferOutcome>ignore(), asker -> {
            SeededRandom random = cluster.world().random("times of hand-overs");
            repeat(random, 3_000, drawing -> {
                Optional<NodeId> target =
                        drawing.chance(0.5) ? Optional.empty() : Optional.of(nodes.get(drawing.below(nodes.size())));
                if (isWanted(Fault.HAND_OVER, target.map(NodeId::value).orElse("another node") + " is to lead")) {
                    nodes.forEach(node -> cluster.handOver(node, target, asker));
                }
            });
        });
    }

    /** Has some nodes added to the group or removed from it, whoever they are, or has it agree on the version that all speak. */
    void beginChangesOfMembers(DiskLosses losses) {
        cluster.system().spawn("changes", Behaviors.<ChangeReply>ignore(), asker -> {
            SeededRandom random = cluster.world().random("times of changes of members");
            repeat(random, 2_000, drawing -> {
                MembershipChange change = drawnChange(drawing);
                // Who would rely on a node whose disk is lost, which no leader can know yet, may wait for it for ever.
                if (!losses.isAnyOpen() && isWanted(Fault.CHANGE_OF_MEMBERS, "members are to change: " + change)) {
                    nodes.forEach(node -> cluster.changeMembers(node, change, asker));
                }
            });
        });
    }

    private void repeat(SeededRandom random, long maxPauseMillis, Consumer<SeededRandom> order) {
        cluster.world().after(Duration.ofMillis(random.between(50, maxPauseMillis)), () -> {
            if (goOn.getAsBoolean()) {
                order.accept(random);
                repeat(random, maxPauseMillis, order);
            }
        });
    }

    private boolean isWanted(Fault order, String text) {
        long now = cluster.world().nowNanos();
        boolean isWanted = plan.has(new PlannedFault(0, order, now, 0, false, 0, Duration.ZERO, 0));
        if (isWanted) {
            story.toAll(now, text);
        }
        return isWanted;
    }

    private MembershipChange drawnChange(SeededRandom random) {
        MembershipChange change = MembershipChange.NONE;
        for (NodeId node : nodes) {
            Member member = Member.at(node.value());
            change = switch (random.below(7)) {
                case 0 -> change.removing(node);
                case 1, 2 -> change.adding(node, member);
                case 3 -> change.addingLearner(node, member);
                default -> change;
            };
        }
        MembershipChange wanted = random.chance(0.1) ? change.byForce() : change;
        // Where nothing else is to change the group agrees on what it speaks.
        return change.equals(MembershipChange.NONE) ? wanted.agreeingOn(ProtocolVersion.PRESENT) : wanted;
    }
}
