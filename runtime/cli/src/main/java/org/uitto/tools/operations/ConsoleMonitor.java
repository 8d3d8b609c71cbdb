package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.internal.census.CensusScope;
import org.uitto.tools.operations.Finding.Kind;

/** Samples the health of a cluster while a page of the console asks for it. All pages share the samples. Thread-safe; blocks. */
final class ConsoleMonitor {
    /** Shorter than that of a page's requests, so that each of them starts a sample. */
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** A younger sample is served at once, so that an unreachable node delays no page. */
    private static final Duration MAX_AGE = Duration.ofSeconds(15);

    private record Sample(TimestampedClusterView cluster, ObjectNode json, long nanos) {}

    private final Raft raft;
    private final Duration timeout;
    private final ClusterStatusQuery query;
    private final ConsoleChecks checks;
    private @Nullable CompletableFuture<Sample> sampling;
    private volatile @Nullable Sample latest;

    ConsoleMonitor(Raft raft, Duration timeout) {
        this.raft = raft;
        this.timeout = timeout;
        NodePoller poller =
                new NodePoller(address -> raft.operations().census().node(address, CensusScope.STARTED, timeout));
        this.query = ClusterStatusQuery.of(raft, (address, _) -> poller.poll(address));
        this.checks = new ConsoleChecks(raft, timeout, readTimeout());
    }

    /** Returns the timeout of a read, which may have to find a leader and log in first. */
    Duration readTimeout() {
        return timeout.multipliedBy(3);
    }

    /** Returns a recent view of the cluster; throws an {@link IllegalStateException} if no node responds. */
    ClusterView view() {
        ClusterView view = recent().join().cluster().view();
        if (view.replies().isEmpty()) {
            view = ClusterView.query(raft, timeout); // A sample does not wait for a node that pauses.
        }
        if (view.replies().isEmpty()) {
            throw new IllegalStateException("No node responds at " + view.unresponsiveAddresses() + ".");
        }
        return view;
    }

    ObjectNode status() {
        Sample sample = recent().join();
        return jsonObject().put("age_ms", since(sample.nanos()).toMillis()).putPOJO("cluster", sample.json());
    }

    ObjectNode messages() {
        return checks.messages(view());
    }

    private synchronized CompletableFuture<Sample> recent() {
        Sample known = latest;
        Duration age = known == null ? MAX_AGE : since(known.nanos());
        if (sampling == null || (sampling.isDone() && age.compareTo(INTERVAL) >= 0)) {
            sampling = CompletableFuture.supplyAsync(
                    this::sample,
                    task -> Thread.ofPlatform().daemon().name("console-sample").start(task));
        }
        return known != null && age.compareTo(MAX_AGE) < 0 ? CompletableFuture.completedFuture(known) : sampling;
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private Sample sample() {
        Optional<TimestampedClusterView> before = Optional.ofNullable(latest)
                .filter(sample -> since(sample.nanos()).compareTo(MAX_AGE) < 0)
                .map(Sample::cluster);
        TimestampedClusterView now = query.sample(_ -> NodePoller.MIN_WAIT);
        if (before.isPresent()
                && !before.get()
                        .view()
                        .unresponsiveAddresses()
                        .containsAll(now.view().unresponsiveAddresses())) {
            // The others have replied before the wait for that node, and may have lost their leader since.
            now = query.sample(_ -> NodePoller.MIN_WAIT);
        }
        long nanos = System.nanoTime();
        ClusterView view = now.view();
        ConsoleChecks.Results checked = checks.results(view, before.isEmpty());
        List<Finding> findings = new ArrayList<>(view.findings());
        findings.addAll(checked.findings());
        if (view.groups().isEmpty() && !view.replies().isEmpty()) {
            findings.add(Kind.UNCHECKED.of("The nodes that respond have not started any group."));
        }
        ObjectNode json = new ConsoleOverview(view, checked.formerGroups())
                .toJson(findings, GroupRates.of(now, before.orElse(now)), checked.backups())
                .putPOJO("names", checked.names())
                .put("connections", raft.operations().connections().text());
        Sample sample = new Sample(now, json, nanos);
        latest = sample;
        return sample;
    }
}
