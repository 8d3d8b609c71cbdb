package org.uitto.testkit.internal.split;

import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.internal.admin.SplitChecks;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.GroupStatus;

/** Sends the requests of one process's {@link SplitChecks} over the simulated network, in place of {@code RemoteSplitGroups}. */
final class SimulatedAdminClient implements SplitChecks.Groups {

    private final SplitCluster cluster;
    private final SimulatedProcess process;

    SimulatedAdminClient(SplitCluster cluster, SimulatedProcess process) {
        this.cluster = cluster;
        this.process = process;
    }

    /** Waits for all nodes, like {@code LeaderSearch}, so the result may be as old as the timeout. */
    @Override
    public CompletionStage<Optional<GroupStatus>> leader(String group) {
        CompletionStage<Optional<GroupStatus>> latest = CompletableFuture.completedFuture(Optional.empty());
        for (String address : cluster.addresses()) {
            latest = latest.thenCombine(
                    statusIfUp(group, address),
                    (known, status) -> Stream.concat(known.stream(), status.stream())
                            .filter(each -> each.role() == GroupStatus.Role.LEADER)
                            .max(Comparator.comparingLong(GroupStatus::term)));
        }
        return latest;
    }

    private CompletionStage<Optional<GroupStatus>> statusIfUp(String group, String address) {
        return status(group, address).handle((status, failure) -> Optional.ofNullable(status));
    }

    @Override
    public CompletionStage<GroupStatus> status(String group, String address) {
        return this.<ReplicaStatus>ask(group, address, replyTo -> new ReplicaInput.GetReplicaStatus(replyTo, false))
                .thenApply(ReplicaStatus::group);
    }

    @Override
    public CompletionStage<Optional<GroupStatus>> local(String group) {
        return statusIfUp(group, SplitCluster.contactOf(process.id()).toString());
    }

    @Override
    public void requestSnapshot(String group, String address) {
        send(group, address, new ReplicaInput.TakeSnapshot(cluster.system().ignoreRef()));
    }

    @Override
    public CompletionStage<?> changeMembers(String group, MembershipChange change) {
        return leader(group)
                .thenCompose(leader -> this.<MembershipOutcome>ask(
                        group,
                        SplitCluster.contactOf(leader.orElseThrow().node()).toString(),
                        replyTo -> new ReplicaInput.ChangeMembers(change, replyTo)));
    }

    private <T> CompletionStage<T> ask(String group, String address, Function<ActorRef<T>, ReplicaInput> request) {
        CompletableFuture<T> reply = new CompletableFuture<>();
        var timeout = cluster.system()
                .scheduler()
                .scheduleOnce(
                        cluster.setup().adminTimeout(),
                        () -> reply.completeExceptionally(new TimeoutException(address + " did not reply")),
                        cluster.system().executionContext());
        ActorRef<T> replyTo = process.remoteRef(
                "reply",
                value -> process.execute(() -> {
                    timeout.cancel();
                    reply.complete(value);
                }));
        send(group, address, request.apply(replyTo));
        return reply;
    }

    private void send(String group, String address, ReplicaInput request) {
        process.send(
                SplitCluster.nodeAt(address),
                request,
                arrived -> cluster.deliver(address, new GroupId(group), arrived));
    }
}
