package org.uitto.tools.clusterpage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.ProtocolEvent;
import org.uitto.ProtocolEvent.Direction;
import org.uitto.ProtocolEvent.LogMoved;
import org.uitto.ProtocolEvent.Message;
import org.uitto.log.LogPosition;

/**
 * Aggregates the protocol messages of one group between two polls. Its size depends only on the number of peers and
 * message types. Thread-safe.
 */
final class ProtocolTraffic implements Consumer<ProtocolEvent> {
    private static final int MAX_KINDS = 256;
    private static final int MAX_TERM_ENDS = 32;

    private record MessageKind(Direction direction, String peer, String type, boolean refused) {}

    private static final class Counts {
        private long count;
        private long entries;
    }

    private final String group;
    private final Map<MessageKind, Counts> counts = new LinkedHashMap<>();
    private final List<LogPosition> termEnds = new ArrayList<>();
    private final Latencies latencies = new Latencies();
    private @Nullable LogMoved log;
    private boolean logHasMoved;

    ProtocolTraffic(String group) {
        this.group = group;
    }

    @Override
    public void accept(ProtocolEvent event) {
        if (!event.group().value().equals(group)) {
            return;
        } else if (event instanceof Message message) {
            onMessage(message, System.nanoTime());
        } else if (event instanceof LogMoved moved) {
            onLog(moved);
        }
    }

    private synchronized void onMessage(Message message, long nowNanos) {
        latencies.observe(message, nowNanos);
        MessageKind kind =
                new MessageKind(message.direction(), message.peer().value(), message.type(), message.refused());
        if (counts.size() < MAX_KINDS || counts.containsKey(kind)) {
            Counts load = counts.computeIfAbsent(kind, _ -> new Counts());
            load.count++;
            load.entries += message.entryCount();
        }
    }

    private synchronized void onLog(LogMoved moved) {
        LogMoved before = log;
        if (before != null && before.last().term() != moved.last().term() && termEnds.size() < MAX_TERM_ENDS) {
            termEnds.add(before.last());
        }
        log = moved;
        logHasMoved = true;
    }

    /** Adds the activity since the last call to {@code update}, and resets it. */
    synchronized void drainTo(ObjectNode update) {
        if (!counts.isEmpty()) {
            ArrayNode list = update.putArray("messages");
            counts.forEach((kind, load) -> list.addArray()
                    .add(kind.direction().name().toLowerCase(Locale.ROOT))
                    .add(kind.peer())
                    .add(kind.type())
                    .add(kind.refused())
                    .add(load.count)
                    .add(load.entries));
            counts.clear();
        }
        if (log != null && logHasMoved) {
            ObjectNode moved = update.putObject("log")
                    .put("durable", log.durable().index())
                    .put("commit", log.commitIndex());
            put(moved.putArray("last"), log.last());
            ArrayNode ends = moved.putArray("turns");
            termEnds.forEach(end -> put(ends.addArray(), end));
            termEnds.clear();
            logHasMoved = false;
        }
    }

    synchronized void drainLatenciesTo(ObjectNode latency) {
        latencies.drainTo(latency);
    }

    private static void put(ArrayNode array, LogPosition position) {
        array.add(position.index()).add(position.term());
    }
}
