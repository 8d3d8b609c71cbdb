package org.uitto.core;

import static java.util.Objects.requireNonNull;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.PeerMessage.HelloReply;
import org.uitto.core.RoleState.Follower;
import org.uitto.core.RoleState.Newcomer;
import org.uitto.core.Transition.ElectionTimer;
import org.uitto.log.Configuration;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.StorageRecord.Admission;
import org.uitto.log.internal.NodeIncarnation;

/**
 * Detects lost, replaced and rolled-back disks. Not in the paper, which assumes stable storage. A node whose disk comes
 * back empty or stale would vote and acknowledge in violation of its earlier promises. So each storage has an id, which
 * a node announces to its peers in a hello. The node votes only if they know it by that id; otherwise it must rejoin,
 * see {@link NewcomerRules}. The leader's side is in {@link LeaderRejoinRules}.
 *
 * <p>A peer may confirm a first storage although its log already names that storage. Refusing would block a group whose
 * first leader loses its disk early.
 *
 * @param node the view of this node
 * @param state the state before the decision
 */
record StorageRules(NodeView node, RoleState state) {
    /**
     * Adds to {@code transition} any change of this node's voting status, and the group identity once it is known. Uses
     * the commit index from before the transition, whose writes are not in the log yet.
     */
    Transition check(Transition transition) {
        return new GroupIdentityRules(node).recordIdentity(state, updateVotingStatus(transition));
    }

    private Transition updateVotingStatus(Transition transition) {
        Optional<StorageId> expected =
                node.log().configurationAt(state.commitIndex()).flatMap(known -> known.storageOf(node.self()));
        if (expected.isEmpty()) {
            return transition;
        }
        Optional<StorageId> own = Optional.of(recordAfter(transition).own());
        if (transition.next() instanceof Newcomer) {
            return expected.equals(own) ? admit(transition, Admission.BY_THE_LOG) : transition;
        }
        // The commit index is low after a restart: the entry that admitted this storage may come later in the log.
        boolean named = expected.equals(own) || lastAdmittedStorage().equals(own);
        // Otherwise another storage of this node was admitted since: this one is stale, perhaps a restored copy.
        return named ? transition : startRejoining(transition);
    }

    /** The newest configuration names no storage of a node that was removed, or has just been added again. */
    private Optional<StorageId> lastAdmittedStorage() {
        return node.log()
                .configurations()
                .flatMap(known -> known.storageOf(node.self()).stream())
                .reduce((_, later) -> later);
    }

    /** Changes {@code transition}, which ends in the rejoining role, so that this node becomes a regular follower. */
    Transition admit(Transition transition, Admission admission) {
        Newcomer newcomer = (Newcomer) transition.next();
        return transition
                .next(new Follower(newcomer.current(), newcomer.commitIndex(), newcomer.contact()))
                .write(new StorageSaved(recordAfter(transition).withAdmission(admission)));
    }

    /**
     * Changes {@code transition} so that this node rejoins with a new storage id, since the old id stands for data that
     * it no longer has.
     */
    Transition startRejoining(Transition transition) {
        RoleState next = transition.next();
        StorageRecord renamed =
                recordAfter(transition).withNewStorageId(node.storages().unusedName());
        return transition
                .next(new Newcomer(next.current(), next.commitIndex(), Optional.empty(), Set.of()))
                .write(new StorageSaved(renamed))
                .timer(ElectionTimer.RESTART);
    }

    /** Returns the storage record as it will be after {@code transition}. */
    StorageRecord recordAfter(Transition transition) {
        StorageRecord record = node.storages().record();
        for (LogMutation mutation : transition.writes()) {
            record = mutation instanceof StorageSaved saved ? saved.value() : record;
        }
        return record;
    }

    /** Returns the hello that announces this incarnation. */
    PeerMessage hello() {
        return new Hello(state.term(), node.self(), node.storages().ownStart());
    }

    /**
     * Tells a peer whether its storage is the first that this node has seen of it. All configurations in the log are
     * searched for other storages, because the newest, which may be uncommitted, may already name the announced one. A
     * peer that is not a member in this node's configuration, even the initial one, gets no confirmation: nodes that
     * only some settings name could otherwise form a second majority. A node that has itself rejoined confirms nothing
     * either, since it does not know what its earlier storage has seen.
     */
    Transition onHello(Hello hello) {
        NodeId peer = hello.from();
        StorageId announced = hello.start().storage();
        StorageRecord record = node.storages().record().withPeerIfAbsent(peer, announced);
        StorageId first = requireNonNull(record.peers().get(peer));
        StorageId known = node.log()
                .configurations()
                .flatMap(configuration -> configuration.storageOf(peer).stream())
                .filter(named -> !named.equals(announced))
                .findFirst()
                .orElse(first);
        boolean forgotten = node.storages().hasForgotten(hello.start());
        Transition recorded = record.equals(node.storages().record())
                ? Transition.to(state)
                : Transition.to(state).write(new StorageSaved(record));
        Configuration members = node.configuration();
        boolean isNonMember = !members.members().isEmpty() && !members.isMember(peer);
        boolean hasIncompleteRecord = record.admission() == Admission.BY_THE_LOG && known.equals(announced);
        return (!isNonMember && !hasIncompleteRecord) || forgotten
                ? recorded.sendOnceDurable(
                        peer, new HelloReply(state.term(), node.self(), hello.start(), known, forgotten))
                : recorded;
    }

    /** Handles a peer's report of the storage id that it has on record for this node. */
    Transition onHelloReply(HelloReply reply) {
        if (!reply.start().equals(node.storages().ownStart())) {
            return Transition.to(state); // Refers to an earlier incarnation or an earlier id of this storage.
        } else if (reply.forgotten()) {
            return startRejoining(Transition.to(state));
        }
        boolean isFirst = reply.known().equals(reply.start().storage());
        return isFirst && state instanceof Newcomer newcomer
                ? firstSeenBy(reply.from(), newcomer)
                : Transition.to(state);
    }

    /**
     * Records that {@code peer} has seen no earlier storage of this node. Once all peers confirm that, no earlier
     * storage has participated.
     */
    private Transition firstSeenBy(NodeId peer, Newcomer newcomer) {
        Set<NodeId> confirmedBy = new TreeSet<>(newcomer.confirmedBy());
        confirmedBy.add(peer);
        Transition transition = Transition.to(
                new Newcomer(newcomer.current(), newcomer.commitIndex(), newcomer.contact(), confirmedBy));
        // A member that was added later is admitted only by the leader: no peer has seen it before.
        return node.initial().isVoter(node.self())
                        && confirmedBy.containsAll(node.configuration().peersOf(node.self()))
                ? admit(transition, Admission.FIRST)
                : transition;
    }

    /**
     * Handles a message from {@code start}, a superseded incarnation of {@code peer}. If the cause is a rolled-back
     * disk, the peer is notified, because it cannot detect that itself.
     */
    Transition onStaleIncarnation(NodeId peer, NodeIncarnation start) {
        return node.storages().hasForgotten(start)
                ? Transition.to(state)
                        .sendNow(peer, new HelloReply(state.term(), node.self(), start, start.storage(), true))
                : Transition.to(state);
    }
}
