package org.uitto.samples.etcd;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.ibm.etcd.api.AlarmRequest;
import com.ibm.etcd.api.AlarmResponse;
import com.ibm.etcd.api.AlarmType;
import com.ibm.etcd.api.DefragmentRequest;
import com.ibm.etcd.api.DefragmentResponse;
import com.ibm.etcd.api.HashKVRequest;
import com.ibm.etcd.api.HashKVResponse;
import com.ibm.etcd.api.HashRequest;
import com.ibm.etcd.api.HashResponse;
import com.ibm.etcd.api.MaintenanceGrpc;
import com.ibm.etcd.api.Member;
import com.ibm.etcd.api.MoveLeaderRequest;
import com.ibm.etcd.api.MoveLeaderResponse;
import com.ibm.etcd.api.SnapshotRequest;
import com.ibm.etcd.api.SnapshotResponse;
import com.ibm.etcd.api.StatusRequest;
import com.ibm.etcd.api.StatusResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.TransferOutcome;
import org.uitto.role.GroupStatus;

/** The parts of etcd's {@code Maintenance} service that apply to Uitto. */
final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
    /** The etcd version that this server reports; clients use it to detect features. */
    static final String ETCD_VERSION = "3.5.24";

    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LEADER_STATUS_TIMEOUT = Duration.ofSeconds(2);

    private final EtcdNode node;

    MaintenanceService(EtcdNode node) {
        this.node = node;
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> call) {
        GrpcReplies.reply(
                call,
                () -> node.queryStatus().thenApply(replica -> {
                    Store state = node.local().latest();
                    GroupStatus group = replica.group();
                    StatusResponse.Builder response = StatusResponse.newBuilder()
                            .setHeader(node.header(state))
                            .setVersion(ETCD_VERSION)
                            .setDbSize(state.bytes())
                            .setDbSizeInUse(state.latest().storedBytes())
                            .setRaftTerm(group.term())
                            .setRaftIndex(group.log().commitIndex())
                            .setRaftAppliedIndex(replica.appliedIndex());
                    group.leader()
                            .ifPresentOrElse(
                                    leader -> response.setLeader(EtcdMembers.idOf(leader.value())),
                                    () -> response.addErrors(EtcdError.NO_LEADER.message()));
                    group.trouble().ifPresent(response::addErrors);
                    if (isFull(state, replica)) {
                        response.addErrors(
                                "memberID:" + Long.toUnsignedString(alarmedMember(group)) + " alarm:NOSPACE ");
                    }
                    return response.build();
                }));
    }

    /** Streams this node's state as a generated etcd database file. */
    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> call) {
        SnapshotSender sender = new SnapshotSender((ServerCallStreamObserver<SnapshotResponse>) call);
        node.readSerializable().thenAccept(sender::start).exceptionally(failure -> {
            call.onError(GrpcReplies.failure(failure));
            return null;
        });
    }

    /** Lists {@code NOSPACE} while puts are refused. It ends by itself, so disarming has no effect. */
    @Override
    public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> call) {
        if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE) {
            super.alarm(request, call);
            return;
        }
        GrpcReplies.reply(
                call,
                () -> node.readSerializable()
                        .thenCombine(node.queryStatus().thenCompose(this::leaderStatus), (state, leader) -> {
                            AlarmResponse.Builder response = AlarmResponse.newBuilder();
                            if (request.getAction() == AlarmRequest.AlarmAction.GET
                                    && request.getAlarm() != AlarmType.CORRUPT
                                    && isFull(state, leader)) {
                                response.addAlarmsBuilder()
                                        .setMemberID(alarmedMember(leader.group()))
                                        .setAlarm(AlarmType.NOSPACE);
                            }
                            return response.build();
                        }));
    }

    private boolean isFull(Store state, ReplicaStatus replica) {
        return node.limits().isFull(state) || replica.memoryLimit().isPresent();
    }

    private static long alarmedMember(GroupStatus group) {
        return EtcdMembers.idOf(group.leader().orElse(group.node()).value());
    }

    /** Returns the status of the leader, which knows the memory limits of all members; {@code own} if it does not reply. */
    private CompletionStage<ReplicaStatus> leaderStatus(ReplicaStatus own) {
        GroupStatus group = own.group();
        return group.leader()
                .filter(leader -> !leader.equals(group.node()))
                .flatMap(group.configuration()::contactOf)
                .map(address -> node.raft()
                        .operations()
                        .statuses(address, LEADER_STATUS_TIMEOUT)
                        .thenApply(EtcdNode::storeIn)
                        .exceptionally(_ -> own))
                .orElse(CompletableFuture.completedStage(own));
    }

    /** A no-op, because compaction already frees the space. */
    @Override
    public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> call) {
        GrpcReplies.read(call, node.readSerializable(), _ -> DefragmentResponse.getDefaultInstance());
    }

    @Override
    public void hash(HashRequest request, StreamObserver<HashResponse> call) {
        GrpcReplies.read(
                call,
                node.readSerializable(),
                state -> HashResponse.newBuilder()
                        .setHeader(node.header(state))
                        .setHash(hash(state, 0))
                        .build());
    }

    /** Equal on all members at the same revision. */
    private static int hash(Store state, long revision) {
        Hasher hasher = Hashing.crc32c().newHasher();
        RangeRequestEvaluator.keysAt(state, revision).values().forEach(key -> hasher.putBytes(key.toByteArray()));
        return hasher.hash().asInt();
    }

    @Override
    public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> call) {
        GrpcReplies.read(call, node.readLinearizable(), state -> {
            long revision = request.getRevision();
            if (revision > 0
                    && revision <= state.compactedRevision()) { // etcd also rejects the compaction revision itself.
                throw EtcdError.COMPACTED.refusal();
            }
            return HashKVResponse.newBuilder()
                    .setHeader(node.header(state))
                    .setHash(hash(state, revision))
                    .setCompactRevision(state.compactedRevision())
                    .build();
        });
    }

    @Override
    public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> call) {
        GrpcReplies.reply(call, () -> {
            Member target = node.members().all().stream()
                    .filter(member -> member.getID() == request.getTargetID())
                    .findFirst()
                    .orElseThrow(EtcdError.BAD_TRANSFEREE::refusal);
            NodeId successor = new NodeId(target.getName());
            return node.queryStatus()
                    .thenCompose(replica -> replica.group().leader().equals(Optional.of(successor))
                            ? CompletableFuture.completedFuture(TransferOutcome.Result.TRANSFERRED)
                            : node.raft()
                                    .operations()
                                    .transferLeadership(RevisionedStore.NAME, Optional.of(successor), TRANSFER_TIMEOUT)
                                    .thenApply(TransferOutcome::result))
                    .thenApply(result -> switch (result) {
                        case TRANSFERRED -> MoveLeaderResponse.getDefaultInstance();
                        case NOT_LEADER -> throw EtcdError.NOT_LEADER.refusal();
                        case ABANDONED, NO_SUCCESSOR -> throw EtcdError.TRANSFER_FAILED.refusal();
                    });
        });
    }
}
