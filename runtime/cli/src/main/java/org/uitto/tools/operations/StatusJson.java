package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.Optional;
import org.uitto.access.Connections;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ViewStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.LogStatus;
import org.uitto.role.PeerStatus;
import org.uitto.tools.operations.ClusterView.Replica;

/** Renders the status of replicas as JSON. Unknown values are null. */
final class StatusJson {
    private StatusJson() {}

    /**
     * Returns the line of one replica.
     *
     * @param certificateExpiry the expiry time of its node's certificate, if it has presented one
     */
    static ObjectNode of(
            Replica replica, SharedTypes types, Connections connections, Optional<Instant> certificateExpiry) {
        ReplicaStatus status = replica.status();
        GroupStatus group = status.group();
        LogStatus log = group.log();
        return jsonObject()
                .put("group", group.group().toString())
                .put("node", group.node().toString())
                .put("contact", replica.contact())
                .put("connections", jsonValue(connections))
                .put("role", StatusTable.kebabCase(group.role()))
                .put("incarnation", group.incarnation())
                .put("term", group.term())
                .put("voted_for", group.votedFor().map(Object::toString).orElse(null))
                .put("leader", group.leader().map(Object::toString).orElse(null))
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
                .put("configuration", group.configuration().toString())
                .put("configuration_index", group.configurationIndex())
                .put(
                        "transfer_target",
                        group.transferTarget().map(Object::toString).orElse(null))
                .put("quiescent", group.quiescent())
                .put("trouble", group.trouble().orElse(null))
                .put("failed_entity_count", status.failedEntities().count())
                .putPOJO(
                        "failed_entities",
                        status.failedEntities().named().stream()
                                .map(StatusJson::failure)
                                .toList())
                .putPOJO("views", status.views().stream().map(StatusJson::view).toList())
                .putPOJO("types", status.parts().stream().map(StatusJson::type).toList())
                .put("memory_limit", status.memoryLimit().orElse(null))
                .put("old_versions_checked", types.areVersionsChecked(replica))
                .putPOJO(
                        "old_versions",
                        status.oldVersions().found().stream()
                                .map(use -> jsonObject()
                                        .put("class", use.className())
                                        .put("place", StatusTable.kebabCase(use.place())))
                                .toList())
                .putPOJO("incompatibilities", status.release().incompatibilities())
                .put("certificate_ends", certificateExpiry.map(Object::toString).orElse(null))
                .put("version", group.version())
                .put("agreed_version", group.configuration().version())
                .putPOJO("peers", group.peers().stream().map(StatusJson::peer).toList());
    }

    /** Returns the wording of Uitto 0.2, which scripts may compare. */
    private static String jsonValue(Connections connections) {
        if (connections.authenticated()) {
            return connections.text();
        }
        String transport = connections.encrypted()
                ? "TLS without certificates of clients"
                : connections.text().split(":", 2)[0];
        return transport + ": whoever reaches the port is believed";
    }

    private static ObjectNode failure(FailedEntities.Failure failure) {
        return jsonObject()
                .put("entity", failure.entityId())
                .put("event", failure.event())
                .put("error", failure.error());
    }

    private static ObjectNode type(PartStatus part) {
        return jsonObject()
                .put("name", SliceOwners.typeOf(part.group()).orElse(null))
                .put("group", part.group())
                .put("state", StatusTable.kebabCase(part.state()))
                .put("problem", part.problem().orElse(null));
    }

    static ObjectNode view(ViewStatus view) {
        return jsonObject()
                .put("name", view.name())
                .put("version", view.version())
                .put("built_percent", view.builtPercent())
                .put("problem", view.problem().orElse(null));
    }

    private static ObjectNode peer(PeerStatus peer) {
        return jsonObject()
                .put("node", peer.node().toString())
                .put("match_index", peer.matchIndex())
                .put("next_index", peer.nextIndex())
                .put("mode", StatusTable.kebabCase(peer.mode()))
                .put("standing", StatusTable.kebabCase(peer.standing()))
                .put("lag_entries", peer.lagEntries())
                .put("heard_ms_ago", peer.heardMillisAgo())
                .put("in_flight_messages", peer.inFlightMessages())
                .put("in_flight_bytes", peer.inFlightBytes());
    }

    /** Returns the line of a node or replica that did not reply. */
    static ObjectNode unresponsive(String contact) {
        return jsonObject().put("contact", contact).put("error", "no answer");
    }
}
