package org.uitto.backup;

import java.util.List;
import java.util.Optional;
import org.uitto.backup.KeeperMessage.Extent;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.SnapshotInfo;

/**
 * Selects the replicas that a backup may copy from. A node that is left over from another history of the group may have a longer log than any
 * current one. Histories are told apart by the storages in their configurations, which a restore, a recovery and a fresh start all replace.
 */
final class BackupSourceSelector {
    /** A replica to copy from, with the range of its committed data. */
    record Source(String contact, Extent extent, Optional<SnapshotInfo> snapshot) {
        Configuration configuration() {
            return Configuration.ofBytes(extent.configuration());
        }
    }

    private BackupSourceSelector() {}

    /**
     * Returns the replicas in the history of the leader. Without a reply from a leader, returns all of them if they are in one history, and
     * none otherwise.
     *
     * @throws UnusableBackupException if two histories have a leader
     */
    static List<Source> among(GroupId group, List<Source> replicas) throws UnusableBackupException {
        List<Source> leaders =
                replicas.stream().filter(replica -> replica.extent().leads()).toList();
        if (leaders.isEmpty()) {
            return areOneHistory(replicas) ? replicas : List.of();
        } else if (!areOneHistory(leaders)) {
            throw new UnusableBackupException("Different groups named " + group + " have leaders, at "
                    + leaders.stream().map(Source::contact).toList()
                    + ". Stop the nodes of the wrong one; see \"Two groups of one name\" in docs/operate/runbook.md.");
        }
        return replicas.stream()
                .filter(replica -> mayBeOneHistory(leaders.getFirst(), replica))
                .toList();
    }

    private static boolean areOneHistory(List<Source> replicas) {
        return replicas.stream().allMatch(one -> replicas.stream().allMatch(other -> mayBeOneHistory(one, other)));
    }

    private static boolean mayBeOneHistory(Source one, Source other) {
        Configuration first = one.configuration();
        Configuration second = other.configuration();
        return namesNoStorage(first) || namesNoStorage(second) || shareStorage(first, second);
    }

    private static boolean namesNoStorage(Configuration configuration) {
        return configuration.members().values().stream()
                .allMatch(member -> member.storage().isEmpty());
    }

    /** Returns whether some node is on the same storage in both configurations. */
    static boolean shareStorage(Configuration one, Configuration other) {
        return one.members().keySet().stream()
                .anyMatch(node ->
                        one.storageOf(node).isPresent() && one.storageOf(node).equals(other.storageOf(node)));
    }
}
