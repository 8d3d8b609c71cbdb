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
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.internal.StorageRecord;
import org.uitto.log.internal.StorageRecord.Admission;

/**
 * Lost, replaced and set back disks. Not in the paper, where what is on a disk stays there. A node whose disk comes back empty, or old, would vote
 * and acknowledge as if it had never promised anything. So each storage has a name; a node greets its peers with it, and has a say only if they
 * know it by that name: else it is a newcomer, see {@link NewcomerRules}. What a leader makes of its followers' storages is in {@link
 * LeaderRejoinRules}.
 *
 * @param node what a node may look at
 * @param state what it knows as it decides
 */
record StorageRules(NodeView node, RoleState state) {
    /**
     * After {@code transition}, going by what was known to be committed before it, for what it writes is not in the log yet: whether this node's
     * own word counts, and whose log this is.
     */
    Transition judged(Transition transition) {
        return new GroupIdentityRules(node).recordIdentity(state, withOrWithoutSay(transition));
    }

    private Transition withOrWithoutSay(Transition transition) {
        Optional<StorageId> counts =
                node.log().configurationAt(state.commitIndex()).flatMap(known -> known.storageOf(node.self()));
        if (counts.isEmpty()) {
            return transition;
        }
        Optional<StorageId> own = Optional.of(recordAfter(transition).own());
        if (transition.next() instanceof Newcomer) {
            return counts.equals(own) ? admitted(transition, Admission.BY_THE_LOG) : transition;
        }
        // After a start little is known to be committed: what admitted this storage may come later in the log.
        boolean named = counts.equals(own)
                || node.configuration().storageOf(node.self()).equals(own);
        // If not, another of the same node was admitted since: this is of old, perhaps a copy that was put back.
        return named ? transition : asNewcomer(transition);
    }

    /** After {@code transition}, which leaves this node a newcomer, as one whose word counts. */
    Transition admitted(Transition transition, Admission admission) {
        Newcomer newcomer = (Newcomer) transition.next();
        return transition
                .next(new Follower(newcomer.current(), newcomer.commitIndex(), newcomer.contact()))
                .write(new StorageSaved(recordAfter(transition).as(admission)));
    }

    /** After {@code transition}, as one whose word does not count, under a new name: the old one stands for more. */
    private Transition asNewcomer(Transition transition) {
        RoleState next = transition.next();
        StorageRecord renamed = recordAfter(transition).renamed(node.storages().unusedName());
        return transition
                .next(new Newcomer(next.current(), next.commitIndex(), Optional.empty(), Set.of()))
                .write(new StorageSaved(renamed))
                .timer(ElectionTimer.RESTART);
    }

    /** What this node will remember of storages once {@code transition} is done. */
    StorageRecord recordAfter(Transition transition) {
        StorageRecord record = node.storages().record();
        for (LogMutation mutation : transition.writes()) {
            record = mutation instanceof StorageSaved saved ? saved.value() : record;
        }
        return record;
    }

    /** Shows this start of this node. */
    PeerMessage hello() {
        return new Hello(state.term(), node.self(), node.storages().ownStart());
    }

    /**
     * Tells a peer whether it shows its first storage. Other storages of it may be known from any configuration in the log: the
     * newest, which may not be committed, may name the one that it shows in the place of another. Nothing is confirmed to one
     * that takes no part as far as this node knows, be it by its settings: those whom only some settings name could else be a majority beside
     * that of the others. Nor is it by one whose own storage has come later: what an earlier one has seen it does not know.
     */
    Transition onHello(Hello hello) {
        NodeId peer = hello.from();
        StorageId shown = hello.start().storage();
        StorageRecord record = node.storages().record().knowing(peer, shown);
        StorageId first = requireNonNull(record.peers().get(peer));
        StorageId known = node.log()
                .configurations()
                .flatMap(configuration -> configuration.storageOf(peer).stream())
                .filter(named -> !named.equals(shown))
                .findFirst()
                .orElse(first);
        boolean forgotten = node.storages().hasForgotten(hello.start());
        Transition noted = record.equals(node.storages().record())
                ? Transition.to(state)
                : Transition.to(state).write(new StorageSaved(record));
        Configuration members = node.configuration();
        boolean takesNoPart = !members.members().isEmpty() && !members.isMember(peer);
        boolean mayKnowTooLittle = record.admission() == Admission.BY_THE_LOG && known.equals(shown);
        return (!takesNoPart && !mayKnowTooLittle) || forgotten
                ? noted.sendOnceDurable(
                        peer, new HelloReply(state.term(), node.self(), hello.start(), known, forgotten))
                : noted;
    }

    /** A peer has said by which name it knows this node's storage. */
    Transition onHelloReply(HelloReply reply) {
        if (!reply.start().equals(node.storages().ownStart())) {
            return Transition.to(state); // About an earlier start, or another name of this storage.
        } else if (reply.forgotten()) {
            return asNewcomer(Transition.to(state));
        }
        boolean isFirst = reply.known().equals(reply.start().storage());
        return isFirst && state instanceof Newcomer newcomer
                ? firstSeenBy(reply.from(), newcomer)
                : Transition.to(state);
    }

    /** {@code peer} has seen no earlier storage of this node. Once no peer has, there was none that has taken part. */
    private Transition firstSeenBy(NodeId peer, Newcomer newcomer) {
        Set<NodeId> confirmedBy = new TreeSet<>(newcomer.confirmedBy());
        confirmedBy.add(peer);
        Transition transition = Transition.to(
                new Newcomer(newcomer.current(), newcomer.commitIndex(), newcomer.contact(), confirmedBy));
        // One that was added later is let in by the leader alone: nobody has seen it before.
        return node.initial().isVoter(node.self())
                        && confirmedBy.containsAll(node.configuration().peersOf(node.self()))
                ? admitted(transition, Admission.FIRST)
                : transition;
    }

    /**
     * {@code peer} has said something in {@code start}, which does not count, for another came later. If that is since its disk was set
     * back, it does not know it.
     */
    Transition onBygone(NodeId peer, NodeIncarnation start) {
        return node.storages().hasForgotten(start)
                ? Transition.to(state)
                        .sendNow(peer, new HelloReply(state.term(), node.self(), start, start.storage(), true))
                : Transition.to(state);
    }
}
