package org.uitto;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.uitto.role.GroupStatus;

/**
 * Finds out whether a group goes on without a node. The first member that follows a leader tells; all others tell where members may be. So nobody
 * is waited for who is silent, unless nobody knows. For one question.
 */
final class MemberSearch {
    private final AdminClient inquiry;
    private final GroupStatus own;
    private final Duration timeout;
    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final AtomicInteger underWay = new AtomicInteger(1);
    private final CompletableFuture<Boolean> isWithout = new CompletableFuture<>();

    /**
     * @param own how the node stands in the group
     * @param timeout for each answer
     */
    MemberSearch(AdminClient inquiry, GroupStatus own, Duration timeout) {
        this.inquiry = inquiry;
        this.own = own;
        this.timeout = timeout;
    }

    /** @param contacts where members may be, beside those that the node knows */
    CompletionStage<Boolean> isWithout(List<String> contacts) {
        LeaderSearch.contactsIn(own).forEach(this::ask);
        contacts.forEach(this::ask);
        ended();
        return isWithout;
    }

    private void ask(String contact) {
        if (asked.add(contact)) {
            underWay.incrementAndGet();
            inquiry.status(own.group(), contact, false, timeout).whenComplete((status, failure) -> {
                if (status != null) {
                    hear(status.group());
                }
                ended();
            });
        }
    }

    private void hear(GroupStatus other) {
        if (other.leader().isPresent() && other.configuration().isMember(other.node())) {
            isWithout.complete(!other.configuration().isMember(own.node()));
        } else {
            LeaderSearch.contactsIn(other).forEach(this::ask);
        }
    }

    private void ended() {
        if (underWay.decrementAndGet() == 0) {
            isWithout.complete(false);
        }
    }
}
