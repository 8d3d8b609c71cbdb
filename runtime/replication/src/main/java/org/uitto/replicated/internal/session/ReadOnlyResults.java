package org.uitto.replicated.internal.session;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The results of one session's commands without events that its proxy has not acknowledged. A later command of the session must not
 * change the state that they depend on, unless they are logged before it: the next leader would handle their retries out of order.
 * Not thread-safe.
 */
public final class ReadOnlyResults {

    private static final Comparator<ReadOnlyResult> ORDER = Comparator.comparingLong(result -> result.origin.number());

    private final Map<Long, ReadOnlyResult> byNumber = new TreeMap<>();

    /** Those that are not logged, in order, by their entity. The key null stands for the whole state. */
    private final Map<@Nullable String, ArrayDeque<ReadOnlyResult>> unlogged = new HashMap<>();

    /** Adds the result of a command, which depends on {@code entityId}, or on the whole state if that is null. */
    public void add(ReadOnlyResult result, @Nullable String entityId) {
        result.entityId = entityId;
        byNumber.put(result.origin.number(), result);
        unlogged.computeIfAbsent(entityId, _ -> new ArrayDeque<>(2)).add(result);
        for (int i = 1; i < result.participants.size(); i++) {
            unlogged.computeIfAbsent(result.participants.get(i), _ -> new ArrayDeque<>(2))
                    .add(result);
        }
    }

    @Nullable
    ReadOnlyResult get(long number) {
        return byNumber.get(number);
    }

    boolean isEmpty() {
        return byNumber.isEmpty();
    }

    /** Returns, in order, the unlogged results below {@code endNumber} that a change of {@code entityId}, or of any state if it is null, would outdate. */
    public List<ReadOnlyResult> outdatedBy(@Nullable String entityId, long endNumber) {
        if (unlogged.isEmpty()) {
            return List.of();
        }
        List<ReadOnlyResult> outdated = new ArrayList<>();
        if (entityId == null || unlogged.containsKey(null)) {
            Set<ReadOnlyResult> all = new TreeSet<>(ORDER);
            unlogged.values().forEach(all::addAll);
            outdated.addAll(all);
        } else if (unlogged.containsKey(entityId)) {
            outdated.addAll(unlogged.get(entityId));
        }
        outdated.removeIf(result -> result.origin.number() >= endNumber);
        return Collections.unmodifiableList(outdated);
    }

    /** Like {@link #outdatedBy}, for the entities of a transaction. */
    public List<ReadOnlyResult> outdatedByAny(List<String> entityIds, long endNumber) {
        if (unlogged.isEmpty()) {
            return List.of();
        }
        Set<ReadOnlyResult> outdated = new TreeSet<>(ORDER);
        entityIds.forEach(entityId -> outdated.addAll(outdatedBy(entityId, endNumber)));
        return List.copyOf(outdated);
    }

    /** Returns whether {@code results} may be logged, with at most {@code maxEachBytes} each and {@code maxTotalBytes} together. */
    public static boolean canLog(List<ReadOnlyResult> results, int maxEachBytes, long maxTotalBytes) {
        long totalBytes = 0;
        for (ReadOnlyResult result : results) {
            int lengthBytes = result.toStored().length;
            totalBytes += lengthBytes;
            if (result.mustNotBeLogged || lengthBytes > maxEachBytes || totalBytes > maxTotalBytes) {
                return false;
            }
        }
        return true;
    }

    /** Records that {@code result} has been proposed for the log. */
    public void onLogged(ReadOnlyResult result) {
        result.isLogged = true;
        removeUnlogged(result);
    }

    private void removeUnlogged(ReadOnlyResult result) {
        removeUnlogged(result, result.entityId);
        for (int i = 1; i < result.participants.size(); i++) {
            removeUnlogged(result, result.participants.get(i));
        }
    }

    private void removeUnlogged(ReadOnlyResult result, @Nullable String entityId) {
        ArrayDeque<ReadOnlyResult> ofEntity = unlogged.get(entityId);
        if (ofEntity != null && ofEntity.remove(result) && ofEntity.isEmpty()) {
            unlogged.remove(entityId);
        }
    }

    /** Keeps the present results out of the log, because an erasure does not purge the entries that follow it. */
    void onErasure() {
        byNumber.values().forEach(result -> result.mustNotBeLogged = true);
    }

    void discardBelow(long number) {
        for (Iterator<ReadOnlyResult> oldest = byNumber.values().iterator(); oldest.hasNext(); oldest.remove()) {
            ReadOnlyResult result = oldest.next();
            if (result.origin.number() >= number) {
                return;
            } else if (!result.isLogged) {
                removeUnlogged(result);
            }
        }
    }
}
