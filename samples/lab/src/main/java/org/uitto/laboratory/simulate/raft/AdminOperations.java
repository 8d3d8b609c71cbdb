package org.uitto.laboratory.simulate.raft;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.TransferOutcome;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.Story;
import org.uitto.testkit.internal.cluster.DataLossLimiter;
import org.uitto.testkit.internal.cluster.PlannedFault;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.cluster.SingleGroupCluster;
import org.uitto.testkit.internal.support.Fault;

/** Issues random leadership transfers and membership changes during a Raft simulation. */
public final class AdminOperations {
    private final SingleGroupCluster cluster;
    private final List<NodeId> nodes;
    private final RandomPlan plan;
    private final Story story;
    private final BooleanSupplier isRunning;

    public AdminOperations(SingleGroupCluster cluster, RandomPlan plan, Story story, BooleanSupplier isRunning) {
        this.cluster = cluster;
        this.nodes = cluster.nodes();
        this.plan = plan;
        this.story = story;
        this.isRunning = isRunning;
    }

    public void startLeadershipTransfers() {
        cluster.system().spawn("hand-overs", Behaviors.<TransferOutcome>ignore(), replyTo -> {
            SeededRandom random = cluster.world().random("times of hand-overs");
            repeat(random, 3_000, generator -> {
                Optional<NodeId> target = generator.chance(0.5)
                        ? Optional.empty()
                        : Optional.of(nodes.get(generator.below(nodes.size())));
                if (isWanted(
                        Fault.HAND_OVER,
                        "leadership transfer to " + target.map(NodeId::value).orElse("another node"))) {
                    nodes.forEach(node -> cluster.transferLeadership(node, target, replyTo));
                }
            });
        });
    }

    /** Periodically adds and removes random nodes, or makes the group agree on a protocol {@code version}. */
    public void startMembershipChanges(DataLossLimiter losses, IntSupplier version) {
        cluster.system().spawn("changes", Behaviors.<ChangeReply>ignore(), replyTo -> {
            SeededRandom random = cluster.world().random("times of changes of members");
            repeat(random, 2_000, generator -> {
                MembershipChange change = randomChange(generator, version.getAsInt());
                // A change that relies on a node whose disk loss no leader has detected yet might never complete.
                if (!losses.hasUnrepairedLoss() && isWanted(Fault.CHANGE_OF_MEMBERS, "membership change: " + change)) {
                    nodes.forEach(node -> cluster.changeMembers(node, change, replyTo));
                }
            });
        });
    }

    private void repeat(SeededRandom random, long maxPauseMillis, Consumer<SeededRandom> operation) {
        cluster.world().after(Duration.ofMillis(random.between(50, maxPauseMillis)), () -> {
            if (isRunning.getAsBoolean()) {
                operation.accept(random);
                repeat(random, maxPauseMillis, operation);
            }
        });
    }

    private boolean isWanted(Fault operation, String text) {
        long now = cluster.world().nowNanos();
        boolean isWanted = plan.admit(new PlannedFault(0, operation, now, 0, false, 0, Duration.ZERO, 0));
        if (isWanted) {
            story.noteForAll(now, text);
        }
        return isWanted;
    }

    private MembershipChange randomChange(SeededRandom random, int version) {
        MembershipChange change = MembershipChange.NONE;
        for (NodeId node : nodes) {
            Member member = SimulatedCluster.memberAt(node);
            change = switch (random.below(7)) {
                case 0 -> change.removing(node);
                case 1, 2 -> change.adding(node, member);
                case 3 -> change.addingLearner(node, member);
                default -> change;
            };
        }
        MembershipChange requested = random.chance(0.1) ? change.byForce() : change;
        // An empty change is replaced by a version upgrade.
        return change.equals(MembershipChange.NONE) ? requested.agreeingOn(version) : requested;
    }
}
