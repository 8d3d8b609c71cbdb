package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.uitto.internal.admin.AdminClient;
import org.uitto.log.GroupId;
import org.uitto.node.Contact;
import org.uitto.role.GroupStatus;

/** Confirms, before a bootstrap, that other nodes have no log of a group. Uses status requests, which every release supports. Thread-safe. */
final class GroupAbsenceCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final AdminClient admin;
    private final GroupId group;
    private final Duration startTime;
    private final List<Node> nodes;

    /** @param startTime how long a node that has just become reachable may take to start its replicas */
    GroupAbsenceCheck(AdminClient admin, GroupId group, List<Contact> nodes, Duration startTime) {
        this.admin = admin;
        this.group = group;
        this.startTime = startTime;
        this.nodes = nodes.stream().map(contact -> new Node(contact.toString())).toList();
    }

    /** Returns the addresses of the nodes that may have the group, and asks them again. */
    List<String> unconfirmed() {
        return nodes.stream()
                .filter(node -> !node.poll())
                .map(node -> node.contact)
                .toList();
    }

    private CompletionStage<Boolean> isAbsentOn(String contact) {
        return admin.groups(contact, TIMEOUT)
                .thenCompose(groups -> groups.contains(group)
                        ? admin.status(group, contact, false, TIMEOUT).thenApply(status -> isEmpty(status.group()))
                        : CompletableFuture.completedFuture(true));
    }

    private static boolean isEmpty(GroupStatus status) {
        return status.role() != GroupStatus.Role.RECOVERING
                && status.role() != GroupStatus.Role.HALTED
                && status.lastLog().index() == 0;
    }

    private final class Node {
        final String contact;
        private boolean isConfirmed;
        private boolean isAsking;
        private boolean wasSilent;
        private long askAtNanos = System.nanoTime();

        Node(String contact) {
            this.contact = contact;
        }

        synchronized boolean poll() {
            if (!isConfirmed && !isAsking && System.nanoTime() - askAtNanos >= 0) {
                isAsking = true;
                var unused = isAbsentOn(contact).whenComplete((isAbsent, failure) -> {
                    if (failure == null) {
                        onReply(isAbsent);
                    } else {
                        onTimeout();
                    }
                });
            }
            return isConfirmed;
        }

        private synchronized void onReply(boolean isAbsent) {
            isAsking = false;
            isConfirmed = isAbsent && !wasSilent;
            wasSilent = false;
            askAtNanos = System.nanoTime() + startTime.toNanos();
        }

        private synchronized void onTimeout() {
            isAsking = false;
            wasSilent = true;
        }
    }
}
