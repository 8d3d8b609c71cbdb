package org.uitto.tools.clusterpage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import org.uitto.RoleChanged;
import org.uitto.balance.NodesStatus;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.PeerStatus;
import org.uitto.tools.clusterpage.GroupHistory.ElectionEvent;
import org.uitto.tools.clusterpage.GroupHistory.Sample;

/** Encodes the page's data as JSON. */
final class PageJson {
    private static final int MAX_TEXT = 500;

    private PageJson() {}

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Writes the summary of a group. */
    static void putSummary(ObjectNode json, ReplicaStatus status) {
        GroupStatus group = status.group();
        json.put("name", group.group().value())
                .put("role", jsonName(group.role()))
                .put("term", group.term())
                .put("leader", group.leader().map(NodeId::value).orElse(null))
                .put("members", truncate(group.configuration().toString()))
                .put("last", group.lastLog().index())
                .put("commit", group.commitIndex());
        ArrayNode types = json.putArray("types");
        status.parts()
                .forEach(part -> types.addObject()
                        .put("group", part.group())
                        .put("state", jsonName(part.state()))
                        .put("problem", part.problem().map(PageJson::truncate).orElse(null)));
    }

    /** Writes the full status of this node in a group. */
    static void putStatus(ObjectNode json, ReplicaStatus status) {
        GroupStatus group = status.group();
        putSummary(json, status);
        json.put("incarnation", group.incarnation())
                .put("votedFor", group.votedFor().map(NodeId::value).orElse(null))
                .put("lastTerm", group.lastLog().term())
                .put("first", group.log().firstIndex())
                .put("firstTerm", group.log().base().term())
                .put("durable", group.log().durableIndex())
                .put("bytes", group.log().lengthBytes())
                .put("snapshot", group.log().snapshot().map(at -> at.index()).orElse(0L))
                .put("applied", status.appliedIndex())
                .put("writes", group.disk().writesUnderWay())
                .put("writingMillis", group.disk().underWayMillis())
                .put("transferTo", group.transferTarget().map(NodeId::value).orElse(null))
                .put("quiescent", group.quiescent())
                .put("trouble", group.trouble().map(PageJson::truncate).orElse(null));
        ArrayNode peers = json.putArray("peers");
        group.peers().forEach(peer -> putPeer(peers.addObject(), peer));
    }

    /** Writes the nodes of the cluster, and the decisions of automatic balancing. */
    static void putPlacement(ObjectNode json, NodesStatus status) {
        json.put("state", jsonName(status.state()))
                .put("reason", status.reason())
                .put("coordinator", status.coordinator().value());
        ArrayNode nodes = json.putArray("nodes");
        status.nodes()
                .forEach(node -> nodes.addObject()
                        .put("id", node.id().value())
                        .put("address", node.address())
                        .put("zone", node.zone().orElse(null))
                        .put("responsive", node.isResponsive()));
        ArrayNode decisions = json.putArray("decisions");
        status.decisions()
                .forEach(decision ->
                        decisions.addObject().put("at", decision.atMillis()).put("text", decision.text()));
    }

    private static void putPeer(ObjectNode json, PeerStatus peer) {
        json.put("id", peer.node().value())
                .put("match", peer.matchIndex())
                .put("next", peer.nextIndex())
                .put("mode", jsonName(peer.mode()))
                .put("standing", jsonName(peer.standing()))
                .put("lag", peer.lagEntries())
                .put("heardMillis", peer.heardMillisAgo())
                .put("inFlight", peer.inFlightMessages())
                .put("inFlightBytes", peer.inFlightBytes());
    }

    /** Writes one status sample, for the charts. */
    static void putSample(ObjectNode json, Sample sample) {
        GroupStatus group = sample.status().group();
        json.put("at", sample.atMillis()).put("commit", group.commitIndex());
        ObjectNode peers = json.putObject("peers");
        for (PeerStatus peer : group.peers()) {
            peers.putArray(peer.node().value()).add(peer.matchIndex()).add(peer.lagEntries());
        }
    }

    static void putEvent(ObjectNode json, ElectionEvent event) {
        json.put("at", event.atMillis()).put("term", event.term());
        event.candidate().ifPresent(candidate -> json.put("votedFor", candidate));
        event.role()
                .ifPresent(change -> json.put("role", jsonName(change.role())).put("leader", leader(change)));
    }

    private static @org.jspecify.annotations.Nullable String leader(RoleChanged change) {
        return change.role() == GroupStatus.Role.LEADER
                ? change.node().value()
                : change.leader().map(NodeId::value).orElse(null);
    }

    private static String truncate(String text) {
        return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT) + "…";
    }

    private static String jsonName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
