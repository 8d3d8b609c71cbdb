package org.uitto.laboratory.simulate.chain;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.uitto.laboratory.simulate.chain.HashChain.Event;
import org.uitto.laboratory.simulate.chain.HashChain.Receipt;
import org.uitto.laboratory.simulate.chain.HashChain.State;
import org.uitto.laboratory.simulate.chain.HashChain.Version;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.LogHistories;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/** Checks the replies and events of a {@link HashChain} across restores and recoveries, after which a group has several logs. */
final class LedgerChecker {
    private final EntityCluster cluster;
    private final LogHistories histories;
    /** Every event that any node has applied, committed or not, by the hash after it. The events form a tree. */
    private final Map<Long, Event> events = new HashMap<>();

    /** The hashes after the events of each command; one command has several if a leader's uncommitted event was lost. */
    private final Map<Integer, Set<Long>> hashesByCommand = new HashMap<>();
    /** The latest acknowledged version of each entity, by history. */
    private final Map<Integer, Map<String, Version>> acknowledged = new HashMap<>();

    private final Set<Integer> refused = new HashSet<>();
    private final Set<NodeId> toCorrupt = new HashSet<>();
    private int handlingHistory;
    private long timerCount;
    private int acknowledgedCount;

    LedgerChecker(EntityCluster cluster) {
        this.cluster = cluster;
        this.histories = cluster.histories();
    }

    /** Requires the current history to contain {@code versions}. */
    void inherit(Map<String, Version> versions) {
        acknowledged.put(histories.current(), new TreeMap<>(versions));
    }

    /** Checks an event that {@code node} applies to a ledger with the hash {@code head}. */
    private void applied(NodeId node, long head, Event event) {
        cluster.require(
                event.previous().hash() == head,
                "An event was applied to another state than its command handler saw",
                node,
                event,
                head);
        if (events.putIfAbsent(event.hash(), event) == null
                && event.id() != HashChain.TICK
                && !(event instanceof Event.Expired)) {
            Set<Long> others = hashesByCommand.computeIfAbsent(event.id(), _ -> new HashSet<>());
            cluster.require(
                    others.isEmpty() || Collections.disjoint(others, chainOf(head)),
                    "A command took effect twice",
                    node + " applies command " + event.id() + " again");
            others.add(event.hash());
        }
    }

    /** Returns {@code head} and the hashes of all earlier states of that ledger. */
    Set<Long> chainOf(long head) {
        Set<Long> chain = new HashSet<>(Set.of(head));
        for (Event event = events.get(head);
                event != null;
                event = events.get(event.previous().hash())) {
            chain.add(event.previous().hash());
        }
        return chain;
    }

    /** Checks the reply that {@code client} has received for command {@code id}. */
    void replied(NodeId client, String entityId, int id, Receipt receipt) {
        cluster.require(
                receipt.event().id() == id, "A client received the reply to another command", client, id, receipt);
        acknowledgedCount++;
        acknowledged
                .computeIfAbsent(receipt.history(), _ -> new TreeMap<>())
                .merge(
                        entityId,
                        new Version(
                                receipt.event().previous().count() + 1,
                                receipt.event().hash()),
                        this::later);
    }

    /** Checks that two acknowledged versions of an entity are on one chain, and returns the later one. */
    private Version later(Version one, Version other) {
        if (one.count() > other.count()) {
            return later(other, one);
        }
        cluster.require(chainOf(other.hash()).contains(one.hash()), "An acknowledged command was lost", other, one);
        return other;
    }

    /** Records that a client was told that command {@code id} has no effect. */
    void refused(int id) {
        refused.add(id);
    }

    /** Checks that a new client's command was handled by the current history, after {@code earlier}. */
    void requireContains(Receipt receipt, Version earlier) {
        cluster.require(
                receipt.history() == histories.current(),
                "A new client was served by a group from before the last restore or forced recovery",
                receipt + " is not of history " + histories.current());
        Set<Long> chain = chainOf(receipt.event().previous().hash());
        for (int id : refused) {
            cluster.require(
                    Collections.disjoint(chain, hashesByCommand.getOrDefault(id, Set.of())),
                    "A refused command took effect",
                    "history " + histories.current() + " contains command " + id);
        }
        cluster.require(
                chain.contains(earlier.hash()),
                "An acknowledged command was lost",
                receipt + " does not follow " + earlier);
    }

    /** Makes the next event that {@code node} applies corrupt its state. */
    void corrupt(NodeId node) {
        toCorrupt.add(node);
    }

    boolean isCorruptionPending() {
        return !toCorrupt.isEmpty();
    }

    /** Returns how often the timer has fired in a history that was current at the time. */
    long timerCount() {
        return timerCount;
    }

    int acknowledgedCount() {
        return acknowledgedCount;
    }

    /** Called before the replica of {@code group} on {@code node} handles a command. */
    void beforeCommand(NodeId node, GroupId group) {
        handlingHistory = histories.historyOf(node, group);
    }

    /** Returns the observer of the entity {@code entityId} on {@code node}. */
    HashChain.Observer handlerObserver(NodeId node, String entityId) {
        return new HashChain.Observer() {
            @Override
            public int onCommand(HashChain.Command command) {
                timerCount +=
                        command instanceof HashChain.Command.Tick && handlingHistory == histories.current() ? 1 : 0;
                return handlingHistory;
            }

            @Override
            public State apply(State state, Event event) {
                applied(node, state.version().hash(), event);
                State next = state.after(event);
                return entityId.equals(LedgerReader.ENTITY_ID) && toCorrupt.remove(node)
                        ? new State(next.version(), next.deadlines(), HashChain.CORRUPT)
                        : next;
            }
        };
    }

    /** Returns the latest versions that a history has acknowledged or inherited so far. */
    Map<String, Version> acknowledged(int history) {
        return new TreeMap<>(acknowledged.getOrDefault(history, Map.of()));
    }
}
