package org.uitto.testkit.internal.split;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.GroupId;
import org.uitto.replicated.internal.compatibility.OlderPeers;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.proxy.Proxy;
import org.uitto.replicated.internal.proxy.ProxyLimits;
import org.uitto.replicated.internal.proxy.ReplicaLocator;

/** The proxies of one process, which reach the replicas over the simulated network. */
final class SimulatedProxies {

    private final SplitCluster cluster;
    private final SimulatedProcess process;
    private final ProxyLimits limits;
    private final Map<GroupId, ActorRef<Object>> proxies = new HashMap<>();

    SimulatedProxies(SplitCluster cluster, SimulatedProcess process) {
        this.cluster = cluster;
        this.process = process;
        this.limits = new ProxyLimits(process.clock());
    }

    /** Returns the proxy for {@code group}, which is created on first use. */
    ActorRef<Object> of(GroupId group) {
        return proxies.computeIfAbsent(
                group,
                missing -> process.spawn(
                        Proxy.create(new Proxy.ProxySetup(
                                group.value(),
                                new Locator(group),
                                cluster.setup().proxy(),
                                process.clock(),
                                proxy -> process.remoteRef(process.id() + OlderPeers.NAME_SUFFIX, proxy::tell),
                                limits)),
                        "proxy-" + group));
    }

    private final class Locator implements ReplicaLocator {

        private final GroupId group;
        private final Map<String, ActorRef<ReplicaInput>> replicas = new HashMap<>();

        Locator(GroupId group) {
            this.group = group;
        }

        @Override
        public List<String> contacts() {
            return cluster.addresses();
        }

        @Override
        public Optional<String> own() {
            return Optional.of(SplitCluster.contactOf(process.id()).toString()).filter(contacts()::contains);
        }

        @Override
        public ActorRef<ReplicaInput> at(String contact) {
            return replicas.computeIfAbsent(
                    contact,
                    missing -> process.functionRef(
                            "to-replica",
                            message -> process.send(
                                    SplitCluster.nodeAt(contact),
                                    message,
                                    arrived -> cluster.deliver(contact, group, arrived))));
        }

        @Override
        public boolean isLocal(ActorRef<ReplicaInput> replica) {
            return replicas.entrySet().stream()
                    .anyMatch(known -> known.getValue() == replica
                            && SplitCluster.nodeAt(known.getKey()).equals(process.id()));
        }
    }
}
