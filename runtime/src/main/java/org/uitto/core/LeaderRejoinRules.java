package org.uitto.core;

import org.uitto.core.PeerMessage.Conflict;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.PeerMessage.HelloReply;
import org.uitto.core.Progress.Trust;
import org.uitto.core.RoleState.Leader;
import org.uitto.log.NodeId;

/**
 * What a leader makes of followers that have started anew, perhaps on another disk or on one that has lost something, until they have their say
 * again: it writes their storage into the configuration, see {@link Membership#admitting}. The other side is {@link StorageRules}.
 *
 * @param node what the leader may look at
 * @param leader what it knows
 * @param nowNanos on its monotonic clock
 */
record LeaderRejoinRules(NodeView node, Leader leader, long nowNanos) {
    /** Of a follower of which nothing is known any more: it is asked for the last entry, also if none is to come. */
    Progress unknown(Trust trust) {
        return Progress.probing(node.log().last().index(), nowNanos).trust(trust);
    }

    /**
     * {@code peer} has started anew: what was under way to it is lost.
     *
     * @param elsewhere whether it did so on another storage, of which nothing is known yet
     */
    Leader restarted(NodeId peer, boolean elsewhere) {
        return leader.progressOf(peer)
                .map(known -> leader.withProgress(
                        peer,
                        elsewhere ? unknown(Trust.NEWCOMER) : known.resent().restarted()))
                .orElse(leader);
    }

    /** Whether a follower refuses what it acknowledged before its last start: its disk was set back. */
    boolean hasForgotten(Progress progress, Conflict conflict) {
        return progress.trust() == Trust.RESTARTED && conflict.prevIndex() <= progress.matchIndex();
    }

    /** Tells {@code peer} that its disk was set back, which it does not know, and trusts it no more. */
    Transition forgotten(NodeId peer) {
        Transition transition = Transition.to(leader.withProgress(peer, unknown(Trust.FORGETFUL)));
        return node.storages()
                .latestStart(peer)
                .map(start -> transition.sendNow(
                        peer, new HelloReply(leader.term(), node.self(), start, start.storage(), true)))
                .orElse(transition);
    }

    /** A newcomer does not answer heartbeats. One that does has its say now: it is asked for the last entry, to say so. */
    Leader recalled(NodeId peer, Progress known) {
        boolean saysNothing = known.trust() == Trust.NEWCOMER
                && node.isOnItsStorage(peer)
                && known.inFlight().isEmpty();
        return saysNothing ? leader.withProgress(peer, unknown(Trust.NEWCOMER)) : leader;
    }

    /** Whether a newcomer, which greets as long as it is one, waits to be taken in, and has stored something. */
    boolean isAwaitedBy(Hello hello) {
        return leader.progressOf(hello.from())
                        .filter(known -> known.trust() == Trust.NEWCOMER && known.matchIndex() > 0)
                        .isPresent()
                && node.storages()
                        .latestStart(hello.from())
                        .filter(hello.start()::equals)
                        .isPresent();
    }
}
