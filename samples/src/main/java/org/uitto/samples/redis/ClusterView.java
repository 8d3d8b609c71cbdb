package org.uitto.samples.redis;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.uitto.node.Contact;

/**
 * The nodes as clients of a Redis Cluster see them. One that leads groups is the master of their slots; those that lead none are replicas
 * of the one that leads the first.
 *
 * <p>Belongs to the {@link RedisServer}.
 */
final class ClusterView {
    private static final int ID_LETTERS = 40;

    private final boolean isCluster;
    private final String cluster;
    private final String own;
    private final Map<String, Contact> addresses;
    private final Slots slots;
    private final List<Leadership> groups;

    /**
     * @param isCluster whether clients are told to go to the leaders
     * @param addresses where each node serves clients
     */
    ClusterView(boolean isCluster, String cluster, String own, Map<String, Contact> addresses, Slots slots) {
        this.isCluster = isCluster;
        this.cluster = cluster;
        this.own = own;
        this.addresses = new TreeMap<>(addresses);
        this.slots = slots;
        this.groups =
                Stream.generate(() -> new Leadership(own)).limit(slots.groups()).toList();
    }

    boolean isCluster() {
        return isCluster;
    }

    /** Who leads a group. */
    Leadership of(int group) {
        return groups.get(group);
    }

    /** Whether this node leads any. */
    boolean isMaster() {
        return groups.stream().anyMatch(Leadership::isOwn);
    }

    boolean areLeadersKnown() {
        return groups.stream().allMatch(Leadership::isKnown);
    }

    /** Where the client must go for {@code slot}, if that is another node and it is known. */
    Optional<Reply> moved(int slot) {
        Leadership leadership = of(slots.groupOf(slot));
        Contact address =
                isCluster && slot != Slots.NONE && leadership.isAnothers() ? addresses.get(leadership.latest()) : null;
        return address == null ? Optional.empty() : Optional.of(new Reply.Error("MOVED " + slot + " " + address));
    }

    /** The groups whose keys clients expect to find at this node: those of all masters together are all. */
    List<Integer> groupsHere() {
        return groupsOf(masterOf(own));
    }

    private List<Integer> groupsOf(String master) {
        return IntStream.range(0, groups.size())
                .filter(group -> of(group).latest().equals(master))
                .boxed()
                .toList();
    }

    private List<String> masters() {
        return groups.stream().map(Leadership::latest).distinct().toList();
    }

    private String masterOf(String node) {
        return masters().contains(node) ? node : of(0).latest();
    }

    /** A master, then its replicas. */
    private List<String> shardOf(String master) {
        return Stream.concat(
                        Stream.of(master),
                        addresses.keySet().stream()
                                .filter(node ->
                                        !node.equals(master) && masterOf(node).equals(master))
                                .filter(node -> groups.stream().noneMatch(group -> group.misses(node))))
                .toList();
    }

    private long epochOf(String master) {
        return groupsOf(master).stream().mapToLong(group -> of(group).term()).sum();
    }

    private String idOf(String node) {
        return Hashing.sha256()
                .hashString(cluster + "/" + node, StandardCharsets.UTF_8)
                .toString()
                .substring(0, ID_LETTERS);
    }

    String ownId() {
        return idOf(own);
    }

    private Contact addressOf(String node) {
        return addresses.getOrDefault(node, new Contact("", 0));
    }

    /** As {@code CLUSTER SLOTS} has them. */
    Reply slots() {
        List<Reply> runs = new ArrayList<>();
        for (int group = 0; group < groups.size(); group++) {
            List<Reply> run = new ArrayList<>(bounds(group));
            for (String node : shardOf(of(group).latest())) {
                Contact address = addressOf(node);
                run.add(Reply.array(
                        Reply.of(address.host()), Reply.of(address.port()), Reply.of(idOf(node)), Reply.EMPTY_ARRAY));
            }
            runs.add(Reply.array(run));
        }
        return Reply.array(runs);
    }

    private List<Reply> bounds(int group) {
        return List.of(Reply.of(slots.first(group)), Reply.of(slots.last(group)));
    }

    /** As {@code CLUSTER SHARDS} has them. */
    Reply shards() {
        return Reply.array(masters().stream().map(this::shard).toList());
    }

    private Reply shard(String master) {
        List<Reply> nodes = new ArrayList<>();
        for (String node : shardOf(master)) {
            Contact address = addressOf(node);
            nodes.add(new Reply.Map(List.of(
                    Reply.of("id"), Reply.of(idOf(node)),
                    Reply.of("port"), Reply.of(address.port()),
                    Reply.of("ip"), Reply.of(address.host()),
                    Reply.of("endpoint"), Reply.of(address.host()),
                    Reply.of("role"), Reply.of(node.equals(master) ? "master" : "replica"),
                    Reply.of("replication-offset"), Reply.of(epochOf(master)),
                    Reply.of("health"), Reply.of("online"))));
        }
        List<Reply> runs = groupsOf(master).stream()
                .flatMap(group -> bounds(group).stream())
                .toList();
        return new Reply.Map(List.of(Reply.of("slots"), Reply.array(runs), Reply.of("nodes"), Reply.array(nodes)));
    }

    /** As {@code CLUSTER NODES} has them, a line each. */
    String lines() {
        StringBuilder lines = new StringBuilder();
        for (String master : masters()) {
            for (String node : shardOf(master)) {
                Contact address = addressOf(node);
                lines.append(idOf(node) + " " + address + "@" + address.port())
                        .append(node.equals(own) ? " myself," : " ")
                        .append(node.equals(master) ? "master -" : "slave " + idOf(master))
                        .append(" 0 0 " + epochOf(master) + " connected");
                groupsOf(node).forEach(group -> lines.append(" " + slots.first(group) + "-" + slots.last(group)));
                lines.append('\n');
            }
        }
        return lines.toString();
    }

    /** What {@code CLUSTER INFO} says. */
    String info() {
        return String.join(
                        "\r\n",
                        "cluster_state:" + (areLeadersKnown() ? "ok" : "fail"),
                        "cluster_slots_assigned:" + Slots.COUNT,
                        "cluster_slots_ok:" + Slots.COUNT,
                        "cluster_slots_pfail:0",
                        "cluster_slots_fail:0",
                        "cluster_known_nodes:" + addresses.size(),
                        "cluster_size:" + masters().size(),
                        "cluster_current_epoch:"
                                + groups.stream().mapToLong(Leadership::term).sum(),
                        "cluster_my_epoch:" + epochOf(masterOf(own)))
                + "\r\n";
    }

    /** Where the replicas of this node are, if it is a master. */
    List<Contact> replicas() {
        return shardOf(own).stream().skip(1).map(this::addressOf).toList();
    }

    Contact masterAddress() {
        return addressOf(masterOf(own));
    }

    int ownPort() {
        return addressOf(own).port();
    }

    /** What {@code ROLE} says of this node. */
    Reply role(long offset) {
        if (!isMaster()) {
            return Reply.array(
                    Reply.of("slave"),
                    Reply.of(masterAddress().host()),
                    Reply.of(masterAddress().port()),
                    Reply.of("connected"),
                    Reply.of(offset));
        }
        List<Reply> replicas = new ArrayList<>();
        for (Contact each : replicas()) {
            replicas.add(
                    Reply.array(Reply.of(each.host()), Reply.of(Bytes.of(each.port())), Reply.of(Bytes.of(offset))));
        }
        return Reply.array(Reply.of("master"), Reply.of(offset), Reply.array(replicas));
    }

    int size() {
        return addresses.size();
    }
}
