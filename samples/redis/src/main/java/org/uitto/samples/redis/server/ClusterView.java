package org.uitto.samples.redis.server;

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
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;

/**
 * Presents the nodes as a Redis Cluster. A node that leads groups is the master of their slots; a node that leads none
 * is a replica of the first group's leader.
 *
 * <p>Confined to the {@link RedisServer}'s thread.
 */
final class ClusterView {
    private static final int ID_LENGTH = 40;

    private final boolean isCluster;
    private final String cluster;
    private final String own;
    private final Map<String, Contact> addresses;
    private final Slots slots;
    private final List<GroupLeaderTracker> groups;

    /**
     * @param isCluster whether clients are redirected to the leaders
     * @param addresses the client address of each node
     */
    ClusterView(boolean isCluster, String cluster, String own, Map<String, Contact> addresses, Slots slots) {
        this.isCluster = isCluster;
        this.cluster = cluster;
        this.own = own;
        this.addresses = new TreeMap<>(addresses);
        this.slots = slots;
        this.groups = Stream.generate(() -> new GroupLeaderTracker(own))
                .limit(slots.groups())
                .toList();
    }

    boolean isCluster() {
        return isCluster;
    }

    /** Returns the leadership of a group. */
    GroupLeaderTracker of(int group) {
        return groups.get(group);
    }

    /** Returns whether this node leads any group. */
    boolean isMaster() {
        return groups.stream().anyMatch(GroupLeaderTracker::isOwn);
    }

    boolean areLeadersKnown() {
        return groups.stream().allMatch(GroupLeaderTracker::isKnown);
    }

    /** Returns a {@code MOVED} redirection if another node is known to lead {@code slot}. */
    Optional<Reply> moved(int slot) {
        GroupLeaderTracker leadership = of(slots.groupOf(slot));
        Contact address =
                isCluster && slot != Slots.NONE && leadership.isRemote() ? addresses.get(leadership.latest()) : null;
        return address == null ? Optional.empty() : Optional.of(new Reply.Error("MOVED " + slot + " " + address));
    }

    /** Returns the groups whose keys clients expect on this node. Together the masters cover all groups. */
    List<Integer> localGroups() {
        return groupsOf(masterOf(own));
    }

    private List<Integer> groupsOf(String master) {
        return IntStream.range(0, groups.size())
                .filter(group -> of(group).latest().equals(master))
                .boxed()
                .toList();
    }

    private List<String> masters() {
        return groups.stream().map(GroupLeaderTracker::latest).distinct().toList();
    }

    private String masterOf(String node) {
        return masters().contains(node) ? node : of(0).latest();
    }

    /** Returns a master followed by its replicas. */
    private List<String> shardOf(String master) {
        return Stream.concat(
                        Stream.of(master),
                        addresses.keySet().stream()
                                .filter(node ->
                                        !node.equals(master) && masterOf(node).equals(master))
                                .filter(node -> groups.stream().noneMatch(group -> group.suspects(node))))
                .toList();
    }

    private long epochOf(String master) {
        return groupsOf(master).stream().mapToLong(group -> of(group).term()).sum();
    }

    String idOf(String node) {
        return Hashing.sha256()
                .hashString(cluster + "/" + node, StandardCharsets.UTF_8)
                .toString()
                .substring(0, ID_LENGTH);
    }

    String ownId() {
        return idOf(own);
    }

    Contact addressOf(String node) {
        return addresses.getOrDefault(node, new Contact("", 0));
    }

    /** Returns the reply to {@code CLUSTER SLOTS}. */
    Reply slots() {
        List<Reply> ranges = new ArrayList<>();
        for (int group = 0; group < groups.size(); group++) {
            List<Reply> range = new ArrayList<>(bounds(group));
            for (String node : shardOf(of(group).latest())) {
                Contact address = addressOf(node);
                range.add(Reply.array(
                        Reply.of(address.host()), Reply.of(address.port()), Reply.of(idOf(node)), Reply.EMPTY_ARRAY));
            }
            ranges.add(Reply.array(range));
        }
        return Reply.array(ranges);
    }

    private List<Reply> bounds(int group) {
        return List.of(Reply.of(slots.first(group)), Reply.of(slots.last(group)));
    }

    /** Returns the reply to {@code CLUSTER SHARDS}. */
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
        List<Reply> ranges = groupsOf(master).stream()
                .flatMap(group -> bounds(group).stream())
                .toList();
        return new Reply.Map(List.of(Reply.of("slots"), Reply.array(ranges), Reply.of("nodes"), Reply.array(nodes)));
    }

    /** Returns the text of {@code CLUSTER NODES}, one line per node. */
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

    /** Returns the text of {@code CLUSTER INFO}. */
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
                                + groups.stream()
                                        .mapToLong(GroupLeaderTracker::term)
                                        .sum(),
                        "cluster_my_epoch:" + epochOf(masterOf(own)))
                + "\r\n";
    }

    /** Returns the addresses of this node's replicas, if it is a master. */
    List<Contact> replicas() {
        return shardOf(own).stream().skip(1).map(this::addressOf).toList();
    }

    Contact masterAddress() {
        return addressOf(masterOf(own));
    }

    /** Returns the leader of the first group followed by the other nodes, except for one that may have just failed. */
    List<String> leaderAndFollowers() {
        return shardOf(of(0).latest());
    }

    String own() {
        return own;
    }

    int ownPort() {
        return addressOf(own).port();
    }

    /** Returns the reply to {@code ROLE}. */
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
