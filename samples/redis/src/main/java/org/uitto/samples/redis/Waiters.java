package org.uitto.samples.redis;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Those whose command has found nothing yet, in the order in which they came. The leader has them; what is delivered to one is a
 * change like any other.
 *
 * @param <W> who waits
 */
final class Waiters<W> {
    private final Map<W, Reply.Waiting> waiting = new LinkedHashMap<>();
    private final Map<Bytes, Set<W>> byKey = new HashMap<>();

    /** Who has come, and who was taken out, since it was last certain that what was done holds. */
    private final Set<W> added = new LinkedHashSet<>();

    private final Map<W, Reply.Waiting> taken = new LinkedHashMap<>();

    void add(W who, Reply.Waiting question) {
        waiting.put(who, question);
        added.add(who);
        question.keys()
                .forEach(key ->
                        byKey.computeIfAbsent(key, k -> new LinkedHashSet<>()).add(who));
    }

    /** Takes somebody out; null if he does not wait. */
    Reply.@Nullable Waiting remove(W who) {
        Reply.Waiting question = waiting.remove(who);
        if (question != null) {
            taken.put(who, question);
            for (Bytes key : question.keys()) {
                byKey.computeIfPresent(key, (k, all) -> all.remove(who) && all.isEmpty() ? null : all);
            }
        }
        return question;
    }

    /** All who wait. */
    List<W> all() {
        return List.copyOf(waiting.keySet());
    }

    /** What was done since the last call holds, or has never been: then all is as it was, but for the order. */
    void settle(boolean holds) {
        if (!holds) {
            Map<W, Reply.Waiting> before = new LinkedHashMap<>(taken);
            before.keySet().removeAll(added);
            List.copyOf(added).forEach(this::remove);
            before.forEach(this::add);
        }
        added.clear();
        taken.clear();
    }

    /** Who reads a stream wants to know also that it has gone. */
    private static boolean readsStream(Reply.Waiting question) {
        return question.again().get(0).at(0) == 'x' || question.again().get(0).at(0) == 'X';
    }

    /** After a command has run: serves those for whom there is something in the keys that it has touched, and so on. */
    void serve(ExecutionContext turn, BiConsumer<W, Reply> served) {
        Collection<Bytes> touched = turn.takeTouched();
        boolean isCleared = turn.takeCleared();
        if (waiting.isEmpty()) {
            return;
        }
        Set<Bytes> toServe = new LinkedHashSet<>(touched);
        if (isCleared) {
            toServe.addAll(byKey.keySet());
        }
        Deque<Bytes> ready = new ArrayDeque<>(toServe);
        while (!ready.isEmpty()) {
            Bytes key = ready.remove();
            for (W who : new ArrayList<>(byKey.getOrDefault(key, Set.of()))) {
                Reply.Waiting question = waiting.get(who);
                boolean isVain = turn.entry(key) == null && question != null && !readsStream(question);
                Reply reply = question == null || isVain ? null : turn.retry(question.again());
                if (reply != null && !(reply instanceof Reply.Waiting)) {
                    remove(who);
                    served.accept(who, reply);
                }
                ready.addAll(new LinkedHashSet<>(turn.takeTouched()));
            }
        }
    }
}
