package org.uitto.samples.etcd;

import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.tools.metrics.ResidentMemory;

/** etcd's plain HTTP endpoints: version, health, and a subset of its metrics. */
final class HttpEndpoints {
    private final EtcdNode node;
    private final Limits limits;

    HttpEndpoints(EtcdNode node, Limits limits) {
        this.node = node;
        this.limits = limits;
    }

    /** @param type the content type of {@code text} */
    record Page(HttpResponseStatus status, CharSequence type, String text) {
        static Page json(HttpResponseStatus status, String text) {
            return new Page(status, HttpHeaderValues.APPLICATION_JSON, text);
        }
    }

    /** Returns the response for {@code path}, or empty if there is no such endpoint. */
    Optional<CompletionStage<Page>> at(String path) {
        return switch (path) {
            case "/version" ->
                Optional.of(CompletableFuture.completedFuture(Page.json(
                        HttpResponseStatus.OK,
                        "{\"etcdserver\":\"" + MaintenanceService.ETCD_VERSION + "\",\"etcdcluster\":\"3.4.0\"}")));
            case "/health" -> Optional.of(node.readLinearizable().handle((state, failure) -> health(failure == null)));
            case "/metrics" -> Optional.of(metrics());
            default -> Optional.empty();
        };
    }

    private static Page health(boolean isHealthy) {
        return Page.json(
                isHealthy ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                "{\"health\":\"" + isHealthy + "\"}");
    }

    private CompletionStage<Page> metrics() {
        return node.queryStatus().handle((replica, failure) -> {
            Store state = node.local().latest();
            Optional<GroupStatus> group = failure == null ? Optional.of(replica.group()) : Optional.empty();
            Map<String, Long> gauges = new LinkedHashMap<>();
            gauges.put(
                    "etcd_server_has_leader", group.flatMap(GroupStatus::leader).isPresent() ? 1L : 0);
            gauges.put(
                    "etcd_server_is_leader",
                    group.filter(own -> own.role() == Role.LEADER).isPresent() ? 1L : 0);
            gauges.put("etcd_server_quota_backend_bytes", limits.storeBytes());
            gauges.put("etcd_mvcc_db_total_size_in_bytes", state.bytes());
            gauges.put("etcd_mvcc_db_total_size_in_use_in_bytes", state.latest().storedBytes());
            gauges.put("etcd_debugging_mvcc_keys_total", (long)
                    state.latest().keys().size());
            ResidentMemory.bytes(ProcessHandle.current().pid())
                    .ifPresent(bytes -> gauges.put("process_resident_memory_bytes", bytes));
            return new Page(
                    HttpResponseStatus.OK,
                    "text/plain; version=0.0.4; charset=utf-8",
                    gauges.entrySet().stream()
                            .map(gauge -> "# TYPE " + gauge.getKey() + " gauge\n" + gauge.getKey() + " "
                                    + gauge.getValue() + "\n")
                            .collect(Collectors.joining()));
        });
    }
}
