package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.failure.internal.Backoff;
import org.uitto.internal.admin.LeaderSearch;
import org.uitto.internal.hosting.ReplicaDeletion.Order;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.log.internal.Tombstone;
import org.uitto.replicated.internal.compatibility.OlderPeers;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RoleObserver;

/**
 * Decides when a node may delete its data of a group. Its own log is not enough: the removal in it may be uncommitted, and a node that was down has
 * none. So a replica that is not a member, or has no leader, asks the leader from time to time. Observes one start of a replica.
 *
 * <p>Entities are always deleted, because erasures wait for that. A single actor is deleted only if its data could keep the node from joining again:
 * when the node retires, or when a restore or recovery has replaced the group that it had left.
 */
final class RemovalCheck implements RoleObserver {
    private static final Backoff BACKOFF = Backoff.between(Duration.ofSeconds(10), Duration.ofMinutes(1));
    private static final long SEARCHES_PER_MAX_DELAY = BACKOFF.max().dividedBy(BACKOFF.first());
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The end and the newest configuration of a log that may be obsolete. */
    private record Candidate(LogPosition last, Configuration members) {}

    private final NodeEnvironment environment;
    private final LeaderSearch search;
    private final GroupId group;
    private final NodeId self;
    private final boolean hostsEntities;
    private final BooleanSupplier isRunning;
    private final Set<GroupId> kept;
    private final Consumer<Order> delete;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile @Nullable Candidate candidate;
    private volatile int historyId = Lineage.NO_ID;

    private int skippedCount;

    /**
     * @param isRunning whether this start of the replica has not ended
     * @param kept the groups of this node whose leader has shown that their data may stay; shared by all checks
     */
    RemovalCheck(
            NodeEnvironment environment,
            LeaderSearch search,
            GroupId group,
            boolean hostsEntities,
            BooleanSupplier isRunning,
            Set<GroupId> kept,
            Consumer<Order> delete) {
        this.kept = kept;
        kept.remove(group);
        this.environment = environment;
        this.search = search;
        this.group = group;
        this.hostsEntities = hostsEntities;
        this.self = environment.settings().node().orElseThrow();
        this.isRunning = isRunning;
        this.delete = delete;
    }

    @Override
    public void onHistory(int id) {
        historyId = id;
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView log) {
        RoleState state = transition.next();
        Configuration members = log.configurationAt(Long.MAX_VALUE).orElse(Configuration.UNKNOWN);
        // A rejoining node never forgets its leader.
        boolean isActive =
                state.leader().isPresent() && !(state instanceof RoleState.Newcomer) && members.isMember(self);
        boolean hasData = log.last().index() > 0 && !log.last().equals(Tombstone.DELETED);
        candidate = hasData && !isActive ? new Candidate(log.last(), members) : null;
        if (candidate == null && !kept.isEmpty()) {
            kept.remove(group);
        }
        schedule(BACKOFF.first());
    }

    /** The data of a halted member is left to the operator. A recovery also halts former members, which still delete theirs. */
    @Override
    public void onHalted(RoleState state, String reason, Throwable cause) {
        kept.remove(group);
        Candidate own = candidate;
        candidate = own == null || own.members().isMember(self) ? null : own;
    }

    private void schedule(Duration delay) {
        if (candidate != null && !isScheduled.getAndSet(true)) {
            environment
                    .system()
                    .scheduler()
                    .scheduleOnce(
                            delay, () -> check(delay), environment.system().executionContext());
        }
    }

    private void check(Duration delay) {
        if (!isRunning.getAsBoolean()) {
            return;
        }
        isScheduled.set(false);
        Candidate own = candidate;
        schedule(BACKOFF.next(delay));
        if (own != null && own.last().equals(Tombstone.DELETING)) {
            delete.accept(new Order(group, own.last(), own.members()));
        } else if (own != null && (deletesAfterRemoval() || (!own.members().isMember(self) && hasTurn()))) {
            search.contacts()
                    .apply(group)
                    .learn(own.members().members().values().stream()
                            .flatMap(member -> member.contact().stream())
                            .toList());
            search.find(group, TIMEOUT)
                    .thenAccept(found -> found.filter(leader -> excludes(leader.status(), own))
                            .ifPresent(leader -> checkHistory(leader, own)));
        }
    }

    /** Kept data is checked only for a later restore or recovery. Such groups take turns, because each search asks all nodes. */
    private boolean hasTurn() {
        boolean hasTurn = !kept.contains(group) || ++skippedCount * SEARCHES_PER_MAX_DELAY >= kept.size();
        skippedCount = hasTurn ? 0 : skippedCount;
        return hasTurn;
    }

    private boolean deletesAfterRemoval() {
        return hostsEntities || environment.registry().isAskedToRetire();
    }

    /** Returns whether every voter has a committed configuration without this node, so that none can need its vote or its entries. */
    private boolean excludes(GroupStatus leader, Candidate own) {
        Configuration members = leader.configuration();
        return !members.isMember(self)
                && leader.configurationIndex() <= leader.commitIndex()
                && leader.lastLog().compareTo(own.last()) >= 0
                && leader.peers().stream()
                        .allMatch(peer ->
                                !members.isVoter(peer.node()) || peer.matchIndex() >= leader.configurationIndex());
    }

    /** Asks for the leader's lineage as a proxy does, because another group may have the same name. */
    private void checkHistory(LeaderSearch.Leader leader, Candidate own) {
        Behavior<Object> query = Behaviors.setup(context -> {
            context.setReceiveTimeout(TIMEOUT, Done.getInstance());
            new RemoteReplicas(environment, group, search.contacts().apply(group), Optional.empty())
                    .ask(
                            leader.contact(),
                            new ReplicaInput.GetLeader(context.getSelf().narrow()));
            return Behaviors.receiveMessage(reply -> {
                if (reply instanceof LeaderInfo info
                        && info.term() == leader.status().term()
                        && continues(info.lineage().orElse(Lineage.UNKNOWN), own)) {
                    delete.accept(new Order(group, own.last(), leader.status().configuration()));
                } else if (reply instanceof LeaderInfo && !hostsEntities) {
                    kept.add(group);
                }
                return Behaviors.stopped();
            });
        });
        environment.spawn(
                query, "uitto-removal-" + environment.nextIncarnation() + OlderPeers.NAME_SUFFIX, Props.empty());
    }

    /** A restore or recovery removes nodes without their group's consent, so it counts only for a node that had left before. */
    private boolean continues(Lineage leader, Candidate own) {
        boolean hasLeft = !own.members().isMember(self);
        if (historyId == Lineage.NO_ID) {
            return hasLeft && deletesAfterRemoval();
        }
        return leader.currentId() == historyId
                ? deletesAfterRemoval()
                : hasLeft && leader.histories().stream().anyMatch(history -> history.id() == historyId);
    }
}
