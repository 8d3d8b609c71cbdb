package org.uitto.role.internal;

import java.util.ArrayList;
import java.util.List;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Newcomer;
import org.uitto.core.Transition;
import org.uitto.log.Configuration;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.LogNotice.Persisted;

/**
 * Tracks the {@link ProtocolVersion} that one group has agreed on, as far as this node knows. Any thread may read it.
 *
 * <p>An agreement counts once it is known to be committed. After a start it is enough that the log contains it, because a leader proposes it
 * only when all members support the version. Nodes learn of it at different log positions, so it may select what a node writes or sends, but
 * must not affect how a committed entry is applied.
 *
 * <p>The version of the first configuration applies before it is committed. Only if another leader overwrites that entry can the
 * version decrease. The replica then restarts, because it cannot disable the formats that it has enabled.
 */
public final class AgreedProtocolVersion implements RoleObserver {
    private record Waiter(int version, Runnable action) {}

    private final List<Waiter> waiters = new ArrayList<>();
    private final Runnable restart;

    private final OldDataTracker oldData;
    private volatile int agreed = ProtocolVersion.OLDEST;
    private volatile boolean isKnown;

    /** The index of the last configuration that was examined; used by the Raft actor only. */
    private long seenIndex = -1;

    /** Whether the version comes from a first configuration that is not known to be committed. */
    private boolean isTentative;

    /** The replica restarts once an entry of this term is durable, so that it does not recover the overwritten one. */
    private long restartTerm = Long.MAX_VALUE;

    /** @param restart restarts the replica; must not block */
    public AgreedProtocolVersion(Runnable restart) {
        this(restart, ProtocolVersion.OLDEST);
    }

    /** @param oldest see {@link RaftSettings#oldestVersion()} */
    public AgreedProtocolVersion(Runnable restart, int oldest) {
        this.restart = restart;
        this.oldData = new OldDataTracker(oldest);
    }

    public OldDataTracker oldData() {
        return oldData;
    }

    /** Returns the agreed version; for an old group, the one to which it will be raised. */
    public int get() {
        return agreed;
    }

    /** Returns false while this node joins the group, because the agreement may be in entries that it has not received yet. */
    public boolean isKnown() {
        return isKnown;
    }

    /** Returns whether the group has agreed on {@code version} or a later one. */
    public boolean isAtLeast(int version) {
        return agreed >= version;
    }

    /** Runs {@code action}, which must not block, once the group has agreed on {@code version} or a later one; immediately if it has. */
    public synchronized void whenAtLeast(int version, Runnable action) {
        if (isAtLeast(version)) {
            action.run();
        } else {
            waiters.add(new Waiter(version, action));
        }
    }

    /** Records that the group has agreed on {@code version}; an earlier version than the known one is ignored. */
    public synchronized void advanceTo(int version) {
        agreed = Math.max(agreed, version);
        List<Waiter> waiting = List.copyOf(waiters);
        waiters.clear();
        waiting.forEach(waiter -> whenAtLeast(waiter.version(), waiter.action()));
    }

    @Override
    public void onStarted(RoleState initial, LogView log) {
        log.configurations().mapToInt(Configuration::version).max().ifPresent(this::advanceTo);
        isKnown = log.configurationIndex() > 0 && !(initial instanceof Newcomer);
        oldData.update(log, initial.commitIndex());
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView log) {
        long index = log.configurationIndex();
        if (isTentative) {
            int newest = log.configurationAt(Long.MAX_VALUE)
                    .map(configuration -> Math.max(configuration.version(), ProtocolVersion.OLDEST))
                    .orElse(agreed);
            if (newest < agreed) {
                agreed = newest;
                restartTerm = log.last().term();
            }
        }
        isTentative = index == 1 && transition.next().commitIndex() == 0;
        if (isTentative) {
            // The first leader takes commands before the first configuration is committed. All members have accepted
            // its version.
            log.configurationAt(index).map(Configuration::version).ifPresent(this::advanceTo);
        }
        if (index != seenIndex && index <= transition.next().commitIndex()) { // Rare; this runs for each message.
            seenIndex = index;
            log.configurationAt(index).map(Configuration::version).ifPresent(this::advanceTo);
        }
        if (!isKnown && index > 0 && index == seenIndex && !(transition.next() instanceof Newcomer)) {
            isKnown = true;
        }
        oldData.update(log, transition.next().commitIndex());
    }

    @Override
    public void onDurable(Persisted persisted) {
        if (persisted.last().term() >= restartTerm) {
            restartTerm = Long.MAX_VALUE;
            restart.run();
        }
    }
}
