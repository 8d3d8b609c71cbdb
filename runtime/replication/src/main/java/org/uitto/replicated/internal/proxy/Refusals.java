package org.uitto.replicated.internal.proxy;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.Rejection;

/** The search for a replica that serves a query of a view, after one has refused it. Not thread-safe. */
final class Refusals {
    /** A replica that does not reply may be down, or be the only one that has the view, and still scan it. */
    private static final int MAX_UNANSWERED_ATTEMPTS = 4;

    private final Set<String> refusing = new HashSet<>();
    private final Map<String, Integer> attemptCounts = new HashMap<>();

    /** The most useful refusal. */
    private Failed reason;

    Refusals(Failed first) {
        this.reason = first;
    }

    /** Returns the number of attempts at this replica. */
    int onSent(String contact) {
        return attemptCounts.merge(contact, 1, Integer::sum);
    }

    void onRefused(String contact, Failed refusal) {
        refusing.add(contact);
        reason = refusal.code() == ErrorCode.VIEW_BUILDING || refusal.code() == ErrorCode.PART_STARTING
                ? refusal
                : reason;
    }

    /** Returns the replica to try next; empty if none is left. */
    Optional<String> next(List<String> contacts, String preferred) {
        return contacts.stream()
                .filter(contact -> !refusing.contains(contact) && attemptsAt(contact) < MAX_UNANSWERED_ATTEMPTS)
                .min(Comparator.comparingInt(this::attemptsAt).thenComparing(contact -> !contact.equals(preferred)));
    }

    private int attemptsAt(String contact) {
        return attemptCounts.getOrDefault(contact, 0);
    }

    /** Returns whether a replica is loading the part of a shared log that the read is for. */
    boolean isStarting() {
        return reason.code() == ErrorCode.PART_STARTING;
    }

    Failed failure(List<String> contacts) {
        List<String> silent =
                contacts.stream().filter(contact -> !refusing.contains(contact)).toList();
        return silent.isEmpty()
                ? reason
                : new Rejection(reason.code(), reason.message() + " The replicas at " + silent + " did not reply.")
                        .toResult(reason.number(), reason.attempt());
    }
}
