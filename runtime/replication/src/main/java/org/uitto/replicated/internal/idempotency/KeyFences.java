package org.uitto.replicated.internal.idempotency;

import java.util.LinkedHashMap;
import java.util.Map;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.machine.StateMachineContext;

/**
 * Keeps a delayed write from taking effect after another call has used its idempotency key, and has perhaps been refused.
 * The leader numbers the requests with keys, and tells callers the latest number, a <em>mark</em>. It admits a write
 * only with a mark that is at least that of the key's last request. Whatever it cannot tell is not admitted. See
 * {@code docs/internals/mechanisms/commands.md#idempotency-keys}. For one term of a leader; not thread-safe.
 */
public final class KeyFences {
    /** Stands for the session of a request that its session does not keep in order with the others of its key. */
    public static final long NO_SESSION = -1;

    static final int CAPACITY = 10_000;

    /**
     * @param mark the number of the key's last request
     * @param session the session of that request, whose earlier requests have preceded it
     * @param markOfOthers the number of the last request from any other session
     */
    private record Fence(long mark, long session, long markOfOthers) {}

    /** Oldest first. */
    private final Map<Object, Fence> fences = new LinkedHashMap<>();

    /** The fence of every key that is not in {@link #fences}. */
    private long floor;

    private long latest;

    /** Starts at 0, for requests that name the term of their mark. */
    public KeyFences() {}

    /** Starts at one of 2^62 positive numbers, so that the marks of another leader are out of range. */
    public KeyFences(StateMachineContext context) {
        String leader = context.system().address() + " " + context.clock().getAsLong();
        this.floor = (KeyedCommand.hashOfFingerprint(leader) >>> 2) + 1;
        this.latest = floor;
    }

    /** Returns the mark for a reply. */
    public long mark() {
        return latest;
    }

    /** Returns whether the sender of a write has received {@code mark} after the last request of another session with {@code key}. */
    public boolean admits(long session, Object key, long mark) {
        return mark >= fenceFor(session, key) && mark <= latest;
    }

    private long fenceFor(long session, Object key) {
        Fence fence = fences.get(key);
        if (fence == null) {
            return floor;
        }
        return session != NO_SESSION && session == fence.session ? fence.markOfOthers : fence.mark;
    }

    /** Shuts out all writes with {@code key} that other sessions have sent before now. */
    public void raise(long session, Object key) {
        Fence fence = new Fence(++latest, session, fenceFor(session, key));
        fences.remove(key);
        fences.put(key, fence);
        if (fences.size() > CAPACITY) {
            var oldest = fences.values().iterator();
            floor = oldest.next().mark;
            oldest.remove();
        }
    }

    /** Forgets the fence of a key that has an outcome now, because that makes every later request a repeat. */
    public void remove(Object key) {
        fences.remove(key);
    }
}
