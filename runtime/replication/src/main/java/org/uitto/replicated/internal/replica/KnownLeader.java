package org.uitto.replicated.internal.replica;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.Lineage;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;
import org.uitto.replicated.internal.session.ReplyBatcher;

/** The leader as this replica knows it. Tells proxies where it is, and redirects their commands. Not thread-safe. */
final class KnownLeader {

    private final ReplicaSetup setup;
    private final ReplyBatcher replies;
    private final LeaderNotifier watch = new LeaderNotifier();

    private long term;
    private Optional<NodeId> leader = Optional.empty();
    private Lineage lineage = Lineage.UNKNOWN;

    KnownLeader(ReplicaSetup setup, ReplyBatcher replies) {
        this.setup = setup;
        this.replies = replies;
    }

    /** Notifies the proxies that the group has the latest {@link LeaderInfo#keyVersion}. */
    void onUpgraded() {
        watch.onUpgraded(leaderIs());
    }

    /** Sets the lineage that proxies receive together with the leader. */
    void updateLineage(Lineage confirmed) {
        if (confirmed.currentId() != lineage.currentId()) {
            lineage = confirmed;
            watch.sendLineage(leaderIs());
        }
    }

    /** Returns the latest known term. */
    long term() {
        return term;
    }

    /** Returns the leader of that term; empty if it is unknown, or is this node and cannot serve. */
    Optional<NodeId> node() {
        return leader;
    }

    /** Returns the leader if it is another node. */
    Optional<NodeId> other() {
        return leader.filter(node -> !node.equals(setup.self()));
    }

    boolean isThisNode() {
        return leader.isPresent() && other().isEmpty();
    }

    /** Records the leader, and notifies the proxies if there is one. */
    void onLeaderChanged(long newTerm, Optional<NodeId> newLeader) {
        term = newTerm;
        leader = newLeader;
        if (leader.isPresent()) {
            watch.send(leaderIs());
        }
    }

    /** Refuses commands that were not handled, and are therefore safe to retry. */
    void refuse(CommandBatch batch) {
        BatchHeader header = batch.header();
        for (int i = 0; i < batch.payload().count(); i++) {
            replies.add(
                    batch.proxy(),
                    new Failed(
                            header.firstNumber() + i,
                            header.attempt(),
                            Failure.NOT_LEADER,
                            "This node is not the leader of term " + header.term()));
        }
        replies.send();
        sendLeaderInfo(batch.proxy()); // After the replies, because a refusal makes the proxy forget its leader.
    }

    /** Replies with the current leader, and notifies the proxy of the next leader change. */
    void onLeaderQuery(GetLeader request) {
        sendLeaderInfo(request.replyTo());
        watch.add(request.replyTo());
    }

    void sendLeaderInfo(ActorRef<ProxyInput> proxy) {
        watch.send(proxy, leaderIs());
    }

    private LeaderInfo leaderIs() {
        return new LeaderInfo(
                term,
                leader.flatMap(setup.contactOf()),
                setup.contacts().get(),
                true,
                Optional.of(lineage),
                setup.version().get());
    }
}
