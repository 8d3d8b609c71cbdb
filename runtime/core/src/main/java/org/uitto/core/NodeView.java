package org.uitto.core;

import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.internal.LogView;
import org.uitto.log.internal.NodeIncarnation;

/**
 * The read-only context of the rules, apart from the state of the role.
 *
 * @param self this node
 * @param initial the configuration to use until the log contains one
 * @param log this node's log
 * @param storages the storage ids of this node and its peers
 * @param limits the timeouts and size limits
 * @param startedAtNanos when this node started, on its monotonic clock
 * @param isHistoryCopied tests whether the target voters of the configuration at an index have the group's event
 *     history, and serve its views
 */
@InternalApi
public record NodeView(
        NodeId self,
        Configuration initial,
        LogView log,
        StorageView storages,
        ProtocolLimits limits,
        long startedAtNanos,
        LongPredicate isHistoryCopied) {

    /** Returns the current configuration: the newest in the log, committed or not (paper §6). */
    public Configuration configuration() {
        return log.configurationAt(Long.MAX_VALUE).orElse(initial);
    }

    /** Returns whether this node is a voter in the current configuration. */
    boolean isVoter() {
        return configuration().isVoter(self);
    }

    /**
     * Returns whether this node was a voter before the newest configuration, and that one is not known to be committed.
     * It may be the only node with that entry. Then no candidate that it would vote for can win, and it must lead until
     * the entry is committed (thesis §4.2.2).
     */
    boolean wasVoterBefore(long commitIndex) {
        long newest = log.configurationIndex();
        return newest > commitIndex && configurationBefore(newest).isVoter(self);
    }

    /** Skips the raise of an old group, which may follow a change of members that is not committed yet. */
    private Configuration configurationBefore(long newest) {
        Configuration before = log.configurationAt(newest - 1).orElse(initial);
        if (before.version() >= storages.oldestVersion()) {
            return before;
        }
        return log.configurations()
                .filter(each -> !each.speaking(configuration().version()).equals(configuration()))
                .reduce((_, later) -> later)
                .orElse(before);
    }

    /**
     * Returns whether this node is being promoted to voter. Its log may be longer than that of every remaining voter,
     * one of which uses the next configuration and needs its vote. Then no other node can win (votes are granted to
     * members and non-members alike, thesis §4.2.2), so it leads until another can.
     */
    boolean isBecomingVoter() {
        return configuration().target().contains(self);
    }

    /** Returns whether this node is a quorum by itself. */
    boolean isQuorumAlone() {
        return configuration().isQuorum(Set.of(self));
    }

    /**
     * Returns whether {@code peer} runs on the storage that the configuration names for it, or the configuration names
     * none.
     */
    boolean hasExpectedStorage(NodeId peer) {
        Optional<StorageId> expected = configuration().storageOf(peer);
        return expected.isEmpty() || expected.equals(storages.latestStart(peer).map(NodeIncarnation::storage));
    }
}
