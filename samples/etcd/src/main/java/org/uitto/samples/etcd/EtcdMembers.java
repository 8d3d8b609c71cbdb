package org.uitto.samples.etcd;

import com.google.common.hash.Hashing;
import com.ibm.etcd.api.Member;
import com.typesafe.config.Config;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.uitto.node.Contact;
import org.uitto.tools.server.ServiceSettings;

/**
 * The cluster members as etcd clients see them, with numeric ids derived from the node names.
 *
 * @param clusterId derived from the cluster name
 * @param own this node
 * @param all all members including this node, sorted by name
 */
record EtcdMembers(long clusterId, Member own, List<Member> all) {
    /**
     * Reads the members from this node's settings.
     *
     * @param listening this node's client address, used if {@code own} has none
     */
    static EtcdMembers of(Config settings, EtcdSettings own, InetSocketAddress listening) {
        String self = settings.getString("uitto.node");
        Map<String, Contact> clients = new HashMap<>(own.addresses());
        clients.putIfAbsent(self, ServiceSettings.contact(listening));
        EtcdSettings.advertisedAddress(settings).ifPresent(advertised -> clients.put(self, advertised));
        Map<String, Member> members = new TreeMap<>();
        settings.getObject("uitto.members").forEach((name, address) -> {
            Member.Builder member =
                    Member.newBuilder().setID(idOf(name)).setName(name).addPeerURLs("http://" + address.unwrapped());
            Optional.ofNullable(clients.get(name)).ifPresent(known -> member.addClientURLs(own.scheme() + known));
            members.put(name, member.build());
        });
        return new EtcdMembers(
                idOf(settings.getString("uitto.cluster")),
                Objects.requireNonNull(members.get(self)),
                List.copyOf(members.values()));
    }

    /** Never returns 0, which means "no member" in etcd. */
    static long idOf(String name) {
        return Hashing.sha256().hashString(name, StandardCharsets.UTF_8).asLong() | 1;
    }
}
