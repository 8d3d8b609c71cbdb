package org.uitto.role;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.core.RoleState;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;

/**
 * The status of one node's replica of a group.
 *
 * @param incarnation the number of times that the node has started; 0 during recovery
 * @param votedFor the node that it voted for in {@code term}, possibly itself
 * @param leader the leader of {@code term}, if known
 * @param log the status of its log
 * @param disk the status of its writes
 * @param configuration the newest configuration in its log, committed or not
 * @param configurationIndex the index of that configuration; 0 while it comes from the settings
 * @param peers on the leader, the status of the other members, ordered by id; otherwise empty
 * @param transferTarget the target of the leadership transfer in progress, if any
 * @param quiescent whether the group is idle and has stopped sending heartbeats, see {@link org.uitto.core.Quiescent}
 * @param trouble an error message for the operator: why the replica does not participate, or what else is wrong with it
 * @param version the protocol version that the node supports; the version that the group has agreed on is in
 *     {@code configuration}
 * @param nameConflict whether {@code trouble} reports that another group with the same name is running
 */
public record GroupStatus(
        GroupId group,
        NodeId node,
        long incarnation,
        Role role,
        long term,
        Optional<NodeId> votedFor,
        Optional<NodeId> leader,
        LogStatus log,
        DiskStatus disk,
        Configuration configuration,
        long configurationIndex,
        List<PeerStatus> peers,
        Optional<NodeId> transferTarget,
        boolean quiescent,
        Optional<String> trouble,
        int version,
        boolean nameConflict)
        implements NoSerializationVerificationNeeded {
    /**
     * The role of a node in a group. {@code NEWCOMER} is a node that is bootstrapping or rejoining and does not vote
     * yet.
     */
    public enum Role {
        RECOVERING,
        NEWCOMER,
        FOLLOWER,
        PRE_CANDIDATE,
        CANDIDATE,
        LEADER,
        HALTED;

        /**
         * Returns the role that the status reports for {@code state}.
         *
         * @hidden
         */
        @InternalApi
        public static Role of(RoleState state) {
            return switch (state) {
                case RoleState.Follower _ -> FOLLOWER;
                case RoleState.Newcomer _ -> NEWCOMER;
                case RoleState.PreCandidate _ -> PRE_CANDIDATE;
                case RoleState.Candidate _ -> CANDIDATE;
                case RoleState.Leader _ -> LEADER;
            };
        }
    }

    public GroupStatus {
        peers = List.copyOf(peers);
    }

    /** Returns the position of the last log entry. */
    public LogPosition lastLog() {
        return log.last();
    }

    /** Returns the last index known to be committed. */
    public long commitIndex() {
        return log.commitIndex();
    }

    /** Returns a copy with an error message, for a replica that participates despite the error. */
    public GroupStatus withTrouble(String words) {
        return withTrouble(words, false);
    }

    /** Returns a copy with an error message, which may report a {@linkplain #nameConflict name conflict}. */
    public GroupStatus withTrouble(String words, boolean isNameConflict) {
        return new GroupStatus(
                group,
                node,
                incarnation,
                role,
                term,
                votedFor,
                leader,
                log,
                disk,
                configuration,
                configurationIndex,
                peers,
                transferTarget,
                quiescent,
                Optional.of(words),
                version,
                isNameConflict);
    }

    /** Returns a copy with all durations set to 0, so that two statuses differ only if something has happened. */
    public GroupStatus withoutTimes() {
        return new GroupStatus(
                group,
                node,
                incarnation,
                role,
                term,
                votedFor,
                leader,
                log,
                new DiskStatus(disk.writesUnderWay(), 0, disk.writeCount()),
                configuration,
                configurationIndex,
                peers.stream().map(PeerStatus::withoutTimes).toList(),
                transferTarget,
                quiescent,
                trouble,
                version,
                nameConflict);
    }
}
