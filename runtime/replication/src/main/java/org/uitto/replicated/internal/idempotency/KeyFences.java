package org.uitto.replicated.internal.idempotency;

import java.util.LinkedHashMap;
import java.util.Map;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.machine.StateMachineContext;

/**
 * Keeps a delayed write from taking effect after another call has used its idempotency key, and has perhaps been refused.
 * The leader numbers the requests with keys, and its replies carry the latest number, a <em>mark</em>. It admits a write
 * only with a mark that is at least that of the key's last request. Whatever it cannot tell is not admitted. See
 * {@code docs/internals/mechanisms/idempotency.md}. For one term of a leader; not thread-safe.
 */
public final class KeyFences {
    /** Below every mark. */
    public static final long NO_MARK = 0;

    static final int CAPACITY = 10_000;

    /** The mark of the last request for each hash of a key, oldest first. A collision only costs a round trip. */
    private final Map<Integer, Long> fences = new LinkedHashMap<>();

    /** The fence of every key that is not in {@link #fences}. */
    private long floor;

    private long latest;

    /** Starts at one of 2^62 numbers, so that the marks of another leader are out of range. */
    public KeyFences(StateMachineContext context) {
        String leader = context.system().address() + " " + context.clock().getAsLong();
        this.floor = (KeyedCommand.hashOfFingerprint(leader) >>> 2) + 1;
        this.latest = floor;
    }

    /** Returns the mark for a reply. */
    public long mark() {
        return latest;
    }

    /** Returns whether the sender of a write has received {@code mark} after the last request with {@code key}. */
    public boolean admits(Object key, long mark) {
        return mark >= fences.getOrDefault(key.hashCode(), floor) && mark <= latest;
    }

    /** Shuts out all writes with {@code key} that were sent before now. */
    public void raise(Object key) {
        fences.remove(key.hashCode());
        fences.put(key.hashCode(), ++latest);
        if (fences.size() > CAPACITY) {
            var oldest = fences.values().iterator();
            floor = oldest.next();
            oldest.remove();
        }
    }
}
