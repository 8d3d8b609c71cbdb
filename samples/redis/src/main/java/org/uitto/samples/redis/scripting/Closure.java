package org.uitto.samples.redis.scripting;

import org.luaj.vm2.LuaFunction;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.UpValue;

/** A function that is written in Lua. */
final class Closure extends LuaFunction implements ReachableSize.Container {
    final Prototype prototype;

    /** The captured variables. The compiler treats the table of globals as one; that is null here. */
    final UpValue[] upvalues;

    /** The chunk that defines it. */
    final Chunk chunk;

    Closure(Chunk chunk, Prototype prototype) {
        this.chunk = chunk;
        this.prototype = prototype;
        this.upvalues = new UpValue[prototype.upvalues.length];
    }

    @Override
    public void addTo(ReachableSize size) {
        size.addShared(chunk, chunk.bytes());
        for (UpValue upvalue : upvalues) {
            size.addBytes(ResourceMeter.ENTRY_BYTES);
            size.add(upvalue == null ? null : upvalue.getValue());
        }
    }
}
