package org.uitto.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.InstallSnapshot;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.core.RoleState.Candidate;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.RoleState.OwnDisk;
import org.uitto.core.RoleState.ReadRounds;
import org.uitto.core.RoleState.Transfers;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.TermAndVote;

/** The rules of a candidate (paper §5.2). */
@InternalApi
public final class CandidateRules extends Rules<Candidate> {
    /** Creates the rules for a node in {@code state}. */
    public CandidateRules(NodeView node, Candidate state, long nowNanos) {
        super(node, state, nowNanos);
    }

    @Override
    Transition persisted(LogPosition last, TermAndVote saved) {
        // The candidate's own vote counts like any other: only once it is durable.
        return saved.equals(state.current()) ? countVote(node.self()) : Transition.to(state);
    }

    @Override
    public Transition onRequestVoteReply(RequestVoteReply reply) {
        return reply.granted() && node.hasExpectedStorage(reply.from())
                ? countVote(reply.from())
                : Transition.to(state);
    }

    private Transition countVote(NodeId voter) {
        Set<NodeId> granted = new TreeSet<>(state.granted());
        granted.add(voter);
        boolean knowsVersion = node.log().configurationIndex() > 0
                || ProtocolUpgradeRules.initialVersion(node, state.term()).isPresent();
        return node.configuration().isQuorum(granted) && knowsVersion
                ? becomeLeader()
                : Transition.to(new Candidate(state.current(), state.commitIndex(), granted));
    }

    /** Starts the term with an entry of its own, whose commit also commits all earlier entries (paper §8). */
    private Transition becomeLeader() {
        LogPosition last = node.log().last();
        LogPosition noOp = new LogPosition(state.term(), last.index() + 1);
        Map<NodeId, Progress> progress =
                peers().collect(Collectors.toMap(peer -> peer, _ -> Progress.probing(noOp.index(), nowNanos)));
        // The vote was written after the whole log, so the log is durable by now.
        Leader leader = new Leader(
                state.current(),
                state.commitIndex(),
                node.self(),
                noOp.index(),
                new OwnDisk(last.index(), nowNanos),
                progress,
                ReadRounds.NONE,
                Transfers.NONE,
                false);
        List<EntryBatch> entries = new ArrayList<>(List.of(new EntryBatch(noOp, firstEntryOfTerm())));
        ProtocolUpgradeRules.raise(node)
                .ifPresent(raised -> entries.add(new EntryBatch(
                        new LogPosition(state.term(), noOp.index() + 1),
                        Payloads.single(EntryKind.CONFIGURATION, raised.toBytes()))));
        return Transition.to(leader).write(new EntriesAppended(last, entries));
    }

    /**
     * Returns the first entry of the term, which records the group identity. The first leader of a group appends the
     * configuration instead, because from then on the log defines the membership; the identity follows with its first
     * heartbeat.
     */
    private Payloads firstEntryOfTerm() {
        if (node.log().configurationIndex() > 0) {
            return new GroupIdentityRules(node)
                    .known()
                    .map(GroupIdentity::toEntry)
                    .orElseGet(() -> Payloads.single(EntryKind.NO_OP, new byte[0]));
        }
        StorageRecord record = node.storages().record();
        Configuration configuration = node.configuration()
                .with(node.self(), record.own())
                .speaking(
                        ProtocolUpgradeRules.initialVersion(node, state.term()).orElseThrow());
        for (Map.Entry<NodeId, StorageId> peer : record.peers().entrySet()) {
            if (configuration.voters().contains(peer.getKey())) {
                configuration = configuration.with(peer.getKey(), peer.getValue());
            }
        }
        return Payloads.single(EntryKind.CONFIGURATION, configuration.toBytes());
    }

    @Override
    public Transition onAppendEntries(AppendEntries request) {
        return new FollowerRules(node, asFollower(), nowNanos).onAppendEntries(request);
    }

    @Override
    public Transition onHeartbeat(Heartbeat heartbeat) {
        return new FollowerRules(node, asFollower(), nowNanos).onHeartbeat(heartbeat);
    }

    @Override
    public Transition onInstallSnapshot(InstallSnapshot offer) {
        return new FollowerRules(node, asFollower(), nowNanos).onInstallSnapshot(offer);
    }
}
