package org.uitto.laboratory.chaos;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.nemesis.NodeAdminRequests;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome.Result;

/** Performs membership changes on the nodes of a run, as an operator would. */
final class MembershipChanger implements NodeAdminRequests {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final LocalCluster cluster;
    private final ActorSystem<?> system;
    private final ClusterObserver observer;

    /** Sends its requests through {@code system}. */
    MembershipChanger(LocalCluster cluster, ActorSystem<?> system, ClusterObserver observer) {
        this.cluster = cluster;
        this.system = system;
        this.observer = observer;
    }

    @Override
    public boolean isActive(String node) {
        return observer.isActive(node);
    }

    @Override
    public void leave(String node) throws InterruptedException {
        changeAll(MembershipChange.NONE.removing(new NodeId(node)));
    }

    @Override
    public void join(String node) throws InterruptedException {
        changeAll(MembershipChange.NONE.adding(new NodeId(node), Member.at(cluster.contact(node))));
    }

    private void changeAll(MembershipChange change) throws InterruptedException {
        for (SampleActor actor : observer.actors()) {
            long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
            Result result = Result.LOST;
            while (shouldRetry(result) && System.nanoTime() - deadlineNanos < 0 && !cluster.isClosed()) {
                result = change(actor, change);
            }
        }
    }

    /** A change that was lost with its leader had no effect. */
    private static boolean shouldRetry(Result result) {
        return result == Result.LOST || result == Result.BUSY || result == Result.NOT_LEADER;
    }

    private Result change(SampleActor actor, MembershipChange change) throws InterruptedException {
        try {
            return Raft.get(system)
                    .operations()
                    .changeMembers(actor.id(), change, TIMEOUT)
                    .toCompletableFuture()
                    .get()
                    .result();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }
}
