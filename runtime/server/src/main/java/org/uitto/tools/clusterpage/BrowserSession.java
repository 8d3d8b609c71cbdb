package org.uitto.tools.clusterpage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.balance.ClusterNodes;
import org.uitto.balance.NodesStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.tools.clusterpage.GroupHistory.ElectionEvent;
import org.uitto.tools.clusterpage.GroupHistory.Sample;

/**
 * The session of one browser that watches a group of this node. Updates are built on demand, so nothing queues up for a
 * slow browser. Used by one thread at a time.
 */
final class BrowserSession {
    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String node;
    private final NodeHistory record;
    private final String group;
    private final String connections;
    private final ProtocolTraffic traffic;
    private final Runnable removeTap;
    private final ClusterNodes nodes;
    private @Nullable NodesStatus sentNodes;
    private boolean started;
    private long sentAtNanos;
    private List<ReplicaStatus> sentSummaries = List.of();
    private @Nullable ReplicaStatus sentStatus;
    private long sentSampleMillis;
    private long sentEventNumber;

    /**
     * Starts a session, which lasts until {@link #close}.
     *
     * @param group the group to watch; it need not exist
     */
    BrowserSession(Raft raft, NodeHistory record, String group) {
        this.node = raft.node().orElseThrow().value();
        this.record = record;
        this.connections = raft.operations().connections().toString();
        this.group = group;
        this.nodes = raft.operations().nodes();
        this.traffic = new ProtocolTraffic(group);
        this.removeTap = raft.operations().tap(traffic);
    }

    /** Returns the changes since the last call, or a heartbeat; empty if nothing changed and no heartbeat is due. */
    Optional<String> update(long nowNanos, long nowMillis) {
        boolean isDue = !started || nowNanos - sentAtNanos >= HEARTBEAT_NANOS;
        ObjectNode update = PageJson.object();
        traffic.drainTo(update);
        putStatus(update);
        putEvents(update);
        if (!started) {
            update.put("connections", connections);
        }
        if (isDue) {
            putSummaries(update);
            putNodes(update);
            putSamples(update);
        }
        if (update.isEmpty() && !isDue) {
            return Optional.empty();
        }
        if (isDue) {
            sentAtNanos = nowNanos;
            started = true;
        }
        return Optional.of(update.put("node", node)
                .put("group", group)
                .put("at", nowMillis)
                .toString());
    }

    private void putStatus(ObjectNode update) {
        ReplicaStatus status =
                record.of(group, GroupHistory::status).flatMap(known -> known).orElse(null);
        if (status != null && !status.equals(sentStatus)) {
            sentStatus = status;
            PageJson.putStatus(update.putObject("status"), status);
        }
    }

    private void putNodes(ObjectNode update) {
        nodes.localStatus().filter(status -> !status.equals(sentNodes)).ifPresent(status -> {
            sentNodes = status;
            PageJson.putPlacement(update.putObject("placement"), status);
        });
    }

    private void putEvents(ObjectNode update) {
        List<ElectionEvent> events =
                record.of(group, known -> known.eventsAfter(sentEventNumber)).orElse(List.of());
        if (!events.isEmpty()) {
            ArrayNode list = update.putArray("happenings");
            events.forEach(event -> PageJson.putEvent(list.addObject(), event));
            sentEventNumber = events.getLast().number();
        }
    }

    private void putSummaries(ObjectNode update) {
        List<ReplicaStatus> summaries = record.statuses();
        if (!summaries.equals(sentSummaries)) {
            sentSummaries = summaries;
            ArrayNode list = update.putArray("groups");
            summaries.forEach(status -> PageJson.putSummary(list.addObject(), status));
        }
    }

    private void putSamples(ObjectNode update) {
        List<Sample> samples =
                record.of(group, known -> known.samplesAfter(sentSampleMillis)).orElse(List.of());
        if (!samples.isEmpty()) {
            ArrayNode list = update.putArray("samples");
            samples.forEach(sample -> PageJson.putSample(list.addObject(), sample));
            sentSampleMillis = samples.getLast().atMillis();
        }
        ObjectNode latency = PageJson.object();
        traffic.drainLatenciesTo(latency);
        if (!latency.isEmpty()) {
            update.set("latency", latency);
        }
    }

    void close() {
        removeTap.run();
    }
}
