package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.CensusTaker;
import org.uitto.internal.census.GroupCopy;
import org.uitto.internal.census.NodeCensus;
import org.uitto.log.GroupId;
import org.uitto.log.ProtocolVersion;
import org.uitto.node.Contact;

/** Confirms, before a bootstrap, that other nodes have no log of a group, and learns which protocol version they accept for it.  Thread-safe. */
final class GroupAbsenceCheck {
    /** Allows no resend, because a lost request shows that the node may have only just started. */
    private static final Duration TIMEOUT = AdminClient.MIN_RESEND_INTERVAL;

    private final CensusTaker census;
    private final GroupId group;
    private final Duration startTime;
    private final LongSupplier clock;
    private final Supplier<List<Contact>> contacts;
    private final Predicate<String> cannotHaveGroup;
    private volatile Predicate<NodeCensus> mayHavePart = _ -> false;
    private final Map<Contact, Node> nodes = new ConcurrentHashMap<>();

    /**
     * @param cannotHaveGroup decides for the address of a node that does not reply
     * @param startTime how long a node that has just become reachable may take to start its replicas
     */
    GroupAbsenceCheck(
            CensusTaker census,
            GroupId group,
            Supplier<List<Contact>> contacts,
            Predicate<String> cannotHaveGroup,
            Duration startTime,
            LongSupplier clock) {
        this.clock = clock;
        this.census = census;
        this.group = group;
        this.startTime = startTime;
        this.contacts = contacts;
        this.cannotHaveGroup = cannotHaveGroup;
    }

    /** Makes a node count as one that may have the group while {@code test} accepts it. Call it before the first use. */
    GroupAbsenceCheck unless(Predicate<NodeCensus> test) {
        mayHavePart = test;
        return this;
    }

    private Stream<Node> nodes() {
        return contacts.get().stream()
                .map(contact -> nodes.computeIfAbsent(contact, added -> new Node(added.toString())));
    }

    /** Returns the addresses of the nodes that may have the group, and asks them again. */
    List<String> unconfirmed() {
        return nodes().filter(node -> !node.poll()).map(node -> node.contact).toList();
    }

    /** Returns the highest protocol version that all nodes accept; {@link ClusterVersion#PENDING} until all have confirmed. */
    int version() {
        return nodes().mapToInt(node -> node.version).reduce(ProtocolVersion.PRESENT, Math::min);
    }

    /** Returns the version that a node accepts; {@link ClusterVersion#PENDING} if it may have the group. */
    static int acceptedVersion(NodeCensus node, GroupId group) {
        GroupCopy copy = node.copyOf(group);
        boolean isAbsent = switch (copy.presence()) {
            case RUNNING -> GroupCopy.isEmpty(copy.replica());
            case LOADING, STORED, UNKNOWN -> false;
            case ABSENT -> true;
        };
        return isAbsent ? node.version() : ClusterVersion.PENDING;
    }

    private final class Node {
        final String contact;
        volatile int version = ClusterVersion.PENDING;
        private boolean isAsking;
        private boolean wasSilent;
        private long askAtNanos = clock.getAsLong();

        Node(String contact) {
            this.contact = contact;
        }

        synchronized boolean poll() {
            if (version == ClusterVersion.PENDING && !isAsking && clock.getAsLong() - askAtNanos >= 0) {
                isAsking = true;
                census.node(contact, CensusScope.of(group), TIMEOUT).thenAccept(this::onCensus);
            }
            return version != ClusterVersion.PENDING;
        }

        /** The first reply after a silence does not count, because the node may not have started its replicas yet. */
        private synchronized void onCensus(NodeCensus node) {
            isAsking = false;
            version = wasSilent || mayHavePart.test(node) ? ClusterVersion.PENDING : acceptedVersion(node, group);
            wasSilent = !node.isResponsive();
            if (wasSilent && cannotHaveGroup.test(contact)) {
                version = ProtocolVersion.PRESENT; // The cluster's version applies.
            }
            askAtNanos = clock.getAsLong() + (wasSilent ? 0 : startTime.toNanos());
        }
    }
}
