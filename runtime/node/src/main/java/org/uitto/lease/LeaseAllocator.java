package org.uitto.lease;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.uitto.lease.LeaseCommand.RenewShare;
import org.uitto.lease.LeaseReply.Share;

/**
 * Divides the leases of each {@link LeaseSet} evenly among its participants. The result is only advice: mutual exclusion
 * depends on the leases alone, so this state is volatile and leader-only.
 */
final class LeaseAllocator {
    private record Participant(long expiresAtNanos, boolean isLeaving) {}

    /** The participants by set name and session. */
    private final Map<String, Map<Long, Participant>> sets = new HashMap<>();

    void clear() {
        sets.clear();
    }

    /**
     * Records that the requester is alive, and returns its share.
     *
     * @param renewed the requester's leases
     * @param free the leases that are released or expired
     * @param heldCounts the number of unexpired leases by session
     */
    Share share(
            RenewShare request,
            List<Integer> renewed,
            List<Integer> free,
            Map<Long, Integer> heldCounts,
            long nowNanos) {
        long own = request.claim().session();
        Map<Long, Participant> seen = sets.computeIfAbsent(request.lease(), _ -> new HashMap<>());
        seen.values().removeIf(participant -> participant.expiresAtNanos() - nowNanos <= 0);
        seen.put(own, new Participant(nowNanos + request.timeout().toNanos(), request.isLeaving()));

        // A new leader knows the holders before their first renewal arrives.
        Map<Long, Integer> counts = new HashMap<>(heldCounts);
        seen.forEach((session, participant) -> {
            if (participant.isLeaving()) {
                counts.remove(session);
            } else {
                counts.putIfAbsent(session, 0);
            }
        });
        // The remainder goes to the participants that hold the most, so that as few leases as possible move.
        List<Map.Entry<Long, Integer>> ranked = new ArrayList<>(counts.entrySet());
        ranked.sort(Map.Entry.<Long, Integer>comparingByValue(Comparator.reverseOrder())
                .thenComparing(Map.Entry.comparingByKey()));

        int firstFree = 0;
        for (int rank = 0; rank < ranked.size(); rank++) {
            int quota = request.size() / ranked.size() + (rank < request.size() % ranked.size() ? 1 : 0);
            int missing = Math.max(0, quota - ranked.get(rank).getValue());
            int endFree = Math.min(free.size(), firstFree + missing);
            if (ranked.get(rank).getKey() == own) {
                int keptCount = Math.min(quota, renewed.size());
                return new Share(
                        List.copyOf(renewed.subList(0, keptCount)),
                        List.copyOf(renewed.subList(keptCount, renewed.size())),
                        List.copyOf(free.subList(firstFree, endFree)));
            }
            firstFree = endFree;
        }
        return new Share(List.of(), List.copyOf(renewed), List.of());
    }
}
