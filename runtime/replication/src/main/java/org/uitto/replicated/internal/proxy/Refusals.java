package org.uitto.replicated.internal.proxy;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.protocol.RetrySchedule;

/** The search for a replica that serves a query of a view, after one has refused it. Not thread-safe. */
final class Refusals {
    /** A replica that does not reply may be down, or one message may have been lost. */
    private static final int MIN_ATTEMPTS = 2;

    /**
     * A silent replica may also be the only one that has the view, and still scan it. All silent replicas share this
     * time, in multiples of the first retry timeout, so that a few more of them do not prolong the search.
     */
    private static final int MAX_WAIT = 15;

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
        reason = refusal.code() == ErrorCode.READ_DELAYED || refusal.code() == ErrorCode.PART_STARTING
                ? refusal
                : reason;
    }

    /** Returns the replica to try next; empty if none is left. */
    Optional<String> next(List<String> contacts, String preferred) {
        List<String> silent = silentOf(contacts);
        boolean hasTime = silent.stream().mapToLong(this::waitFor).sum() < MAX_WAIT;
        return silent.stream()
                .filter(contact -> hasTime || attemptsAt(contact) < MIN_ATTEMPTS)
                .min(Comparator.comparingInt(this::attemptsAt).thenComparing(contact -> !contact.equals(preferred)));
    }

    private List<String> silentOf(List<String> contacts) {
        return contacts.stream().filter(contact -> !refusing.contains(contact)).toList();
    }

    /** Returns the sum of the timeouts of all attempts at a replica, in multiples of the first. */
    private long waitFor(String contact) {
        return IntStream.rangeClosed(1, attemptsAt(contact))
                .mapToLong(RetrySchedule::factorAfter)
                .sum();
    }

    private int attemptsAt(String contact) {
        return attemptCounts.getOrDefault(contact, 0);
    }

    /** Returns whether a replica is loading the part of a shared log that the read is for. */
    boolean isStarting() {
        return reason.code() == ErrorCode.PART_STARTING;
    }

    Failed failure(List<String> contacts) {
        List<String> silent = silentOf(contacts);
        return silent.isEmpty()
                ? reason
                : new Rejection(reason.code(), reason.message() + " The replicas at " + silent + " did not reply.")
                        .toResult(reason.number(), reason.attempt());
    }
}
