package org.uitto.testkit.internal.scale;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.GroupId;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.proxy.KnownAddresses;
import org.uitto.replicated.internal.proxy.Proxy;
import org.uitto.replicated.internal.proxy.ReplicaLocator;

/** The proxies of one node, one for each group, with all nodes as contact points. They send no commands. */
final class IdleProxies {
    private final ScaleCluster cluster;
    private final ScaleNode node;
    private final Map<String, ScaleNode> nodesByAddress = new HashMap<>();
    private final List<ActorRef<Object>> proxies;
    private long queryCount;

    IdleProxies(ScaleCluster cluster, ScaleNode node, List<GroupId> groups) {
        this.cluster = cluster;
        this.node = node;
        List<String> addresses = cluster.addresses();
        this.proxies = groups.stream()
                .map(group -> node.process()
                        .spawn(
                                Proxy.create(new Proxy.ProxySetup(
                                        group.value(),
                                        new Locator(group, new KnownAddresses(addresses)),
                                        cluster.settings().proxy(),
                                        node.process().clock(),
                                        UnaryOperator.identity())),
                                "proxy-" + group))
                .toList();
    }

    /** Refreshes all member lists, as {@code MemberListRefresher} does periodically, and returns the number of queries. */
    long refresh() {
        long before = queryCount;
        proxies.forEach(proxy -> proxy.tell(ProxyInput.RefreshMembers.INSTANCE));
        cluster.world().runFor(Duration.ofMillis(100));
        return queryCount - before;
    }

    private final class Locator implements ReplicaLocator {
        private final GroupId group;
        private final KnownAddresses known;

        Locator(GroupId group, KnownAddresses known) {
            this.group = group;
            this.known = known;
        }

        @Override
        public List<String> contacts() {
            return known.all();
        }

        @Override
        public void learn(List<String> members) {
            known.learn(members);
        }

        @Override
        public ActorRef<ReplicaInput> at(String contact) {
            return node.process().functionRef("replica", (ReplicaInput request) -> ask(contact, request));
        }

        /** Only counts a query to an omitted replica, which would know no leader. */
        @Override
        public void ask(String contact, ReplicaInput request) {
            queryCount++;
            ScaleNode to = nodesByAddress.computeIfAbsent(contact, cluster::nodeAt);
            if (to.runs(group)) {
                node.send(to, group, request);
            }
        }
    }
}
