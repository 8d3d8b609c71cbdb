package org.uitto.internal.hosting;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.uitto.log.Configuration;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * The nodes outside the initial members that have shown one replica an existing group, in a message that {@link ClusterNameCheck} has held back. The
 * reply with a node's name can be lost or late, so the replica must not bootstrap unless they turn out to be in another cluster. Thread-safe.
 */
final class UnverifiedSenders {
    private final ClusterNameCheck names;
    private final Configuration bootstrap;
    private final Set<String> addresses = new ConcurrentSkipListSet<>();

    UnverifiedSenders(ClusterNameCheck names, Configuration bootstrap) {
        this.names = names;
        this.bootstrap = bootstrap;
    }

    /** See {@link ClusterNameCheck#admits}. */
    boolean admits(PeerEnvelope envelope, Runnable redeliver) {
        boolean isAdmitted = names.admits(envelope, redeliver);
        if (!isAdmitted
                && envelope.senderInfo().group().isPresent()
                && !bootstrap.isMember(envelope.message().from())) {
            ClusterNameCheck.senderOf(envelope).ifPresent(addresses::add);
        }
        return isAdmitted;
    }

    /** Returns the addresses of those that are not known to have another name. */
    List<String> unconfirmed() {
        return addresses.stream().filter(address -> !names.isRefused(address)).toList();
    }
}
