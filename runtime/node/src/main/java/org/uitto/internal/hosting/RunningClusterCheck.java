package org.uitto.internal.hosting;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AllDeadLetters;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.CensusTaker;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.census.Retry;
import org.uitto.internal.census.Uncertainty;
import org.uitto.internal.registry.RegistryClient;
import org.uitto.internal.registry.RegistryMessage;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.node.GroupDirectory.ListGroups;
import org.uitto.platform.Platform;
import org.uitto.text.internal.Durations;

/**
 * Tells a new cluster, which may restore a backup, from one in which this node has lost its disk. Runs once, before the node's actors start, and
 * blocks its thread.
 *
 * <p>The record of a join in the backup location cannot replace this check, because that location may be read-only.
 */
final class RunningClusterCheck {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);
    private static final int POLLS_PER_WARNING = 20;

    /** The evidence of one node. */
    enum Finding {
        DATA,
        NO_DATA,
        UNCONFIRMED
    }

    private final NodeEnvironment environment;
    private final UittoSettings settings;
    private final Platform platform;
    private final CensusTaker taker;
    private int pollCount;
    private long confirmedSinceNanos;

    RunningClusterCheck(NodeEnvironment environment) {
        this.environment = environment;
        this.settings = environment.settings();
        this.platform = Platform.of(environment.system());
        this.taker = new AdminClient(environment.system(), settings, environment.remoting()).census();
    }

    /**
     * Returns whether a node in the settings has data.
     *
     * @throws IOException if only other nodes have data. This node would not wait for them before it bootstraps a group
     */
    boolean hasData() throws IOException {
        Set<String> others = new TreeSet<>(settings.contacts());
        others.remove(settings.self().orElseThrow().toString());
        if (others.isEmpty()) {
            requireNoCallerWithData();
            return false;
        }
        return !nodesWithData(others, RunningClusterCheck::ofConfigured, settings.bootstrapDelay())
                .isEmpty();
    }

    /** A sole member knows no other node. But those that have joined it keep sending it requests, which are dead letters for now. */
    private void requireNoCallerWithData() throws IOException {
        Duration wait = settings.repair().interval().plus(RegistryClient.TIMEOUT);
        environment
                .log()
                .info(
                        "Waiting {} before the restore, in case other nodes have joined this one earlier.",
                        Durations.format(wait));
        Set<String> callers = ConcurrentHashMap.newKeySet();
        ActorRef<AllDeadLetters> listener = environment.spawn(
                Behaviors.<AllDeadLetters>receiveMessage(letter -> {
                    callerOf(letter.message()).ifPresent(callers::add);
                    return Behaviors.same();
                }),
                "uitto-restore-callers",
                DispatcherSelector.fromConfig(settings.raftDispatcher()));
        Adapter.toClassic(environment.system())
                .getEventStream()
                .subscribe(Adapter.toClassic(listener), AllDeadLetters.class);
        try {
            List<String> found = nodesWithData(callers, RunningClusterCheck::ofCaller, wait);
            if (!found.isEmpty()) {
                throw new IOException(
                        "The nodes at " + found
                                + " have joined this one earlier, and have data that may be newer than the backup."
                                + " To rejoin them, list them in uitto.contact-points. To restore, stop them and delete their data.");
            }
        } finally {
            Adapter.toClassic(listener).tell(PoisonPill.getInstance(), org.apache.pekko.actor.ActorRef.noSender());
        }
    }

    private static Optional<String> callerOf(Object message) {
        if (message instanceof ListGroups request) {
            return addressOf(request.replyTo());
        } else if (message instanceof RegistryMessage.Ping ping) {
            return addressOf(ping.replyTo());
        }
        return Optional.empty();
    }

    private static Optional<String> addressOf(ActorRef<?> actor) {
        Address address = actor.path().address();
        return address.getHost().map(host -> host + ":" + address.getPort().orElseThrow());
    }

    /** Waits until a node shows data, or until all have shown for {@code quietTime} that they have none. */
    private List<String> nodesWithData(Set<String> addresses, Function<NodeCensus, Finding> rule, Duration quietTime)
            throws IOException {
        confirmedSinceNanos = platform.nanoTime();
        Map<Finding, List<String>> findings = Retry.unlimited(POLL_INTERVAL)
                .blockUntil(
                        platform,
                        () -> poll(addresses, rule),
                        found -> isStopped()
                                || found.containsKey(Finding.DATA)
                                || (!found.containsKey(Finding.UNCONFIRMED)
                                        && found.getOrDefault(Finding.NO_DATA, List.of())
                                                .containsAll(addresses)
                                        && platform.nanoTime() - confirmedSinceNanos >= quietTime.toNanos()));
        if (isStopped()) {
            throw new InterruptedIOException("The node was stopped.");
        }
        return findings.getOrDefault(Finding.DATA, List.of());
    }

    private boolean isStopped() {
        return environment.watcher().isSystemTerminating()
                || Thread.currentThread().isInterrupted();
    }

    private Map<Finding, List<String>> poll(Set<String> addresses, Function<NodeCensus, Finding> rule) {
        Map<Finding, List<String>> findings =
                platform.join(taker.take(addresses, CensusScope.ALL, REQUEST_TIMEOUT)).nodes().values().stream()
                        .collect(Collectors.groupingBy(
                                rule, Collectors.mapping(NodeCensus::address, Collectors.toList())));
        if (findings.containsKey(Finding.UNCONFIRMED)) {
            confirmedSinceNanos = platform.nanoTime();
            if (++pollCount % POLLS_PER_WARNING == 3) {
                environment
                        .log()
                        .warn(
                                "The restore waits until the nodes at {} have started their groups and shown that they have no data."
                                        + " If this node only replaces its disk, remove uitto.backup.restore-from.",
                                findings.get(Finding.UNCONFIRMED));
            }
        }
        return findings;
    }

    /** The entry that remains of a deleted replica counts as data, because it shows that the group has moved to other nodes. */
    static Finding ofConfigured(NodeCensus node) {
        if (!node.stored().isEmpty()
                || node.replicas().stream()
                        .anyMatch(replica -> replica.lastLog().index() > 0)) {
            return Finding.DATA;
        }
        return node.started().isEmpty() || isUncertain(node) ? Finding.UNCONFIRMED : Finding.NO_DATA;
    }

    /** Clients send the same requests, and reply to none. Retired nodes are no members. Neither must prevent a restore. */
    static Finding ofCaller(NodeCensus node) {
        if (!node.stored().isEmpty()
                || node.replicas().stream()
                        .anyMatch(replica -> replica.lastLog().index() > 0
                                && replica.configuration().isMember(replica.node()))) {
            return Finding.DATA;
        }
        return node.isResponsive() && isUncertain(node) ? Finding.UNCONFIRMED : Finding.NO_DATA;
    }

    /** Returns whether a later census may find more. */
    private static boolean isUncertain(NodeCensus node) {
        return node.isStarting()
                || node.others().isUnknownBecause(Uncertainty.JOURNAL_UNRESPONSIVE)
                || !node.groups(copy -> copy.mayHaveData() && !copy.hasData()).isEmpty();
    }
}
