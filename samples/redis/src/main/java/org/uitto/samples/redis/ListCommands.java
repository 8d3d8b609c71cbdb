package org.uitto.samples.redis;

import java.util.ArrayList;
import java.util.List;

/** The commands that put items into Redis' lists, and find, show and remove them. */
final class ListCommands {
    private ListCommands() {}

    static void addTo(CommandTable all) {
        for (boolean isAtEnd : new boolean[] {false, true}) {
            String name = isAtEnd ? "rpush" : "lpush";
            all.add(name, -3, "write denyoom fast", call -> push(call, isAtEnd));
            all.add(
                    name + "x",
                    -3,
                    "write denyoom fast",
                    call -> items(call).size() == 0 ? Reply.ZERO : push(call, isAtEnd));
        }
        all.add("llen", 2, "readonly fast", call -> Reply.of(items(call).size()));
        all.add("lrange", 4, "readonly", call -> {
            RankRange span = span(call);
            return Reply.bulks(items(call).in(span, false));
        });
        all.add("ltrim", 4, "write", call -> {
            RankRange span = span(call);
            put(call, call.arg(1), items(call), items(call).only(span.size() == 0 ? new RankRange(0, 0) : span));
            return Reply.OK;
        });
        all.add("lindex", 3, "readonly", call -> {
            int index = index(call);
            return index < 0 ? Reply.NULL : Reply.of(items(call).all().get(index));
        });
        all.add("lset", 4, "write denyoom", ListCommands::set);
        all.add("linsert", 5, "write denyoom", ListCommands::insert);
        all.add("lrem", 4, "write", ListCommands::remove);
        all.add("lpos", -3, "readonly", ListCommands::find);
        ListPops.addTo(all);
    }

    private static RedisList items(Call call) {
        RedisList items = call.get(call.arg(1), RedisList.class);
        return items == null ? RedisList.NONE : items;
    }

    /** Stores what has become of a list: nothing, if it has no items. */
    static void put(Call call, Bytes key, RedisList before, RedisList after) {
        if (after.size() == 0) {
            call.remove(key);
        } else if (after.size() != before.size()) {
            call.put(key, after);
        }
    }

    private static Reply push(Call call, boolean isAtEnd) {
        RedisList items = items(call);
        for (Bytes item : call.args().subList(2, call.count())) {
            items = items.plus(isAtEnd, item);
        }
        call.put(call.arg(1), items);
        return Reply.of(items.size());
    }

    private static RankRange span(Call call) {
        long start = call.integer(2); // That they are numbers comes first.
        long end = call.integer(3);
        return RankRange.ofRanks(start, end, items(call).size());
    }

    /** The place that the second argument names; -1 if there is none. */
    private static int index(Call call) {
        int size = items(call).size();
        if (size == 0) {
            return -1;
        }
        long index = call.integer(2) < 0 ? call.integer(2) + size : call.integer(2);
        return index < 0 || index >= size ? -1 : (int) index;
    }

    private static Reply set(Call call) {
        RedisList items = items(call);
        if (items.size() == 0) {
            throw new RedisError("ERR no such key");
        }
        int index = index(call);
        if (index < 0) {
            throw new RedisError("ERR index out of range");
        }
        call.put(call.arg(1), items.minus(index).plus(index, call.arg(3)));
        return Reply.OK;
    }

    private static Reply insert(Call call) {
        if (!call.is(2, "BEFORE") && !call.is(2, "AFTER")) {
            throw RedisError.syntax();
        }
        RedisList items = items(call);
        int index = items.all().indexOf(call.arg(3));
        if (index < 0) {
            return Reply.of(items.size() == 0 ? 0 : -1);
        }
        call.put(call.arg(1), items.plus(call.is(2, "AFTER") ? index + 1 : index, call.arg(4)));
        return Reply.of(items.size() + 1);
    }

    /** The places of {@code item}, the first ones, or the last ones first. */
    private static List<Integer> places(RedisList items, Bytes item, boolean isBackwards, long most, long seen) {
        List<Integer> places = new ArrayList<>();
        int place = 0;
        for (Bytes each : isBackwards ? items.in(new RankRange(0, items.size()), true) : items.all()) {
            if (places.size() >= most || place >= seen) {
                break;
            } else if (each.equals(item)) {
                places.add(isBackwards ? items.size() - 1 - place : place);
            }
            place++;
        }
        return places;
    }

    private static Reply remove(Call call) {
        long count = call.integer(2);
        RedisList before = items(call);
        boolean isAll = count == 0 || count == Long.MIN_VALUE; // The latter has no opposite.
        List<Integer> places =
                places(before, call.arg(3), count < 0, isAll ? Long.MAX_VALUE : Math.abs(count), Long.MAX_VALUE);
        RedisList after = before;
        for (int i = 0; i < places.size(); i++) { // The last place first, so that the others stay what they are.
            after = after.minus(places.get(count < 0 ? i : places.size() - 1 - i));
        }
        put(call, call.arg(1), before, after);
        return Reply.of(places.size());
    }

    private static Reply find(Call call) {
        long rank = 1;
        long count = -1;
        long seen = 0;
        for (int i = 3; i < call.count(); i += 2) {
            if (i + 1 == call.count()) {
                throw RedisError.syntax();
            } else if (call.is(i, "RANK")) {
                rank = call.integer(i + 1);
                if (rank == 0) {
                    throw new RedisError(
                            "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ..."
                                    + " or use negative to start from the end of the list");
                } else if (rank == Long.MIN_VALUE) {
                    throw new RedisError("ERR value is out of range");
                }
            } else if (call.is(i, "COUNT")) {
                count = notNegative(call, i);
            } else if (call.is(i, "MAXLEN")) {
                seen = notNegative(call, i);
            } else {
                throw RedisError.syntax();
            }
        }
        long skipped = Math.abs(rank) - 1;
        long most = count == 0 ? Long.MAX_VALUE : skipped + Math.abs(count);
        List<Integer> places = places(
                items(call),
                call.arg(2),
                rank < 0,
                most < 0 ? Long.MAX_VALUE : most,
                seen == 0 ? Long.MAX_VALUE : seen);
        List<Reply> found =
                places.stream().skip(skipped).map(place -> Reply.of(place)).toList();
        return count >= 0 ? Reply.array(found) : found.isEmpty() ? Reply.NULL : found.get(0);
    }

    private static long notNegative(Call call, int option) {
        if (!Numbers.isInteger(call.arg(option + 1)) || call.integer(option + 1) < 0) {
            throw new RedisError(
                    "ERR " + call.arg(option).toString().toUpperCase(java.util.Locale.ROOT) + " can't be negative");
        }
        return call.integer(option + 1);
    }
}
