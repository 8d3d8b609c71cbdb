package org.uitto.samples.etcd;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.samples.etcd.metrics.Exposition;
import org.uitto.samples.etcd.metrics.GrpcMetrics;
import org.uitto.samples.etcd.metrics.ProcessMetrics;

/** etcd's plain HTTP endpoints: version, health, the probes {@code /livez} and {@code /readyz}, and metrics. */
final class HttpEndpoints {
    private static final String CLUSTER_VERSION = "3.5";

    /** @param type the content type of {@code text} */
    record Page(HttpResponseStatus status, CharSequence type, String text) {
        static Page of(boolean isHealthy, CharSequence type, String text) {
            return new Page(isHealthy ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE, type, text);
        }
    }

    /** One check of a probe, named as in etcd. It returns the reason if it fails. */
    private record Check(String name, Supplier<CompletionStage<Optional<String>>> run) {}

    private final EtcdNode node;
    private final GrpcMetrics calls;
    private final Check local = new Check("serializable_read", this::checkReplica);
    private final Check linearizable = new Check("linearizable_read", this::checkLinearizableRead);
    private final Map<String, List<Check>> probes = Map.of(
            "/livez",
            List.of(local),
            "/readyz",
            List.of(
                    new Check("data_corruption", this::checkReplica), // A replica halts if its data is corrupt.
                    local,
                    linearizable,
                    new Check("non_learner", this::checkIsVoter)));

    HttpEndpoints(EtcdNode node, GrpcMetrics calls) {
        this.node = node;
        this.calls = calls;
    }

    /** Returns the response for {@code path}, or empty if there is no such endpoint. */
    Optional<CompletionStage<Page>> at(String path, Map<String, List<String>> query) {
        return switch (path) {
            case "/version" ->
                Optional.of(CompletableFuture.completedFuture(Page.of(
                        true,
                        HttpHeaderValues.APPLICATION_JSON,
                        "{\"etcdserver\":\"" + MaintenanceService.ETCD_VERSION + "\",\"etcdcluster\":\""
                                + CLUSTER_VERSION + ".0\"}")));
            case "/health" ->
                Optional.of(
                        health(query.getOrDefault("serializable", List.of()).contains("true") ? local : linearizable));
            case "/metrics" ->
                Optional.of(node.queryStatus().handleAsync((replica, _) -> metrics(replica), node.executor()));
            default -> checksAt(path).map(checks -> probe(checks, query));
        };
    }

    private static CompletionStage<Page> health(Check check) {
        return check.run()
                .get()
                .thenApply(reason -> Page.of(
                        reason.isEmpty(),
                        HttpHeaderValues.APPLICATION_JSON,
                        JsonNodeFactory.instance
                                .objectNode()
                                .put("health", String.valueOf(reason.isEmpty()))
                                .put("reason", reason.orElse(""))
                                .toString()));
    }

    /** Returns the checks of a probe, or the single one that a path such as {@code /readyz/non_learner} names. */
    private Optional<List<Check>> checksAt(String path) {
        int slash = path.lastIndexOf('/');
        if (slash <= 0) {
            return Optional.ofNullable(probes.get(path));
        }
        return probes.getOrDefault(path.substring(0, slash), List.of()).stream()
                .filter(check -> check.name().equals(path.substring(slash + 1)))
                .findAny()
                .map(List::of);
    }

    /** Lists the checks if one fails, or with the parameter {@code verbose}. The parameter {@code exclude} skips one. */
    private static CompletionStage<Page> probe(List<Check> checks, Map<String, List<String>> query) {
        CompletionStage<String> report = CompletableFuture.completedStage("");
        for (Check check : checks) {
            if (!query.getOrDefault("exclude", List.of()).contains(check.name())) {
                report = report.thenCombine(
                        check.run().get(),
                        (lines, reason) -> lines
                                + reason.map(text -> "[-]" + check.name() + " failed: " + text + "\n")
                                        .orElse("[+]" + check.name() + " ok\n"));
            }
        }
        return report.thenApply(lines -> {
            boolean isHealthy = !lines.contains("[-]");
            String text = !isHealthy ? lines : query.containsKey("verbose") ? lines + "ok\n" : "ok\n";
            return Page.of(isHealthy, "text/plain; charset=utf-8", text);
        });
    }

    /** Needs no majority, because restarting this process would not bring one back. */
    private CompletionStage<Optional<String>> checkReplica() {
        return checkStatus(group -> group.role() != Role.HALTED, "the replica has halted");
    }

    private CompletionStage<Optional<String>> checkIsVoter() {
        return checkStatus(group -> group.configuration().isVoter(group.node()), "the node is not a voter");
    }

    private CompletionStage<Optional<String>> checkStatus(Predicate<GroupStatus> isHealthy, String otherwise) {
        return node.queryStatus()
                .handle((replica, failure) -> failure != null
                        ? Optional.of("the replica does not reply")
                        : isHealthy.test(replica.group()) ? Optional.empty() : Optional.of(otherwise));
    }

    private CompletionStage<Optional<String>> checkLinearizableRead() {
        if (node.group().filter(group -> group.leader().isEmpty()).isEmpty()) {
            return node.readLinearizable()
                    .handle((_, failure) -> Optional.ofNullable(failure)
                            .map(cause -> "RANGE ERROR:"
                                    + GrpcReplies.failure(cause).getStatus().getDescription()));
        }
        return checkStatus(group -> group.leader().isPresent(), "RAFT NO LEADER")
                .thenCompose(reason ->
                        reason.isPresent() ? CompletableFuture.completedStage(reason) : checkLinearizableRead());
    }

    /** @param replica null if the replica does not reply */
    private Page metrics(@Nullable ReplicaStatus replica) {
        Exposition out = new Exposition();
        out.info("etcd_server_version", "server_version", MaintenanceService.ETCD_VERSION);
        out.info("etcd_cluster_version", "cluster_version", CLUSTER_VERSION);
        out.info(
                "etcd_server_id",
                "server_id",
                Long.toHexString(node.members().own().getID()));
        out.gauge(
                "etcd_server_has_leader",
                replica != null && replica.group().leader().isPresent() ? 1 : 0);
        out.gauge("etcd_server_is_leader", replica != null && replica.group().role() == Role.LEADER ? 1 : 0);
        if (replica != null) {
            GroupStatus group = replica.group();
            out.gauge("etcd_server_is_learner", group.configuration().learners().contains(group.node()) ? 1 : 0);
            out.gauge("etcd_server_proposals_committed_total", group.commitIndex());
            out.gauge("etcd_server_proposals_applied_total", replica.appliedIndex());
        }
        Store state = node.local().latest();
        out.gauge("etcd_server_quota_backend_bytes", node.limits().storeBytes());
        out.gauge("etcd_mvcc_db_total_size_in_bytes", state.bytes());
        out.gauge("etcd_mvcc_db_total_size_in_use_in_bytes", state.latest().storedBytes());
        out.gauge("etcd_debugging_mvcc_keys_total", state.latest().keys().size());
        out.gauge("etcd_debugging_mvcc_current_revision", state.revision());
        out.gauge("etcd_debugging_mvcc_compact_revision", state.compactedRevision());
        node.counters().writeTo(out);
        calls.writeTo(out);
        ProcessMetrics.writeTo(out);
        return Page.of(true, Exposition.CONTENT_TYPE, out.toString());
    }
}
