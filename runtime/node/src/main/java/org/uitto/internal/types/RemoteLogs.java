package org.uitto.internal.types;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.CensusTaker;
import org.uitto.internal.hosting.ClusterNameCheck;
import org.uitto.internal.hosting.NodeEnvironment;
import org.uitto.internal.hosting.PlacementCensus;
import org.uitto.internal.hosting.Proxies;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.node.Contact;

/**
 * Finds the shared logs of nodes that contact this one, but that it does not know. A node that has lost its disk and
 * lacks the setting starts no log, so it would otherwise ignore the leader that keeps it from bootstrapping an ordinary
 * group again. Thread-safe.
 */
final class RemoteLogs {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final NodeEnvironment environment;
    private final Proxies proxies;
    private final CensusTaker census;
    private final ClusterNameCheck names;

    /** The addresses that were asked within the last {@link #TIMEOUT}. */
    private final Set<String> asked = ConcurrentHashMap.newKeySet();

    /** Never reset: an outage of a log must not permit a second copy of its types. */
    private final Set<GroupId> announced = new ConcurrentSkipListSet<>();

    RemoteLogs(NodeEnvironment environment, Proxies proxies, CensusTaker census, ClusterNameCheck names) {
        this.environment = environment;
        this.proxies = proxies;
        this.census = census;
        this.names = names;
    }

    /** Returns the logs that must be read before this node creates a type. */
    Set<GroupId> announced() {
        return announced;
    }

    /**
     * Called when a node addresses this one as a member of a group that it may not run. A node with data ignores that,
     * because the sender may be of another cluster.
     */
    void onCall(Contact from) {
        String address = from.toString();
        if (environment.registry().contacts().contains(address)
                || environment.registry().replicas().histories().stream().anyMatch(id -> id != Lineage.NO_ID)
                || !asked.add(address)) {
            return;
        }
        environment
                .system()
                .scheduler()
                .scheduleOnce(
                        TIMEOUT,
                        () -> asked.remove(address),
                        environment.system().executionContext());
        census.node(address, CensusScope.NODES, TIMEOUT)
                .thenAccept(node -> PlacementCensus.logsOn(node)
                        .forEach(log -> names.ifAdmitted(address, () -> add(log, address))));
    }

    private void add(GroupId log, String address) {
        proxies.contactsOf(log).learn(List.of(address));
        if (announced.add(log)) {
            environment
                    .log()
                    .warn(
                            "The node at {} runs {}, and counts this node, which has no data, as a member of a group. No entity type is created until the leader of that log"
                                    + " has reported its types. If it has none, start its members. If that node belongs to a former cluster, stop it and restart this one.",
                            address,
                            log);
        }
    }
}
