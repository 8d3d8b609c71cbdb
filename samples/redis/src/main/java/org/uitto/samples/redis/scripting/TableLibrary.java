package org.uitto.samples.redis.scripting;

import static org.luaj.vm2.LuaValue.NIL;
import static org.luaj.vm2.LuaValue.NONE;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The {@code table} library of Lua 5.1 (reference manual, section 5.5), with the functions that it keeps from Lua 5.0. */
final class TableLibrary {
    private TableLibrary() {}

    static Table create() {
        Table library = new Table();
        library.define("concat", TableLibrary::concat);
        library.define("insert", TableLibrary::insert);
        library.define("remove", TableLibrary::remove);
        library.define("sort", TableLibrary::sort);
        library.define("getn", in -> LuaValue.valueOf(in.table(1).border()));
        library.define(
                "maxn",
                in -> LuaValue.valueOf(keys(in).stream()
                        .filter(LuaNumber.class::isInstance)
                        .mapToDouble(LuaValue::todouble)
                        .reduce(0, Math::max)));
        library.define("foreach", in -> visit(in, keys(in)));
        library.define("foreachi", in -> {
            List<LuaValue> indexes = new ArrayList<>();
            for (int i = 1, length = in.table(1).border(); i <= length; i++) {
                in.meter().reserve(ResourceMeter.ENTRY_BYTES);
                indexes.add(LuaValue.valueOf(i));
            }
            return visit(in, indexes);
        });
        return library;
    }

    private static List<LuaValue> keys(Arguments in) {
        List<LuaValue> keys = new ArrayList<>();
        in.table(1).forEach(in.meter(), (key, _) -> keys.add(key));
        in.meter().reserve((long) ResourceMeter.NUMBER_BYTES * keys.size());
        return keys;
    }

    private static Varargs visit(Arguments in, List<LuaValue> keys) {
        LuaValue visitor = in.function(2);
        for (LuaValue key : keys) {
            LuaValue result =
                    in.interpreter().call(visitor, key, in.table(1).rawget(key)).arg1();
            if (!result.isnil()) {
                return result;
            }
        }
        return NONE;
    }

    private static Varargs concat(Arguments in) {
        LuaString separator = in.has(2) ? in.string(2) : LuaValue.EMPTYSTRING;
        Table table = in.table(1);
        int last = in.has(4) ? in.integer(4) : table.border();
        MeteredBuffer joined = new MeteredBuffer(in.meter());
        for (long i = in.integer(3, 1); i <= last; i++) {
            in.meter().step(1);
            LuaValue element = table.rawget((int) i);
            LuaString text = LuaStrings.coerce(element);
            if (text == null) {
                throw new ScriptException(
                        "invalid value (" + element.typename() + ") at index " + i + " in table for 'concat'");
            }
            joined.add(text).add(i < last ? separator : LuaValue.EMPTYSTRING);
        }
        return joined.build();
    }

    private static Varargs insert(Arguments in) {
        Table table = in.table(1);
        if (in.count() != 2 && in.count() != 3) {
            throw new ScriptException("wrong number of arguments to 'insert'");
        }
        table.checkIsWritable();
        in.meter().allocate(ResourceMeter.ENTRY_BYTES);
        int end = table.border() + 1;
        int position = in.count() == 3 ? in.integer(2) : end;
        for (int i = end; i > position; i--) {
            in.meter().step(1);
            table.rawset(i, table.rawget(i - 1));
        }
        table.rawset(position, in.get(in.count()));
        return NONE;
    }

    private static Varargs remove(Arguments in) {
        Table table = in.table(1);
        int last = table.border();
        int position = in.integer(2, last);
        if (position < 1 || position > last) {
            return NONE;
        }
        table.checkIsWritable();
        LuaValue removed = table.rawget(position);
        for (int i = position; i < last; i++) {
            in.meter().step(1);
            table.rawset(i, table.rawget(i + 1));
        }
        table.rawset(last, NIL);
        return removed;
    }

    private static Varargs sort(Arguments in) {
        Table table = in.table(1);
        LuaValue order = in.has(2) ? in.function(2) : NIL;
        table.checkIsWritable();
        in.meter().reserve((long) Long.BYTES * table.border());
        LuaValue[] elements = new LuaValue[table.border()];
        Arrays.setAll(elements, i -> table.rawget(i + 1));
        mergeSort(elements, 0, elements.length, (left, right) -> {
            in.meter().step(1);
            return order.isnil()
                    ? in.interpreter().operators().isLess(left, right, false)
                    : in.interpreter().call(order, left, right).arg1().toboolean();
        });
        for (int i = 0; i < elements.length; i++) {
            table.rawset(i + 1, elements[i]);
        }
        return NONE;
    }

    /** Sorts with a two-way comparison, which may be inconsistent. The JDK's sort needs twice the calls, and rejects such an order. */
    private static void mergeSort(LuaValue[] elements, int start, int end, BiPredicate<LuaValue, LuaValue> isLess) {
        if (end - start < 2) {
            return;
        }
        int middle = (start + end) >>> 1;
        mergeSort(elements, start, middle, isLess);
        mergeSort(elements, middle, end, isLess);
        LuaValue[] lower = Arrays.copyOfRange(elements, start, middle);
        int upper = middle;
        for (int taken = 0, target = start; taken < lower.length; target++) {
            elements[target] =
                    upper < end && isLess.test(elements[upper], lower[taken]) ? elements[upper++] : lower[taken++];
        }
    }
}
