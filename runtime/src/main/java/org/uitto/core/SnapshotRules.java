package org.uitto.core;

import java.util.Optional;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.RoleState.Follower;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.RoleState.LeaderContact;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.SnapshotInstalled;
import org.uitto.log.LogPosition;
import org.uitto.log.internal.StoredSnapshot;

/**
 * What a node does with a snapshot that is stored, whole, on its disk (paper §7 and Figure 13).
 *
 * @param node what a node may look at
 * @param state what it knows as it decides
 */
record SnapshotRules(NodeView node, RoleState state) {
    /**
     * A snapshot of this node's own state is stored: the log need not begin at the beginning any more. A part of what the snapshot has is kept
     * for followers that lag a little.
     */
    Transition saved(StoredSnapshot snapshot) {
        long index = snapshot.position().index();
        if (!isNews(snapshot) || index > state.commitIndex() || !node.log().contains(snapshot.position())) {
            return Transition.to(state); // A newer one came from a leader meanwhile.
        }
        return compacted(snapshot);
    }

    /** A snapshot that takes the place of this node's own, whose state has gone wrong. The log is right and goes on behind it. */
    Transition stateFetched(StoredSnapshot snapshot) {
        LogPosition position = snapshot.position();
        boolean isOlder = node.log()
                .snapshot()
                .filter(own -> own.position().index() > position.index())
                .isPresent();
        if (state instanceof Leader || isOlder || !node.log().contains(position)) {
            return Transition.to(state);
        }
        return compacted(snapshot);
    }

    private Transition compacted(StoredSnapshot snapshot) {
        long index = snapshot.position().index();
        long baseIndex = node.log().indexBeforeBytes(index, node.limits().retainedLogBytes());
        // Whose log this is may be said in what goes now.
        return new GroupIdentityRules(node)
                .recordIdentity(state, Transition.to(state))
                .write(new PrefixCompacted(snapshot, node.log().positionAt(baseIndex)));
    }

    /**
     * A snapshot that a leader has offered is here (Figure 13).
     *
     * @param contact the leader that this node follows, if it is a follower
     */
    Transition fetched(StoredSnapshot snapshot, Optional<LeaderContact> contact) {
        LogPosition position = snapshot.position();
        if (position.index() <= state.commitIndex()) {
            return Transition.to(state); // Entries have come faster.
        }
        // Whoever still asked for votes with the log that goes now had better not get them.
        Follower next = new Follower(state.current(), position.index(), contact);
        Transition transition = Transition.to(next)
                .write(
                        node.log().contains(position)
                                ? new PrefixCompacted(snapshot, position) // Rule 6: what follows is kept.
                                : new SnapshotInstalled(snapshot)); // Rule 7: nothing of this log is.
        return next.leader()
                .map(leader -> transition.sendOnceDurable(
                        leader, new AppendEntriesReply(state.term(), node.self(), new Matched(position.index()))))
                .orElse(transition);
    }

    private boolean isNews(StoredSnapshot snapshot) {
        return node.log()
                .snapshot()
                .filter(known -> known.position().index() >= snapshot.position().index())
                .isEmpty();
    }
}
