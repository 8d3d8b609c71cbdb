package org.uitto.internal.admin;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.FailedEntities.Failure;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus.Role;

/** Decides whether a starting replica serves less than a peer, which a rolling update would stop next. A fault that they share does not count. */
final class ReleaseReadiness {
    private ReleaseReadiness() {}

    /** Returns whether the decision needs the status of the peers. */
    static boolean isInDoubt(ReplicaStatus own) {
        return own.release().isChecking()
                || own.release().unreadableCount() > 0
                || !own.release().changedFields().isEmpty();
    }

    /** Returns why {@code own} is not ready, given the peers that serve requests. */
    static Optional<String> obstacle(ReplicaStatus own, List<ReplicaStatus> peers) {
        return unreadableData(own, peers).or(() -> changeBesideOldNode(own, peers));
    }

    /** Uitto 0.8 skips the values that its classes lack, and no leader can ask it first. */
    private static Optional<String> changeBesideOldNode(ReplicaStatus own, List<ReplicaStatus> peers) {
        List<String> changes = own.release().changedFields();
        return peers.stream()
                .filter(peer -> !changes.isEmpty() && peer.group().version() < ProtocolVersion.NINTH)
                .findFirst()
                .map(peer -> "node " + peer.group().node()
                        + " runs Uitto 0.8, which skips values that its classes lack, and this release has changed "
                        + String.join(", ", changes)
                        + ". Update Uitto on all nodes first, and change the classes in a later release.");
    }

    private static Optional<String> unreadableData(ReplicaStatus own, List<ReplicaStatus> peers) {
        List<ReplicaStatus> checked =
                peers.stream().filter(peer -> !peer.release().isChecking()).toList();
        if (checked.isEmpty()) {
            // A node that has been ready once is not compared again.
            return peers.stream()
                    .filter(peer -> servesMore(peer, own))
                    .findFirst()
                    .map(peer -> "its release cannot read some data, and node "
                            + peer.group().node() + " is still checking whether it can.");
        }
        return checked.stream()
                .filter(peer -> servesMore(peer, own))
                .findFirst()
                .map(peer -> describe(own, peer))
                .or(() -> Optional.of("it is still checking whether its release can read the stored data.")
                        .filter(_ -> own.release().isChecking()));
    }

    /** Returns whether a replica has halted on data that its release cannot use, or only replicates it. */
    static boolean servesNothing(ReplicaStatus replica) {
        return isHaltedByRelease(replica)
                || (replica.group().role() != Role.HALTED
                        && replica.group().trouble().isPresent()
                        && replica.release().skipsData());
    }

    /** Returns whether no voter can serve, or the halted ones prevent a quorum. A fault of {@code own} alone does not count. */
    static boolean hasStoppedGroup(ReplicaStatus own, List<ReplicaStatus> voters, int voterCount) {
        long haltedCount =
                voters.stream().filter(ReleaseReadiness::isHaltedByRelease).count();
        return voters.stream().filter(ReleaseReadiness::servesNothing).count() == voterCount
                || (2 * haltedCount >= voterCount && haltedCount > (isHaltedByRelease(own) ? 1 : 0));
    }

    private static boolean isHaltedByRelease(ReplicaStatus replica) {
        return replica.group().role() == Role.HALTED && replica.release().unreadableCount() > 0;
    }

    private static boolean servesMore(ReplicaStatus peer, ReplicaStatus own) {
        FailedEntities failed = peer.failedEntities();
        List<String> failedIds = failed.named().stream().map(Failure::entityId).toList();
        // A failure without an event is listed only by the replica that has used the entity.
        return peer.release().unreadableCount() < own.release().unreadableCount()
                || (failed.count() == failedIds.size()
                        && own.failedEntities().named().stream()
                                .anyMatch(each -> !each.event().isEmpty() && !failedIds.contains(each.entityId())));
    }

    private static String describe(ReplicaStatus own, ReplicaStatus peer) {
        return Stream.concat(
                        own.release().incompatibilities().stream(),
                        own.failedEntities().named().stream().limit(1).map(Failure::text))
                .collect(Collectors.joining(
                        " | ",
                        "its release cannot read data that node " + peer.group().node()
                                + " serves. Roll it back, or correct it: ",
                        ""));
    }
}
