package org.uitto.internal.admin;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.uitto.role.GroupStatus;

/**
 * Determines whether a node has been removed from a group. The first member that knows a leader decides; other replies
 * only supply more addresses to query. The search therefore waits for unresponsive nodes only if no member knows a
 * leader. Single-use.
 */
final class MemberRemovalCheck {
    private final AdminClient adminClient;
    private final GroupStatus own;
    private final KnownNonMembership known;
    private final Duration timeout;
    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final AtomicInteger inFlight = new AtomicInteger(1);
    private final CompletableFuture<Boolean> isRemoved = new CompletableFuture<>();

    /**
     * @param own the node's own status in the group
     * @param known receives a removal that no entry of the own log can have superseded
     * @param timeout the timeout of each request
     */
    MemberRemovalCheck(AdminClient adminClient, GroupStatus own, KnownNonMembership known, Duration timeout) {
        this.known = known;
        this.adminClient = adminClient;
        this.own = own;
        this.timeout = timeout;
    }

    /** @param contacts candidate member addresses, in addition to those that the node knows */
    CompletionStage<Boolean> isRemoved(List<String> contacts) {
        LeaderSearch.contactsIn(own).forEach(this::ask);
        contacts.forEach(this::ask);
        onRequestDone();
        return isRemoved;
    }

    private void ask(String contact) {
        if (asked.add(contact)) {
            inFlight.incrementAndGet();
            adminClient.status(own.group(), contact, false, timeout).whenComplete((status, _) -> {
                if (status != null) {
                    onStatus(status.group());
                }
                onRequestDone();
            });
        }
    }

    private void onStatus(GroupStatus other) {
        if (ReadinessCheck.hasLeader(other) && other.configuration().isMember(other.node())) {
            boolean isExcluded = !other.configuration().isMember(own.node());
            if (isExcluded && !isRemoved.isDone() && other.configurationIndex() >= own.configurationIndex()) {
                known.confirm(own);
            }
            isRemoved.complete(isExcluded);
        } else {
            LeaderSearch.contactsIn(other).forEach(this::ask);
        }
    }

    private void onRequestDone() {
        if (inFlight.decrementAndGet() == 0) {
            isRemoved.complete(false);
        }
    }
}
