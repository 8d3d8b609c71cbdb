package org.uitto.entity.internal.storage;

import java.util.List;
import java.util.Optional;
import org.uitto.replicated.ViewStatus;
import org.uitto.replicated.internal.machine.StateStore;

/** The views of one replica, to which its {@link EntityStore} passes the methods of {@link StateStore} that concern views. */
public interface ReplicaViews {
    DiskViews onDisk(DiskStore store);

    /** Returns {@code table}, which replaces the committed state, with the start of a chain of {@link RecordChange}s if there is a replica. */
    EntityTable follow(EntityTable table);

    List<ViewStatus> statuses();

    byte[] checksums(EntityTable table);

    Optional<Runnable> nextCheck();

    void compare(byte[] own, byte[] other, String source);

    void forgetDifferences(String source);

    byte[] built();

    void restoreBuilt(byte[] built);

    void close();
}
