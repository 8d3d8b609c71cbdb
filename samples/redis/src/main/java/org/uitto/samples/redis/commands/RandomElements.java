package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.OrderStatisticTree;

/** Selects elements uniformly at random. */
final class RandomElements {
    /** The maximum count with repetition; a larger reply would not fit in memory. */
    private static final long MAX_REPEATED = 10_000_000;

    private RandomElements() {}

    /**
     * Implements commands such as {@code HRANDFIELD}: returns one element, or as many as the second argument specifies;
     * a negative count allows repetition.
     *
     * @param option the option that also requests the values; empty if there is none
     */
    static <V> Reply reply(
            CommandInvocation call, OrderStatisticTree<Bytes, V> tree, String option, Function<V, Reply> toReply) {
        if (call.count() == 2) {
            return tree.isEmpty()
                    ? Reply.NULL
                    : Reply.of(one(tree, call.random()).getKey());
        }
        long count = call.integer(2);
        boolean isWithValues = call.count() == 4 && !option.isEmpty() && call.is(3, option);
        if (call.count() > 3 && !isWithValues) {
            throw RedisError.syntax();
        } else if (count < -MAX_REPEATED) {
            throw new RedisError("ERR value is out of range");
        }
        if (count < 0 && !tree.isEmpty()) {
            call.budget().reserve(-count * (isWithValues ? 2 : 1) * RequestBudget.ELEMENT_BYTES);
        }
        List<Reply> found = new ArrayList<>();
        for (Map.Entry<Bytes, V> each : of(tree, count, call.random())) {
            call.budget().step(1);
            found.add(Reply.of(each.getKey()));
            if (isWithValues) {
                found.add(toReply.apply(each.getValue()));
            }
        }
        return isWithValues ? new Reply.Pairs(found, false) : Reply.array(found);
    }

    private static <V> Map.Entry<Bytes, V> one(OrderStatisticTree<Bytes, V> tree, Random random) {
        return tree.at(random.nextInt(tree.size()));
    }

    /** @param count the number of distinct elements; if negative, the number of elements with repetition */
    static <V> List<Map.Entry<Bytes, V>> of(OrderStatisticTree<Bytes, V> tree, long count, Random random) {
        List<Map.Entry<Bytes, V>> found = new ArrayList<>();
        if (count < 0) {
            for (long left = tree.isEmpty() ? 0 : -count; left > 0; left--) {
                found.add(one(tree, random));
            }
            return found;
        } else if (count >= tree.size()) {
            tree.forEach(found::add);
            return found;
        }
        Set<Integer> positions = new TreeSet<>();
        for (int last = tree.size() - (int) count; last < tree.size(); last++) { // Floyd's sampling algorithm.
            int position = random.nextInt(last + 1);
            positions.add(positions.contains(position) ? last : position);
        }
        positions.forEach(position -> found.add(tree.at(position)));
        return found;
    }
}
