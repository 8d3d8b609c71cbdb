package org.uitto.laboratory.simulate.chain;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.simulate.chain.HashChain.Event;
import org.uitto.laboratory.simulate.chain.HashChain.Rule;
import org.uitto.laboratory.simulate.chain.HashChain.State;
import org.uitto.laboratory.simulate.chain.HashChain.Version;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.replicated.Consistency;

/** The committed events of every entity, from whichever group, and the checks of commands and replies against them. */
final class EntityHistories {

    /** A command that a client has sent. */
    private static final class SentCommand {
        private final String sender;
        private final String entityId;
        private final Rule rule;
        /** The number of events that were acknowledged when it was sent. */
        private final int minCount;

        private @Nullable Version result;
        private boolean isRefused;

        SentCommand(String sender, String entityId, Rule rule, int minCount) {
            this.sender = sender;
            this.entityId = entityId;
            this.rule = rule;
            this.minCount = minCount;
        }
    }

    /** The history of one entity. */
    private static final class History {
        private final List<Version> versions = new ArrayList<>(List.of(State.EMPTY.version()));
        private final Map<String, Integer> lastCommandBySender = new HashMap<>();
        private final Map<String, Integer> lastReplyBySender = new HashMap<>();
        private State state = State.EMPTY;

        /** The highest count that any client has seen in the reply to a command or a linearizable read. */
        private int acknowledgedCount;
    }

    private final EntityCluster cluster;
    private final Map<String, History> histories = new TreeMap<>();
    private final List<SentCommand> commands = new ArrayList<>();

    EntityHistories(EntityCluster cluster) {
        this.cluster = cluster;
    }

    private History of(String entityId) {
        return histories.computeIfAbsent(entityId, _ -> new History());
    }

    /** Records a command that is about to be sent, and returns its id. */
    int onSend(String sender, String entityId, Rule rule) {
        commands.add(new SentCommand(sender, entityId, rule, acknowledgedCount(entityId)));
        return commands.size() - 1;
    }

    /** Checks a committed event, and returns the state after it. */
    State onCommitted(String entityId, Event event) {
        History history = of(entityId);
        cluster.require(
                event.previous().equals(history.state.version()),
                "A command was handled on a state that is not the entity's latest",
                entityId,
                event,
                history.state);
        boolean isPending = history.state.deadlines().stream().anyMatch(deadline -> deadline.id() == event.id());
        history.state = history.state.after(event);
        history.versions.add(history.state.version());
        if (event instanceof Event.Expired) {
            cluster.require(isPending, "A timer fired that was not pending", entityId, event);
            return history.state;
        } else if (event instanceof Event.Noted) {
            return history.state; // LedgerChecker checks these commands.
        }
        SentCommand command = commands.get(event.id());
        cluster.require(command.result == null, "A command took effect twice", entityId, event);
        cluster.require(!command.isRefused, "A command took effect after it was refused", entityId, event);
        command.result = history.state.version();
        Integer before = history.lastCommandBySender.put(command.sender, event.id());
        cluster.require(
                before == null || before <= event.id(),
                "The commands of one sender took effect out of order",
                command.sender,
                entityId,
                event);
        return history.state;
    }

    /** Checks the reply to command {@code id}. */
    void onReply(int id, Version reply) {
        SentCommand command = commands.get(id);
        command.isRefused = command.result == null;
        cluster.require(
                command.isRefused ? !command.rule.accepts(id, reply) : reply.equals(command.result),
                "A reply is not that of the command's committed event",
                id,
                reply);
        Integer before = of(command.entityId).lastReplyBySender.put(command.sender, reply.count());
        cluster.require(
                before == null || before <= reply.count(),
                "A command saw an older state than the previous one of its sender",
                id,
                reply);
        onRead(command.entityId, Consistency.linearizable(), command.minCount, reply);
    }

    /** Checks command {@code id}, which has neither a reply nor a failure: it has persisted, or a recent state has refused it. */
    void onNoReply(int id) {
        SentCommand command = commands.get(id);
        command.isRefused = command.result == null;
        cluster.require(
                !command.isRefused
                        || of(command.entityId).versions.stream()
                                .skip(command.minCount)
                                .anyMatch(version -> !command.rule.accepts(id, version)),
                "A tell was lost silently",
                id,
                command.sender);
    }

    /** Checks a failure of command {@code id} which promises that the command has no effect. */
    void onRefused(int id, Throwable reason) {
        SentCommand command = commands.get(id);
        command.isRefused = true;
        cluster.require(command.result == null, "A command was refused after it took effect", id, reason);
    }

    /** Checks that a read has returned a committed version with at least {@code minCount} events. */
    void onRead(String entityId, Consistency consistency, int minCount, Version reply) {
        List<Version> versions = of(entityId).versions;
        cluster.require(
                reply.count() < versions.size() && versions.get(reply.count()).equals(reply),
                "A read returned a state that was never committed",
                entityId,
                consistency,
                reply);
        cluster.require(reply.count() >= minCount, "A read is stale", entityId, consistency, reply, minCount);
        if (consistency instanceof Consistency.Linearizable || consistency instanceof Consistency.Lease) {
            onAcknowledged(entityId, reply);
        }
    }

    private void onAcknowledged(String entityId, Version reply) {
        History history = of(entityId);
        history.acknowledgedCount = Math.max(history.acknowledgedCount, reply.count());
    }

    /** Returns the number of events that a linearizable read which starts now must see. */
    int acknowledgedCount(String entityId) {
        return of(entityId).acknowledgedCount;
    }

    /** Returns the number of entities that have a committed event. */
    int entityCount() {
        return (int) histories.values().stream()
                .filter(history -> history.versions.size() > 1)
                .count();
    }

    /** Returns the latest acknowledged version of each entity that has one. */
    Map<String, Version> acknowledged() {
        Map<String, Version> versions = new TreeMap<>();
        histories.forEach((id, history) -> versions.put(id, history.versions.get(history.acknowledgedCount)));
        versions.values().removeIf(version -> version.count() == 0);
        return versions;
    }

    boolean hasPendingTimers() {
        return histories.values().stream()
                .anyMatch(history -> !history.state.deadlines().isEmpty());
    }
}
