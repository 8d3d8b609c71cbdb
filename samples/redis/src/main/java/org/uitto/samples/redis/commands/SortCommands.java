package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Hash;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.RedisList;
import org.uitto.samples.redis.types.RedisSet;
import org.uitto.samples.redis.types.RedisSortedSet;
import org.uitto.samples.redis.types.RedisString;
import org.uitto.samples.redis.types.Value;

/**
 * {@code SORT}: sorts the elements of a list, set or sorted set, optionally looking up weights and values in other
 * keys.
 */
public final class SortCommands {
    private static final Bytes ITSELF = Bytes.of("#");

    private final CommandInvocation call;
    private final List<Bytes> getPatterns = new ArrayList<>();
    private @Nullable Bytes by;
    private @Nullable Bytes target;
    private boolean isBackwards;
    private boolean isByText;
    private long skipped;
    private long max = -1;

    /** An element and its sort key, which is numeric or textual. */
    private record Weighted(
            Bytes element, double number, @Nullable Bytes text) {}

    static void addTo(CommandTable all) {
        all.add("sort", -2, "write denyoom movablekeys", call -> new SortCommands(call, true).run());
        all.add("sort_ro", -2, "readonly movablekeys", call -> new SortCommands(call, false).run());
    }

    /**
     * Checks that all keys of a command appear in its arguments.
     *
     * @throws RedisError if the command is a {@code SORT} that looks up keys by pattern, since those may be in any slot
     */
    public static void checkNamesAllKeys(Command command, List<Bytes> arguments) {
        for (int i = 2; command.name().startsWith("sort") && i + 1 < arguments.size(); i++) {
            Bytes option = arguments.get(i);
            if (option.is("STORE")) {
                i++;
            } else if ((option.is("BY") || option.is("GET")) && starIndex(arguments.get(++i)) >= 0) {
                throw new RedisError(
                        "ERR " + (option.is("BY") ? "BY" : "GET") + " option of SORT denied in Cluster mode.");
            }
        }
    }

    private SortCommands(CommandInvocation call, boolean canStore) {
        this.call = call;
        for (int i = 2; i < call.count(); i++) {
            boolean isMore = i + 1 < call.count();
            if (call.is(i, "ASC") || call.is(i, "DESC")) {
                isBackwards = call.is(i, "DESC");
            } else if (call.is(i, "ALPHA")) {
                isByText = true;
            } else if (call.is(i, "LIMIT") && i + 2 < call.count()) {
                skipped = Math.max(0, call.integer(++i));
                max = call.integer(++i);
            } else if (call.is(i, "STORE") && isMore && canStore) {
                target = call.arg(++i);
            } else if (call.is(i, "BY") && isMore) {
                by = call.arg(++i);
            } else if (call.is(i, "GET") && isMore) {
                getPatterns.add(call.arg(++i));
            } else {
                throw RedisError.syntax();
            }
        }
    }

    private Reply run() {
        Keyspace.Entry entry = call.entry(call.arg(1));
        List<Bytes> elements = entry == null ? new ArrayList<>() : elements(entry.value());
        boolean isUnsorted = by != null && starIndex(by) < 0;
        boolean needsOrder = target != null || call.context().isInScript();
        if (isUnsorted && needsOrder && entry != null && entry.value() instanceof RedisSet) {
            isUnsorted = false; // As in Redis, the result must not depend on hashes.
            isByText = true;
            by = null;
        }
        if (!isUnsorted) {
            sort(elements);
        } else if (isBackwards && entry != null && entry.value() instanceof RedisSortedSet) {
            Collections.reverse(elements);
        }
        int start = (int) Math.min(skipped, elements.size());
        int end = (int) (max < 0 ? elements.size() : start + Math.min(max, elements.size() - start));
        call.budget().reserve((long) (end - start) * getPatterns.size() * RequestBudget.ELEMENT_BYTES);
        List<@Nullable Bytes> found = new ArrayList<>();
        for (Bytes element : elements.subList(start, end)) {
            if (getPatterns.isEmpty()) {
                found.add(element);
            }
            getPatterns.forEach(pattern -> found.add(pattern.equals(ITSELF) ? element : find(pattern, element)));
        }
        if (target == null) {
            return Reply.array(found.stream()
                    .map(each -> each == null ? Reply.NULL : Reply.of(each))
                    .toList());
        }
        List<Bytes> items = new ArrayList<>();
        found.forEach(each -> items.add(each == null ? Bytes.EMPTY : each));
        return call.store(target, RedisList.of(items), items.size());
    }

    private static List<Bytes> elements(Value value) {
        return switch (value) {
            case RedisList items -> new ArrayList<>(items.all());
            case RedisSet members -> new ArrayList<>(members.listed());
            case RedisSortedSet scores -> {
                List<Bytes> all = new ArrayList<>();
                scores.inOrder().forEach(each -> all.add(each.getKey().member()));
                yield all;
            }
            default -> throw RedisError.wrongType();
        };
    }

    private void sort(List<Bytes> elements) {
        List<Weighted> weighted = new ArrayList<>();
        for (Bytes element : elements) {
            Bytes weight = by == null ? element : find(by, element);
            call.budget().step(weight == null ? 1 : weight.length());
            weighted.add(new Weighted(element, isByText ? 0 : number(weight), isByText ? weight : element));
        }
        Comparator<Weighted> order = Comparator.comparingDouble(Weighted::number)
                .thenComparing(Weighted::text, Comparator.nullsFirst(Comparator.naturalOrder()));
        weighted.sort((one, other) -> {
            call.budget().step(1L + (one.text == null ? 0 : one.text.length()));
            return isBackwards ? order.compare(other, one) : order.compare(one, other);
        });
        elements.clear();
        weighted.forEach(each -> elements.add(each.element));
    }

    private static double number(@Nullable Bytes text) {
        try {
            return text == null || text.isEmpty() ? 0 : Numbers.real(text) + 0.0; // Normalizes -0.0 to 0.0.
        } catch (RedisError notFloat) {
            throw new RedisError("ERR One or more scores can't be converted into double");
        }
    }

    private static int starIndex(Bytes pattern) {
        for (int i = 0; i < pattern.length(); i++) {
            if (pattern.at(i) == '*') {
                return i;
            }
        }
        return -1;
    }

    /** Returns the string or hash field that {@code pattern} names after its star is replaced by {@code element}. */
    private @Nullable Bytes find(Bytes pattern, Bytes element) {
        call.budget().step(1L + pattern.length() + element.length());
        int star = starIndex(pattern);
        if (star < 0) {
            return null;
        }
        int arrow = star + 1;
        while (arrow + 2 < pattern.length() && !(pattern.at(arrow) == '-' && pattern.at(arrow + 1) == '>')) {
            arrow++;
        }
        boolean hasField = arrow + 2 < pattern.length();
        Bytes suffix = pattern.slice(star + 1, hasField ? arrow : pattern.length());
        Keyspace.Entry entry = call.entry(pattern.slice(0, star).plus(element).plus(suffix));
        if (entry == null) {
            return null;
        } else if (hasField) {
            Hash.Field field = entry.value() instanceof Hash hash
                    ? hash.fields().get(pattern.slice(arrow + 2, pattern.length()))
                    : null;
            return field == null ? null : field.value();
        }
        return entry.value() instanceof RedisString text ? text.content() : null;
    }
}
