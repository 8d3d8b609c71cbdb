package org.uitto.tools.operations;

import java.time.Instant;
import java.util.Optional;
import org.uitto.access.Connections;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.LogStatus;
import org.uitto.role.PeerStatus;
import org.uitto.tools.commandline.JsonLine;
import org.uitto.tools.operations.ClusterView.Replica;

/** Replicas for programs. What is not known is null. */
final class StatusJson {
    private StatusJson() {}

    /** @param certificateEnds when the certificate of its node ends, if that has shown one */
    static JsonLine of(Replica replica, Connections connections, Optional<Instant> certificateEnds) {
        ReplicaStatus status = replica.status();
        GroupStatus group = status.group();
        LogStatus log = group.log();
        return new JsonLine()
                .put("group", group.group())
                .put("node", group.node())
                .put("contact", replica.contact())
                .put("connections", connections)
                .put("role", StatusTable.inWords(group.role()))
                .put("incarnation", group.incarnation())
                .put("term", group.term())
                .put("voted_for", group.votedFor())
                .put("leader", group.leader())
                .put("first_index", log.firstIndex())
                .put("last_index", log.last().index())
                .put("last_term", log.last().term())
                .put("durable_index", log.durableIndex())
                .put("commit_index", log.commitIndex())
                .put("snapshot_index", log.snapshot().map(at -> at.index()).orElse(0L))
                .put("snapshot_bytes", log.snapshotBytes())
                .put("log_bytes", log.lengthBytes())
                .put("applied_index", status.appliedIndex())
                .put("sessions", status.sessionCount())
                .put("snapshot_under_way", status.snapshotUnderWay())
                .put("disk_writes_under_way", group.disk().writesUnderWay())
                .put("disk_under_way_ms", group.disk().underWayMillis())
                .put("disk_writes", group.disk().writeCount())
                .put("configuration", group.configuration())
                .put("configuration_index", group.configurationIndex())
                .put("transfer_target", group.transferTarget())
                .put("quiescent", group.quiescent())
                .put("trouble", group.trouble())
                .put("failed_entity_count", status.failedEntities().count())
                .put(
                        "failed_entities",
                        status.failedEntities().named().stream()
                                .map(StatusJson::failure)
                                .toList())
                .put("certificate_ends", certificateEnds)
                .put("version", group.version())
                .put("agreed_version", group.configuration().version())
                .put("peers", group.peers().stream().map(StatusJson::peer).toList());
    }

    private static JsonLine failure(FailedEntities.Failure failure) {
        return new JsonLine()
                .put("entity", failure.entityId())
                .put("event", failure.event())
                .put("error", failure.error());
    }

    private static JsonLine peer(PeerStatus peer) {
        return new JsonLine()
                .put("node", peer.node())
                .put("match_index", peer.matchIndex())
                .put("next_index", peer.nextIndex())
                .put("mode", StatusTable.inWords(peer.mode()))
                .put("standing", StatusTable.inWords(peer.standing()))
                .put("lag_entries", peer.lagEntries())
                .put("heard_ms_ago", peer.heardMillisAgo())
                .put("in_flight_messages", peer.inFlightMessages())
                .put("in_flight_bytes", peer.inFlightBytes());
    }

    /** A node that did not answer, or a replica. */
    static JsonLine absent(String contact) {
        return new JsonLine().put("contact", contact).put("error", "no answer");
    }
}
