package org.uitto.samples.redis.scripting;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** Estimates the memory of all values that are reachable from a script's stack. */
final class ReachableSize {
    /** Shorter strings are counted for each reference, which is cheaper than remembering them. */
    private static final int SHARED_STRING_BYTES = 64;

    /** An object that refers to Lua values. */
    interface Container {
        /** Reports its own size and its references to {@code size}. */
        void addTo(ReachableSize size);
    }

    private final ResourceMeter meter;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Container> unvisited = new ArrayDeque<>();
    private long bytes;

    private ReachableSize(ResourceMeter meter) {
        this.meter = meter;
    }

    static long of(Container root, ResourceMeter meter) {
        ReachableSize size = new ReachableSize(meter);
        size.add(root);
        while (!size.unvisited.isEmpty()) {
            size.unvisited.removeLast().addTo(size);
        }
        return size.bytes;
    }

    void addBytes(long more) {
        bytes += more;
    }

    /** Counts {@code sharedBytes} only for the first reference to {@code shared}. */
    void addShared(Object shared, long sharedBytes) {
        if (seen.add(shared)) {
            bytes += sharedBytes;
        }
    }

    void add(@Nullable Object value) {
        meter.step(1);
        switch (value) {
            case LuaString text -> {
                bytes += ResourceMeter.OBJECT_BYTES;
                if (text.m_bytes.length < SHARED_STRING_BYTES || seen.add(text.m_bytes)) {
                    bytes += text.m_bytes.length;
                }
            }
            case LuaNumber _ -> bytes += ResourceMeter.NUMBER_BYTES;
            case Container container
            when seen.add(container) -> {
                bytes += ResourceMeter.OBJECT_BYTES;
                unvisited.add(container);
            }
            case null, default -> {}
        }
    }

    void addAll(LuaValue[] values) {
        bytes += (long) Long.BYTES * values.length;
        Arrays.stream(values).forEach(this::add);
    }

    void addAll(Varargs values) {
        for (int i = values.narg(); i > 0; i--) {
            add(values.arg(i));
        }
    }
}
