package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.admin.DeploymentCheck;
import org.uitto.log.GroupId;
import org.uitto.log.ProtocolVersion;
import org.uitto.node.Contact;
import org.uitto.node.GroupDirectory.Groups;

/** Confirms, before a bootstrap, that other nodes have no log of a group, and learns which protocol version they accept for it. Before version 5, it sees only the logs of running replicas. Thread-safe. */
final class GroupAbsenceCheck {
    /** Allows no resend, because a lost request shows that the node may have only just started. */
    private static final Duration TIMEOUT = AdminClient.MIN_RESEND_INTERVAL;

    private final AdminClient admin;
    private final GroupId group;
    private final Duration startTime;
    private final LongSupplier clock;
    private final Supplier<List<Contact>> contacts;
    private final Map<Contact, Node> nodes = new ConcurrentHashMap<>();

    /** @param startTime how long a node that has just become reachable may take to start its replicas */
    GroupAbsenceCheck(
            AdminClient admin,
            GroupId group,
            Supplier<List<Contact>> contacts,
            Duration startTime,
            LongSupplier clock) {
        this.clock = clock;
        this.admin = admin;
        this.group = group;
        this.startTime = startTime;
        this.contacts = contacts;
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
    CompletionStage<Integer> ask(String contact) {
        return admin.directory(contact, TIMEOUT)
                .thenCompose(directory -> isAbsentOn(contact, directory)
                        .thenCombine(
                                versionOf(contact, directory),
                                (isAbsent, version) -> isAbsent ? version : ClusterVersion.PENDING));
    }

    private CompletionStage<Boolean> isAbsentOn(String contact, Groups directory) {
        if (directory.groups().contains(group)) {
            return admin.status(group, contact, false, TIMEOUT)
                    .thenApply(status -> DeploymentCheck.isEmpty(status.group()));
        }
        return directory.version().orElse(0) < ProtocolVersion.FIFTH
                ? CompletableFuture.completedFuture(true)
                : admin.storedGroups(contact, List.of(group), false, TIMEOUT)
                        .thenApply(stored -> stored.groups().isEmpty());
    }

    /** A node of a release before 0.4 reports the version in use only in the status of a replica. */
    CompletionStage<Integer> versionOf(String contact, Groups directory) {
        return directory.version().isPresent() || directory.groups().isEmpty()
                ? CompletableFuture.completedFuture(directory.version().orElse(ProtocolVersion.FIRST))
                : admin.status(directory.groups().get(0), contact, false, TIMEOUT)
                        .thenApply(status -> status.group().configuration().version());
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
                var unused = ask(contact).whenComplete((accepted, failure) -> {
                    if (failure == null) {
                        onReply(accepted);
                    } else {
                        onTimeout();
                    }
                });
            }
            return version != ClusterVersion.PENDING;
        }

        private synchronized void onReply(int accepted) {
            isAsking = false;
            version = wasSilent ? ClusterVersion.PENDING : accepted;
            wasSilent = false;
            askAtNanos = clock.getAsLong() + startTime.toNanos();
        }

        private synchronized void onTimeout() {
            isAsking = false;
            wasSilent = true;
        }
    }
}
