package org.uitto.log;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The membership of a group (paper §6): its members with their addresses and storage ids, and its protocol version. It
 * is a log entry, and each node uses the newest one in its log, committed or not.
 *
 * <p>A change of voters goes through up to three configurations. The first names the future voters while the new ones
 * catch up ({@link #target()}). The second is the joint configuration, which needs both majorities
 * ({@link #outgoing()}). The third omits the removed members. Members that are not voters are learners: they receive
 * the log but do not vote.
 *
 * @param voters the voting members, ordered by id; empty only on a node that has not heard from its group yet
 * @param outgoing in a joint configuration, the previous voters, whose majority must agree too; otherwise empty
 * @param target the future voters, once all of them have caught up; empty unless a change is in progress
 * @param members all nodes that receive the log, including all of the above
 * @param version the protocol version that the group has agreed on; nodes that do not support it cannot participate.
 *     Never decreases
 */
public record Configuration(
        SortedSet<NodeId> voters,
        SortedSet<NodeId> outgoing,
        SortedSet<NodeId> target,
        SortedMap<NodeId, Member> members,
        int version) {
    /** The configuration of a node that has not heard from its group yet. */
    public static final Configuration UNKNOWN = new Configuration(
            new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), new TreeMap<>(), ProtocolVersion.FIRST);

    private static final int LAYOUT = 2;

    /** Uitto 0.1 rejects this layout, which keeps it out of a group that has upgraded. */
    private static final int LAYOUT_WITH_VERSION = 3;

    private static final int MAX_VERSION = 255;
    private static final long UNKNOWN_STORAGE = 0;
    private static final int VOTER = 1;
    private static final int OUTGOING = 2;
    private static final int TARGET = 4;
    private static final int ALL_ROLES = VOTER | OUTGOING | TARGET;

    public Configuration {
        if (version < ProtocolVersion.FIRST || version > MAX_VERSION) {
            throw new IllegalArgumentException("Invalid protocol version " + version);
        }
        if (voters.isEmpty() && !members.isEmpty()) {
            throw new IllegalArgumentException("A group needs at least one voter");
        }
        for (Set<NodeId> part : Arrays.asList(voters, outgoing, target)) {
            if (!members.keySet().containsAll(part)) {
                throw new IllegalArgumentException("Invalid group configuration: the voters " + part
                        + " are not all among the members " + members.keySet());
            }
        }
        if (!outgoing.isEmpty() && !target.isEmpty()) {
            throw new IllegalArgumentException("The membership change to the voters " + target
                    + " cannot start before the change from the voters " + outgoing + " is complete");
        }
        voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
        outgoing = Collections.unmodifiableSortedSet(new TreeSet<>(outgoing));
        target = Collections.unmodifiableSortedSet(new TreeSet<>(target));
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    }

    /**
     * Returns a configuration of these voters, with unknown addresses and storage ids.
     *
     * @throws IllegalArgumentException if there are none
     */
    public static Configuration of(Collection<NodeId> voters) {
        return of(voters.stream().collect(Collectors.toMap(voter -> voter, _ -> Member.UNKNOWN)));
    }

    /**
     * Returns a configuration in which all {@code members} are voters.
     *
     * @throws IllegalArgumentException if there are none
     */
    public static Configuration of(Map<NodeId, Member> members) {
        if (members.isEmpty()) {
            throw new IllegalArgumentException("A group needs at least one voter");
        }
        return new Configuration(
                new TreeSet<>(members.keySet()),
                new TreeSet<>(),
                new TreeSet<>(),
                new TreeMap<>(members),
                ProtocolVersion.FIRST);
    }

    /** Returns a copy in which the member {@code node} has the storage id {@code storage}. */
    public Configuration with(NodeId node, StorageId storage) {
        SortedMap<NodeId, Member> changed = new TreeMap<>(members);
        changed.put(node, member(node).withStorage(storage));
        return new Configuration(voters, outgoing, target, changed, version);
    }

    /** Returns a copy with {@code more} added as learners. For existing members, only the address is updated. */
    public Configuration withLearners(Map<NodeId, Member> more) {
        SortedMap<NodeId, Member> changed = new TreeMap<>(members);
        more.forEach((node, member) -> changed.merge(
                node, member, (known, update) -> new Member(update.contact().or(known::contact), known.storage())));
        return new Configuration(voters, outgoing, target, changed, version);
    }

    /** Returns a copy without {@code nodes}, which must not be voters. */
    public Configuration withoutLearners(Set<NodeId> nodes) {
        SortedMap<NodeId, Member> rest = new TreeMap<>(members);
        rest.keySet().removeAll(nodes);
        return new Configuration(voters, outgoing, target, rest, version);
    }

    /** Returns a copy whose target is {@code newVoters}, which must be members. They catch up before they vote. */
    public Configuration towards(Set<NodeId> newVoters) {
        return new Configuration(voters, outgoing, new TreeSet<>(newVoters), members, version);
    }

    /**
     * Returns the joint configuration of the current voters and {@code newVoters}, which must be members (paper §6).
     */
    public Configuration jointWith(Set<NodeId> newVoters) {
        return new Configuration(new TreeSet<>(newVoters), voters, new TreeSet<>(), members, version);
    }

    /**
     * Returns the configuration that follows this joint one: only the new voters vote, and the other outgoing voters
     * are removed.
     */
    public Configuration afterJoint() {
        SortedSet<NodeId> leaving = new TreeSet<>(outgoing);
        leaving.removeAll(voters);
        SortedMap<NodeId, Member> rest = new TreeMap<>(members);
        rest.keySet().removeAll(leaving);
        return new Configuration(voters, new TreeSet<>(), target, rest, version);
    }

    /** Returns a copy with the protocol version {@code newVersion}. */
    public Configuration speaking(int newVersion) {
        return new Configuration(voters, outgoing, target, members, newVersion);
    }

    /** Returns whether this is a joint configuration, which needs a majority of both the old and the new voters. */
    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    /** Returns whether {@code node} is one of the voters or outgoing voters. */
    public boolean isVoter(NodeId node) {
        return voters.contains(node) || outgoing.contains(node);
    }

    /** Returns whether {@code node} is a voter or a learner. */
    public boolean isMember(NodeId node) {
        return members.containsKey(node);
    }

    /** Returns the non-voting members. */
    public SortedSet<NodeId> learners() {
        return members.keySet().stream().filter(node -> !isVoter(node)).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the storage id that {@code node} must have; empty if it is unknown, in which case any is accepted. */
    public Optional<StorageId> storageOf(NodeId node) {
        return member(node).storage();
    }

    /** Returns the address of {@code node}, if it is known. */
    public Optional<String> contactOf(NodeId node) {
        return member(node).contact();
    }

    /** Returns whether {@code contact} is the address of {@code node}, in any spelling. */
    public boolean isReachedAt(NodeId node, String contact) {
        return member(node).isAt(contact);
    }

    private Member member(NodeId node) {
        return members.getOrDefault(node, Member.UNKNOWN);
    }

    /** Returns whether {@code nodes} include a majority of the voters, and of the outgoing voters if there are any. */
    public boolean isQuorum(Set<NodeId> nodes) {
        return isMajority(voters, nodes) && (outgoing.isEmpty() || isMajority(outgoing, nodes));
    }

    /** Returns whether {@code nodes} include more than half of {@code all}. */
    public static boolean isMajority(Set<NodeId> all, Set<NodeId> nodes) {
        long held = all.stream().filter(nodes::contains).count();
        return held > all.size() / 2;
    }

    /**
     * Returns the largest value of {@code reached} that a majority of the voters, and of the outgoing voters if there
     * are any, has reached; 0 without voters.
     */
    public long reachedByQuorum(ToLongFunction<NodeId> reached) {
        long byVoters = reachedByMajority(voters, reached);
        return outgoing.isEmpty() ? byVoters : Math.min(byVoters, reachedByMajority(outgoing, reached));
    }

    private static long reachedByMajority(Set<NodeId> all, ToLongFunction<NodeId> reached) {
        long[] values = new long[all.size()];
        int position = 0;
        for (NodeId node : all) {
            values[position++] = reached.applyAsLong(node);
        }
        Arrays.sort(values);
        return values.length == 0 ? 0 : values[(values.length - 1) / 2];
    }

    /** Returns the members other than {@code self}, ordered by id. */
    public SortedSet<NodeId> peersOf(NodeId self) {
        SortedSet<NodeId> peers = new TreeSet<>(members.keySet());
        peers.remove(self);
        return peers;
    }

    /** Describes the voters and learners for an operator. */
    @Override
    public String toString() {
        String voterText = isJoint() ? outgoing + " and " + voters : voters.toString();
        String learnerText = learners().isEmpty() ? "" : ", learners " + learners();
        return voterText + learnerText + (target.isEmpty() ? "" : ", on the way to " + target);
    }

    /**
     * Returns the body of the log entry: the layout (1 byte: 2, or 3 if a version follows), the protocol version unless
     * it is the first (1), and the number of members (2). Each member has its id (length in 1 byte, then ASCII), its
     * roles (1 byte: the sum of 1 for voter, 2 for outgoing, 4 for target), its address (length in 2 bytes, 0 if
     * unknown, then ASCII) and its storage id (8, 0 if unknown).
     */
    public byte[] toBytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream output = new DataOutputStream(bytes)) {
            if (version == ProtocolVersion.FIRST) {
                output.writeByte(LAYOUT);
            } else {
                output.writeByte(LAYOUT_WITH_VERSION);
                output.writeByte(version);
            }
            output.writeShort(members.size());
            for (Map.Entry<NodeId, Member> entry : members.entrySet()) {
                NodeId node = entry.getKey();
                Member member = entry.getValue();
                byte[] id = node.value().getBytes(StandardCharsets.US_ASCII);
                output.writeByte(id.length);
                output.write(id);
                output.writeByte((voters.contains(node) ? VOTER : 0)
                        | (outgoing.contains(node) ? OUTGOING : 0)
                        | (target.contains(node) ? TARGET : 0));
                byte[] contact = member.contact().orElse("").getBytes(StandardCharsets.US_ASCII);
                output.writeShort(contact.length);
                output.write(contact);
                output.writeLong(member.storage().map(StorageId::value).orElse(UNKNOWN_STORAGE));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot serialize the group configuration", e);
        }
        return bytes.toByteArray();
    }

    /**
     * Parses the result of {@link #toBytes()}.
     *
     * @throws IllegalArgumentException if the bytes are not a configuration that this version can read
     */
    public static Configuration ofBytes(byte[] bytes) {
        try (DataInputStream input = new DataInputStream(new ByteArrayInputStream(bytes))) {
            byte layout = input.readByte();
            if (layout != LAYOUT && layout != LAYOUT_WITH_VERSION) {
                throw new IllegalArgumentException("Unknown layout " + layout
                        + " of a configuration. It was written by another version of Uitto: update this node.");
            }
            int version = layout == LAYOUT ? ProtocolVersion.FIRST : input.readUnsignedByte();
            Configuration read = readMembers(input).speaking(version);
            if (input.read() >= 0) {
                throw new IllegalArgumentException(
                        "Cannot deserialize a group configuration: unexpected bytes follow " + read);
            }
            return read;
        } catch (IOException e) {
            throw new IllegalArgumentException("Cannot deserialize a group configuration: the data is truncated", e);
        }
    }

    private static Configuration readMembers(DataInputStream input) throws IOException {
        SortedSet<NodeId> voters = new TreeSet<>();
        SortedSet<NodeId> outgoing = new TreeSet<>();
        SortedSet<NodeId> target = new TreeSet<>();
        SortedMap<NodeId, Member> members = new TreeMap<>();
        for (int left = input.readUnsignedShort(); left > 0; left--) {
            NodeId node = new NodeId(text(input, input.readUnsignedByte()));
            int roles = input.readUnsignedByte();
            String contact = text(input, input.readUnsignedShort());
            long storage = input.readLong();
            if ((roles & ~ALL_ROLES) != 0) {
                throw new IllegalArgumentException("Cannot deserialize a group configuration: member " + node
                        + " has the unknown role flags " + roles);
            }
            members.put(
                    node,
                    new Member(
                            Optional.of(contact).filter(text -> !text.isEmpty()),
                            Optional.of(storage)
                                    .filter(id -> id != UNKNOWN_STORAGE)
                                    .map(StorageId::new)));
            addIf((roles & VOTER) != 0, voters, node);
            addIf((roles & OUTGOING) != 0, outgoing, node);
            addIf((roles & TARGET) != 0, target, node);
        }
        return new Configuration(voters, outgoing, target, members, ProtocolVersion.FIRST);
    }

    private static void addIf(boolean belongs, Set<NodeId> set, NodeId node) {
        if (belongs) {
            set.add(node);
        }
    }

    private static String text(DataInputStream input, int lengthBytes) throws IOException {
        byte[] bytes = new byte[lengthBytes];
        input.readFully(bytes);
        return new String(bytes, StandardCharsets.US_ASCII);
    }
}
