package org.uitto.internal.hosting;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.uitto.core.RoleState;
import org.uitto.log.GroupIdentity;
import org.uitto.log.Lineage;
import org.uitto.replicated.internal.proxy.ReplicaLocator;
import org.uitto.role.internal.RoleObserver;

/** Tells this node's proxy which history its own replica is a member of. Observes one start of a replica. */
final class LocalHistory implements RoleObserver, IntSupplier {
    private final BooleanSupplier isRunning;
    private final BooleanSupplier isMember;
    private volatile int id = ReplicaLocator.LOADING;
    private volatile Optional<GroupIdentity> identity = Optional.empty();

    LocalHistory(BooleanSupplier isRunning, BooleanSupplier isMember) {
        this.isRunning = isRunning;
        this.isMember = isMember;
    }

    @Override
    public int getAsInt() {
        int known = id;
        return isRunning.getAsBoolean() && (known == ReplicaLocator.LOADING || isMember.getAsBoolean())
                ? known
                : Lineage.NO_ID;
    }

    @Override
    public void onHistory(int historyId) {
        id = historyId;
    }

    @Override
    public void onIdentity(GroupIdentity adopted) {
        identity = Optional.of(adopted);
    }

    /** Returns the identity of the group; empty unless the replica runs and is a member. */
    Optional<GroupIdentity> identity() {
        return identity.filter(_ -> getAsInt() != Lineage.NO_ID);
    }

    @Override
    public void onRefused(String reason, Throwable cause) {
        id = Lineage.NO_ID;
    }

    @Override
    public void onHalted(RoleState state, String reason, Throwable cause) {
        id = Lineage.NO_ID;
    }
}
