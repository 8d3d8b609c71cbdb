package org.uitto.tools.clusterpage;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.RoleChanged;
import org.uitto.replicated.ReplicaStatus;

/** A bounded history of the last few minutes of one group on this node. Not thread-safe. */
final class GroupHistory {
    /** The replica's status at one point in time. */
    record Sample(long atMillis, ReplicaStatus status) {}

    /**
     * A role change, leader change or vote.
     *
     * @param number the sequence number of the event in this group since the node started
     * @param role the role change; empty for a vote
     * @param candidate the candidate that the node voted for; empty for a role change
     */
    record ElectionEvent(
            long number, long atMillis, long term, Optional<RoleChanged> role, Optional<String> candidate) {}

    private static final int MAX_SAMPLES = 180;
    private static final int MAX_EVENTS = 120;

    private final Deque<Sample> samples = new ArrayDeque<>();
    private final Deque<ElectionEvent> events = new ArrayDeque<>();
    private @Nullable ReplicaStatus status;
    private long eventCount;

    void onStatus(ReplicaStatus now, long atMillis) {
        ReplicaStatus before = status;
        status = now;
        boolean sameTerm =
                before != null && before.group().term() == now.group().term();
        boolean sameVote = sameTerm
                && Objects.requireNonNull(before)
                        .group()
                        .votedFor()
                        .equals(now.group().votedFor());
        if (!sameVote) {
            now.group()
                    .votedFor()
                    .ifPresent(candidate ->
                            add(atMillis, now.group().term(), Optional.empty(), Optional.of(candidate.value())));
        }
    }

    void onRoleChanged(RoleChanged change, long atMillis) {
        add(atMillis, change.term(), Optional.of(change), Optional.empty());
    }

    private void add(long atMillis, long term, Optional<RoleChanged> role, Optional<String> candidate) {
        events.add(new ElectionEvent(++eventCount, atMillis, term, role, candidate));
        if (events.size() > MAX_EVENTS) {
            events.remove();
        }
    }

    void sample(long atMillis) {
        if (status != null) {
            samples.add(new Sample(atMillis, status));
            if (samples.size() > MAX_SAMPLES) {
                samples.remove();
            }
        }
    }

    Optional<ReplicaStatus> status() {
        return Optional.ofNullable(status);
    }

    List<Sample> samplesAfter(long millis) {
        return samples.stream().filter(sample -> sample.atMillis() > millis).toList();
    }

    List<ElectionEvent> eventsAfter(long number) {
        return events.stream().filter(event -> event.number() > number).toList();
    }
}
