package org.uitto.samples.redis.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.DatabaseKey;

/**
 * The blocked requests, in arrival order. Only the leader has them; serving one is an ordinary state change.
 *
 * @param <W> identifies a blocked request
 */
public final class BlockedRequestQueue<W> {
    private final Map<W, Reply.Waiting> waiting = new LinkedHashMap<>();
    private final Map<DatabaseKey, Set<W>> byKey = new HashMap<>();

    /** The requests added and removed since the last {@link #settle}. */
    private final Set<W> added = new LinkedHashSet<>();

    private final Map<W, Reply.Waiting> removed = new LinkedHashMap<>();

    /** The arrival numbers of the waiting requests, and of those removed since the last {@link #settle}. */
    private final Map<W, Long> arrivals = new HashMap<>();

    private long arrivalCount;

    public void add(W waiter, Reply.Waiting blocked) {
        waiting.put(waiter, blocked);
        added.add(waiter);
        arrivals.putIfAbsent(waiter, arrivalCount++);
        blocked.keys()
                .forEach(key -> byKey.computeIfAbsent(
                                new DatabaseKey(blocked.database(), key), _ -> new LinkedHashSet<>())
                        .add(waiter));
    }

    /** Removes a request; returns null if it is not blocked. */
    public Reply.@Nullable Waiting remove(W waiter) {
        Reply.Waiting blocked = waiting.remove(waiter);
        if (blocked != null) {
            removed.put(waiter, blocked);
            for (Bytes key : blocked.keys()) {
                byKey.computeIfPresent(
                        new DatabaseKey(blocked.database(), key),
                        (_, all) -> all.remove(waiter) && all.isEmpty() ? null : all);
            }
        }
        return blocked;
    }

    /** Returns all blocked requests. */
    List<W> all() {
        return List.copyOf(waiting.keySet());
    }

    /** Confirms the changes since the last call, or rolls them back. */
    void settle(boolean isConfirmed) {
        if (added.isEmpty() && removed.isEmpty()) {
            return;
        } else if (!isConfirmed) {
            all().forEach(this::remove);
            removed.keySet().stream()
                    .filter(waiter -> !added.contains(waiter))
                    .sorted(Comparator.comparingLong(waiter -> arrivals.getOrDefault(waiter, 0L)))
                    .toList()
                    .forEach(waiter -> add(waiter, Objects.requireNonNull(removed.get(waiter))));
        }
        removed.keySet().stream().filter(waiter -> !waiting.containsKey(waiter)).forEach(arrivals::remove);
        added.clear();
        removed.clear();
    }

    /** Returns whether a blocking command reads streams. It must then also be retried when its key is deleted. */
    public static boolean readsStream(List<Bytes> command) {
        return command.getFirst().at(0) == 'x' || command.getFirst().at(0) == 'X';
    }

    /** Serves the requests blocked on keys that the last command touched, and then those that they unblock in turn. */
    public void serve(ExecutionContext context, BiConsumer<W, Reply> served) {
        Collection<DatabaseKey> touched = context.takeTouched();
        boolean isCleared = context.takeCleared();
        if (waiting.isEmpty()) {
            return;
        }
        Set<DatabaseKey> toServe = new LinkedHashSet<>(touched);
        if (isCleared) {
            toServe.addAll(byKey.keySet());
        }
        Deque<DatabaseKey> ready = new ArrayDeque<>(toServe);
        while (!ready.isEmpty()) {
            DatabaseKey key = ready.remove();
            for (W waiter : new ArrayList<>(byKey.getOrDefault(key, Set.of()))) {
                Reply.Waiting blocked = waiting.get(waiter);
                boolean isStillEmpty = context.entry(key) == null && blocked != null && !readsStream(blocked.again());
                Reply reply =
                        blocked == null || isStillEmpty ? null : context.retry(blocked.database(), blocked.again());
                if (reply != null && !(reply instanceof Reply.Waiting)) {
                    remove(waiter);
                    served.accept(waiter, reply);
                }
                ready.addAll(new LinkedHashSet<>(context.takeTouched()));
            }
        }
    }
}
