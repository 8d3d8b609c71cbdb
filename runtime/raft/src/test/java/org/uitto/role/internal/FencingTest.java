package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.role.internal.NodeFixture.A;
import static org.uitto.role.internal.NodeFixture.B;
import static org.uitto.role.internal.NodeFixture.C;
import static org.uitto.role.internal.NodeFixture.GROUP;
import static org.uitto.role.internal.NodeFixture.storageOf;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.NodeId;
import org.uitto.log.StorageRecord;
import org.uitto.log.store.LogMutations;
import org.uitto.log.store.LogStore;
import org.uitto.role.GroupStatus;

/** The reaction of one node to the leaders of other groups that have the name of its own. */
class FencingTest {
    private static final GroupIdentity OURS = new GroupIdentity(1);
    private static final GroupIdentity THEIRS = new GroupIdentity(2);
    private static final StorageRecord RECORD = StorageRecord.initial(storageOf(A))
            .withAdmission(StorageRecord.Admission.BY_THE_LOG)
            .withGroup(OURS);

    private static Heartbeat heartbeat(NodeId leader, long term) {
        return new Heartbeat(term, leader, 0, 0, false);
    }

    /** Returns the identity with which a node that has {@code record} replies to b, the leader of another group. */
    private static SenderGroupAndVersion replyToB(StorageRecord record) {
        try (NodeFixture bench = new NodeFixture(A, B, C)) {
            bench.journal.stored(
                    LogStore.persistenceId(GROUP, A, 1), List.of(new LogMutations(List.of(new StorageSaved(record)))));
            bench.start().recovered().receive(heartbeat(B, 1), THEIRS);
            bench.status();
            return bench.lastSenderInfo.getOrDefault(B, SenderGroupAndVersion.SILENT);
        }
    }

    @Test
    void aRestoredNodeDoesNotTellTheClusterOfItsBackupToHalt() {
        assertEquals(
                SenderGroupAndVersion.declaring(Optional.of(OURS)), replyToB(RECORD.withLost(List.of(storageOf(B)))));
    }

    @Test
    void aRecoveredNodeTellsALostNodeToHalt() {
        assertEquals(
                SenderGroupAndVersion.declaring(Optional.of(GroupIdentity.fencing(storageOf(B)))),
                replyToB(RECORD.withFenced(List.of(storageOf(B)))));
    }

    /** Starts node a with an empty log and no identity. */
    private static NodeFixture withoutData(NodeId... voters) {
        NodeFixture node = new NodeFixture(voters);
        node.journal.stored(
                LogStore.persistenceId(GROUP, A, 1),
                List.of(new LogMutations(List.of(new StorageSaved(StorageRecord.initial(storageOf(A)))))));
        return node.start().recovered();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFencedNodeWithoutDataCanJoinTheRecoveredGroup(boolean isMember) {
        try (NodeFixture node = isMember ? withoutData(A, B, C) : withoutData(B, C)) {
            node.receive(heartbeat(B, 2), GroupIdentity.fencing(storageOf(A)));
            node.receive(heartbeat(B, 3), THEIRS);

            GroupStatus status = node.status();
            assertEquals(GroupStatus.Role.NEWCOMER, status.role());
            assertEquals(Optional.of(B), status.leader());
        }
    }

    @Test
    void aFencedNodeWithDataHalts() {
        try (NodeFixture node = new NodeFixture(A, B, C).withStored().start().recovered()) {
            node.receive(heartbeat(B, 2), GroupIdentity.fencing(storageOf(A)));

            assertEquals(GroupStatus.Role.HALTED, node.status().role());
        }
    }

    @Test
    void anEmptyNodeFollowsTheLeadersOfOneGroupOnly() {
        try (NodeFixture bench = new NodeFixture(A, B, C).start().recovered()) {
            bench.receive(heartbeat(B, 2), OURS);
            bench.receive(heartbeat(C, 1_000_000), THEIRS);

            GroupStatus status = bench.status();
            assertEquals(2, status.term());
            assertEquals(Optional.of(B), status.leader());
        }
    }
}
