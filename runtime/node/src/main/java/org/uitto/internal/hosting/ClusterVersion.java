package org.uitto.internal.hosting;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.internal.LogView;
import org.uitto.role.internal.RoleObserver;

/**
 * Tracks the protocol version of the cluster as far as this node knows: the highest that any of its groups has used. A new group with
 * that version prevents no rollback that was still possible. Thread-safe.
 *
 * <p>The version is stored, because an application may start a new group before the existing ones. Data of an earlier release, and
 * restored data, has no such record. The version then comes from the logs, and a log that no replica loads counts as at least version 1.
 */
final class ClusterVersion {
    /** The result while this node is still reading its data. */
    static final int PENDING = 0;

    /** The version of a node that has not been in any group. */
    private static final int NONE = 0;

    private final Function<ClusterVersion, IntConsumer> openStore;
    private final Supplier<Set<GroupId>> started;
    private final Predicate<GroupId> awaitsStartPermit;
    private final Set<GroupId> loaded = new HashSet<>();
    private final Set<GroupId> unreadable = new HashSet<>();
    private @Nullable IntConsumer store;

    /** The groups that may have data from before the version was recorded; null until the store has reported. */
    private @Nullable Supplier<Set<GroupId>> unrecorded;

    private boolean isDetermined;
    private int highest = NONE;

    /**
     * @param openStore opens the {@link ClusterVersionStore} on first use, and returns the function that saves a version
     * @param started the groups whose replicas have been started
     */
    ClusterVersion(
            Function<ClusterVersion, IntConsumer> openStore,
            Supplier<Set<GroupId>> started,
            Predicate<GroupId> awaitsStartPermit) {
        this.openStore = openStore;
        this.started = started;
        this.awaitsStartPermit = awaitsStartPermit;
    }

    /**
     * Returns the highest version for a new group, or {@link #PENDING}.
     *
     * @param ifNew the result if this node has not been in any group, as on a new or replaced disk
     */
    synchronized int orElse(IntSupplier ifNew) {
        determine();
        if (!isDetermined) {
            return PENDING;
        }
        return highest == NONE ? ifNew.getAsInt() : highest;
    }

    /** Receives the stored version. */
    synchronized void onRecord(int version) {
        highest = Math.max(highest, version);
        unrecorded = Set::of;
        determine();
    }

    /** Receives the groups that have a log, if no version is stored; empty if the journal cannot list them. */
    synchronized void onNoRecord(Optional<Set<GroupId>> stored) {
        unrecorded = () -> stored.orElseGet(this::permitted);
        determine();
    }

    /** Assumes the first version until a log shows a higher one, because the journal may have logs of any release. */
    void onJournalFailure() {
        onRecord(ProtocolVersion.FIRST);
    }

    /** A new group keeps its start permit until it has a leader, so it must not wait for the new groups behind it. */
    private Set<GroupId> permitted() {
        Set<GroupId> groups = new HashSet<>(started.get());
        groups.removeIf(awaitsStartPermit.or(unreadable::contains));
        return groups;
    }

    private void determine() {
        IntConsumer save = store();
        if (isDetermined || unrecorded == null) {
            return;
        }
        Set<GroupId> groups = unrecorded.get();
        Set<GroupId> running = started.get();
        if (groups.stream()
                .noneMatch(
                        group -> !loaded.contains(group) && !unreadable.contains(group) && running.contains(group))) {
            isDetermined = true;
            highest = Math.max(highest, loaded.containsAll(groups) ? NONE : ProtocolVersion.FIRST);
            save.accept(highest);
        }
    }

    private IntConsumer store() {
        if (store == null) {
            store = _ -> {}; // A store that cannot be opened reports at once.
            store = openStore.apply(this);
        }
        return store;
    }

    /** Receives a version that one of the logs has used. */
    synchronized void raiseTo(int version) {
        if (version > highest) {
            highest = version;
            if (isDetermined) {
                store().accept(version);
            }
        }
    }

    /** Receives the version in the log that a replica has loaded; 0 for an empty log. */
    synchronized void onLoaded(GroupId group, int version) {
        loaded.add(group);
        raiseTo(version);
        determine();
    }

    /** Returns the observer for one start of the replica of {@code group}. */
    RoleObserver observer(GroupId group) {
        return new RoleObserver() {
            private long seenIndex;

            @Override
            public void onStarted(RoleState initial, LogView log) {
                onLoaded(group, versionOf(log));
            }

            @Override
            public void onRefused(String reason, Throwable cause) {
                onUnreadable(group);
            }

            @Override
            public void onTransition(RoleState before, Transition transition, LogView log) {
                long index = log.configurationIndex();
                if (index != seenIndex && index <= transition.next().commitIndex()) {
                    seenIndex = index;
                    raiseTo(versionOf(log));
                }
            }
        };
    }

    /** Stops waiting for a replica that cannot load its log. */
    synchronized void onUnreadable(GroupId group) {
        unreadable.add(group);
    }

    private static int versionOf(LogView log) {
        return log.configurationAt(Long.MAX_VALUE).map(Configuration::version).orElse(NONE);
    }
}
