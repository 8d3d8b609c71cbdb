package org.uitto.samples.etcd;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberAddResponse;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberPromoteResponse;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberRemoveResponse;
import io.etcd.jetcd.api.MemberUpdateRequest;
import io.etcd.jetcd.api.MemberUpdateResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

/**
 * The read-only part of etcd's {@code Cluster} service; membership is changed with Uitto's {@code members} command. It
 * uses the same protobuf library as {@link ElectionService}, because the other one lacks some methods.
 */
final class ClusterService extends ClusterGrpc.ClusterImplBase {
    private final EtcdNode node;

    ClusterService(EtcdNode node) {
        this.node = node;
    }

    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> call) {
        // The list comes from the configuration, so it needs no leader. As in etcd, the header has no revision.
        MemberListResponse.Builder response =
                MemberListResponse.newBuilder().setHeader(GrpcReplies.convert(ResponseHeader.parser(), node.header(0)));
        node.members().all().forEach(member -> response.addMembers(GrpcReplies.convert(Member.parser(), member)));
        call.onNext(response.build());
        call.onCompleted();
    }

    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> call) {
        refuse(call);
    }

    @Override
    public void memberRemove(MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> call) {
        refuse(call, request.getID());
    }

    @Override
    public void memberUpdate(MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> call) {
        refuse(call, request.getID());
    }

    /** There are no learners in the list. */
    @Override
    public void memberPromote(MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> call) {
        EtcdError error = isMember(request.getID()) ? EtcdError.MEMBER_NOT_LEARNER : EtcdError.MEMBER_NOT_FOUND;
        call.onError(error.status().asRuntimeException());
    }

    private boolean isMember(long id) {
        return node.members().all().stream().anyMatch(member -> member.getID() == id);
    }

    private void refuse(StreamObserver<?> call, long id) {
        if (isMember(id)) {
            refuse(call);
        } else {
            call.onError(EtcdError.MEMBER_NOT_FOUND.status().asRuntimeException());
        }
    }

    private static void refuse(StreamObserver<?> call) {
        call.onError(Status.UNIMPLEMENTED
                .withDescription(
                        "membership changes through etcd's API are not supported: use Uitto's command \"members\"")
                .asRuntimeException());
    }
}
