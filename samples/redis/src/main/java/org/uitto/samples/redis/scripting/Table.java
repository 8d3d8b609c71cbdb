package org.uitto.samples.redis.scripting;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/**
 * A Lua table: an array part, followed by the other keys in the order of their insertion. It can be made read-only. Weak references are
 * not supported.
 *
 * <p>LuaJ's table is not used, because it can fail when it grows after a removal, and its length differs from Lua's if it has holes.
 */
final class Table extends LuaValue implements ReachableSize.Container {
    static final String READ_ONLY = "Attempt to modify a readonly table";

    /** LuaJ hashes only some bytes of a string of this length or more. */
    private static final int SAMPLED_HASH_BYTES = 32;

    /**
     * A summary of the keys.
     *
     * @param count the number of all keys
     * @param max the highest key that is a positive integer; 0 if there is none
     * @param areAllKeys whether all keys are positive integers
     */
    record Indexes(int count, int max, boolean areAllKeys) {}

    /** An entry outside the array part. A removed one stays, with the value nil, so that an iteration can continue from it. */
    private static final class Entry {
        final LuaValue key;
        LuaValue value = NIL;
        int position;

        Entry(LuaValue key) {
            this.key = key;
        }
    }

    /** The values of the keys 1 to {@link #arraySize}; null for nil. The key after these is never in {@link #entries}. */
    private @Nullable LuaValue[] array = NOVALS;

    private int arraySize;
    private Map<Object, Entry> byKey = Map.of();
    private List<Entry> entries = List.of();
    private int removedEntries;
    private @Nullable Table metatable;
    private boolean isReadOnly;

    /** Returns a sequence of {@code values}. */
    static Table sequence(List<? extends LuaValue> values) {
        Table table = new Table();
        table.array = values.toArray(new LuaValue[0]);
        table.arraySize = values.size();
        return table;
    }

    /** Returns a table with one field. */
    static Table of(LuaString key, LuaValue value) {
        Table table = new Table();
        table.rawset(key, value);
        return table;
    }

    /** Sets a field to a library function. */
    void define(String name, Builtin.Body body) {
        rawset(name, new Builtin(name, body));
    }

    /** Makes this table read-only for scripts. */
    Table freeze() {
        isReadOnly = true;
        return this;
    }

    void checkIsWritable() {
        if (isReadOnly) {
            throw ScriptException.of(valueOf(READ_ONLY));
        }
    }

    boolean isReadOnly() {
        return isReadOnly;
    }

    @Nullable
    Table metatable() {
        return metatable;
    }

    void useMetatable(@Nullable Table metatable) {
        checkIsWritable();
        this.metatable = metatable;
    }

    /** Stores a value for a script, without metamethods. */
    void store(LuaValue key, LuaValue value) {
        checkIsWritable();
        if (!key.isvalidkey()) {
            throw new ScriptException("table index is " + (key.isnil() ? "nil" : "NaN"));
        }
        rawset(key, value);
    }

    private static Object hashKey(LuaValue key) {
        if (key instanceof LuaString text && text.m_length >= SAMPLED_HASH_BYTES) {
            return ByteBuffer.wrap(text.m_bytes, text.m_offset, text.m_length);
        }
        return key instanceof LuaNumber ? (Object) key.todouble() : key;
    }

    /** Returns a key as an index; 0 if it is not an {@code int}. */
    private static int indexOf(LuaValue key) {
        return key.isinttype() ? key.toint() : 0;
    }

    @Override
    public LuaValue rawget(LuaValue key) {
        int index = indexOf(key);
        if (index > 0 && index <= arraySize) {
            return element(index);
        }
        Entry entry = entries.isEmpty() ? null : byKey.get(hashKey(key));
        return entry == null ? NIL : entry.value;
    }

    private LuaValue element(int index) {
        LuaValue value = array[index - 1];
        return value == null ? NIL : value;
    }

    @Override
    public void rawset(LuaValue key, LuaValue value) {
        int index = indexOf(key);
        if (index > arraySize && !value.isnil() && (index == arraySize + 1 || fillsArrayPart(index))) {
            growArray(index);
        }
        if (index > 0 && index <= arraySize) {
            array[index - 1] = value;
            return;
        }
        Entry entry = byKey.get(hashKey(key));
        if (entry == null && !value.isnil()) {
            entry = addEntry(key);
        }
        if (entry != null) {
            removedEntries += (value.isnil() ? 1 : 0) - (entry.value.isnil() ? 1 : 0);
            entry.value = value;
        }
    }

    /** As in Lua, the array part grows over holes to a power of two of which more than half is used. */
    private boolean fillsArrayPart(int index) {
        return Integer.bitCount(index) == 1
                && index / 2 <= arraySize + entries.size()
                && rawget(index).isnil()
                && IntStream.range(1, index).filter(i -> !rawget(i).isnil()).count() >= index / 2;
    }

    private Entry addEntry(LuaValue key) {
        if (removedEntries * 2 >= entries.size()) {
            List<Entry> earlier = entries;
            byKey = new HashMap<>();
            entries = new ArrayList<>(2);
            removedEntries = 0;
            earlier.stream().filter(each -> !each.value.isnil()).forEach(this::append);
        }
        removedEntries++;
        return append(new Entry(key));
    }

    private Entry append(Entry entry) {
        entry.position = entries.size();
        entries.add(entry);
        byKey.put(hashKey(entry.key), entry);
        return entry;
    }

    /** Extends the array part to at least {@code size} elements, on which the length of a table with holes depends. */
    void growArray(int size) {
        while (arraySize < size
                || (removedEntries < entries.size() && !rawget(arraySize + 1).isnil())) {
            if (arraySize == array.length) {
                array = Arrays.copyOf(array, Math.max(Math.max(size, 4), arraySize * 2));
            }
            LuaValue moved = entries.isEmpty() ? NIL : rawget(arraySize + 1);
            if (!moved.isnil()) {
                rawset(valueOf(arraySize + 1), NIL);
            }
            array[arraySize++] = moved;
        }
    }

    /** Returns the result of the {@code #} operator: an index whose value is not nil and whose successor's is, or 0. */
    int border() {
        if (arraySize == 0 || !element(arraySize).isnil()) {
            return arraySize;
        }
        int present = 0;
        int absent = arraySize;
        while (absent - present > 1) {
            int middle = (present + absent) >>> 1;
            if (element(middle).isnil()) {
                absent = middle;
            } else {
                present = middle;
            }
        }
        return present;
    }

    /** Returns the key and the value after {@code key}, or the first for nil; nil at the end. */
    Varargs entryAfter(LuaValue key, ResourceMeter meter) {
        int slot = indexOf(key);
        if (!key.isnil() && (slot <= 0 || slot > arraySize)) {
            meter.scan(key);
            Entry entry = byKey.get(hashKey(key));
            if (entry == null) {
                throw ScriptException.of(valueOf("invalid key to 'next'"));
            }
            slot = arraySize + entry.position + 1;
        }
        for (; slot < arraySize + entries.size(); slot++) {
            meter.step(1);
            if (!valueAt(slot).isnil()) {
                return varargsOf(keyAt(slot), valueAt(slot));
            }
        }
        return NIL;
    }

    private LuaValue keyAt(int slot) {
        return slot < arraySize ? valueOf(slot + 1) : entries.get(slot - arraySize).key;
    }

    private LuaValue valueAt(int slot) {
        return slot < arraySize ? element(slot + 1) : entries.get(slot - arraySize).value;
    }

    /** Passes each key and value to {@code action}. */
    void forEach(ResourceMeter meter, BiConsumer<LuaValue, LuaValue> action) {
        for (int slot = 0; slot < arraySize + entries.size(); slot++) {
            meter.step(1);
            if (!valueAt(slot).isnil()) {
                action.accept(keyAt(slot), valueAt(slot));
            }
        }
    }

    Indexes indexes(ResourceMeter meter) {
        meter.step((long) arraySize + entries.size());
        int count = 0;
        int max = 0;
        boolean areAllKeys = true;
        for (int slot = 0; slot < arraySize + entries.size(); slot++) {
            if (!valueAt(slot).isnil()) {
                count++;
                max = Math.max(max, indexOf(keyAt(slot)));
                areAllKeys &= indexOf(keyAt(slot)) > 0;
            }
        }
        return new Indexes(count, max, areAllKeys);
    }

    @Override
    public int type() {
        return TTABLE;
    }

    @Override
    public String typename() {
        return "table";
    }

    @Override
    public boolean istable() {
        return true;
    }

    @Override
    public void addTo(ReachableSize size) {
        size.add(metatable);
        size.addBytes((long) Integer.BYTES * array.length
                + (long) ResourceMeter.ENTRY_BYTES * (entries.isEmpty() ? 0 : entries.size() + 2));
        for (int i = 0; i < arraySize; i++) {
            size.add(array[i]);
        }
        for (Entry entry : entries) {
            size.add(entry.key);
            size.add(entry.value);
        }
    }
}
