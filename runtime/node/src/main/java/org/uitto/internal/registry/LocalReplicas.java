package org.uitto.internal.registry;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.internal.registry.ReplicaSummary.Phase;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.role.internal.RoleObserver;

/** Keeps a summary of each replica of this node, so that a survey of the cluster needs no request to the replicas. Thread-safe. */
public final class LocalReplicas {
    private final Map<GroupId, Observer> observers = new ConcurrentSkipListMap<>();

    /**
     * Returns the observer for one start of a replica.
     *
     * @param checkBootstrap runs if its log is empty, at its start and when the initial members of new groups change; must not block
     */
    public RoleObserver observer(GroupId group, NodeId self, Runnable checkBootstrap) {
        Observer observer = new Observer(group, self, checkBootstrap);
        observers.put(group, observer);
        return observer;
    }

    /** Returns the summary of a running replica. */
    public ReplicaSummary summaryOf(GroupId group) {
        Observer observer = observers.get(group);
        return observer == null ? ReplicaSummary.of(group, Phase.UNAVAILABLE) : observer.summary;
    }

    /** Returns whether the latest start of a replica has failed or halted. */
    public boolean isHalted(GroupId group) {
        Observer observer = observers.get(group);
        return observer != null && observer.isHalted;
    }

    /** Returns the last index of a replica's log when it started; 0 until it has loaded the log. */
    public long recoveredIndexOf(GroupId group) {
        Observer observer = observers.get(group);
        return observer == null ? 0 : observer.recoveredIndex;
    }

    /** Returns false if this node has no replica of {@code group}, or one whose log does not list it. */
    public boolean mayBeMember(GroupId group) {
        Observer observer = observers.get(group);
        return observer != null && observer.mayBeMember;
    }

    /** Returns false if this node has replicas, and their logs show that it is no voter. */
    public boolean mayVote() {
        return observers.isEmpty() || observers.values().stream().anyMatch(observer -> observer.mayVote);
    }

    /** Returns the history ids of the replicas that have data or may have some; {@link Lineage#NO_ID} for those that do not know theirs. */
    public List<Integer> histories() {
        return histories(observers.keySet());
    }

    /** Like {@link #histories()}, without those that were stopped before they had read their log, such as the own group of a shared type. */
    public List<Integer> histories(Set<GroupId> running) {
        return observers.values().stream()
                .filter(observer -> observer.mayHaveData)
                .filter(observer -> observer.hasReadLog || running.contains(observer.summary.group()))
                .map(observer -> observer.historyId)
                .toList();
    }

    void onInitialMembersChanged() {
        observers.values().forEach(Observer::checkIfEmpty);
    }

    private static final class Observer implements RoleObserver {
        private final NodeId self;
        private final Runnable checkBootstrap;
        private long configurationIndex;
        private long lastTerm;
        volatile ReplicaSummary summary;
        volatile long recoveredIndex;
        volatile boolean hasReadLog;
        volatile boolean isHalted;
        volatile boolean mayVote = true;
        volatile boolean mayBeMember = true;
        volatile boolean mayHaveData = true;
        volatile int historyId = Lineage.NO_ID;

        Observer(GroupId group, NodeId self, Runnable checkBootstrap) {
            this.self = self;
            this.checkBootstrap = checkBootstrap;
            this.summary = ReplicaSummary.of(group, Phase.UNAVAILABLE);
        }

        void checkIfEmpty() {
            if (summary.phase() == Phase.EMPTY) {
                checkBootstrap.run();
            }
        }

        @Override
        public void onStarted(RoleState initial, LogView log) {
            recoveredIndex = log.last().index();
            read(initial, log);
            hasReadLog = true;
            checkIfEmpty();
        }

        @Override
        public void onTransition(RoleState before, Transition transition, LogView log) {
            if (log.configurationIndex() != configurationIndex
                    || log.last().term() != lastTerm
                    || before.getClass() != transition.next().getClass()) {
                read(transition.next(), log);
            }
        }

        @Override
        public void onRefused(String reason, Throwable cause) {
            isHalted = true;
        }

        @Override
        public void onHalted(RoleState state, String reason, Throwable cause) {
            isHalted = true;
            summary = ReplicaSummary.of(summary.group(), Phase.UNAVAILABLE);
        }

        @Override
        public void onHistory(int id) {
            historyId = id;
        }

        private void read(RoleState state, LogView log) {
            configurationIndex = log.configurationIndex();
            lastTerm = log.last().term();
            mayHaveData = lastTerm > 0; // Neither empty nor a tombstone.

            Optional<Configuration> newest = log.configurationAt(log.last().index());
            mayVote = newest.filter(known -> known.isVoter(self)).isPresent();
            mayBeMember = newest.filter(known -> known.isMember(self)).isPresent();
            summary = state instanceof RoleState.Leader
                    ? new ReplicaSummary(summary.group(), Phase.HAS_LOG, state.term(), newest)
                    : ReplicaSummary.of(summary.group(), log.last().index() == 0 ? Phase.EMPTY : Phase.HAS_LOG);
        }
    }
}
