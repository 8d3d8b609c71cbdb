package org.uitto.samples.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** Elements at random, each as likely as any other. */
final class Sample {
    /** More than this repeatedly would be a reply that no node can hold. */
    private static final long MOST_REPEATED = 10_000_000;

    private Sample() {}

    /**
     * Answers commands such as {@code HRANDFIELD}: with one element, or with as many as the second argument says; below zero, one may come
     * repeatedly.
     *
     * @param option which asks for the values too; empty if there is none
     */
    static <V> Reply reply(Call call, Tree<Bytes, V> tree, String option, Function<V, Reply> shown) {
        if (call.count() == 2) {
            return tree.isEmpty()
                    ? Reply.NULL
                    : Reply.of(one(tree, call.random()).getKey());
        }
        long count = call.integer(2);
        boolean isWithValues = call.count() == 4 && !option.isEmpty() && call.is(3, option);
        if (call.count() > 3 && !isWithValues) {
            throw RedisError.syntax();
        } else if (count < -MOST_REPEATED) {
            throw new RedisError("ERR value is out of range");
        }
        List<Reply> found = new ArrayList<>();
        for (Map.Entry<Bytes, V> each : of(tree, count, call.random())) {
            found.add(Reply.of(each.getKey()));
            if (isWithValues) {
                found.add(shown.apply(each.getValue()));
            }
        }
        return isWithValues ? new Reply.Pairs(found, false) : Reply.array(found);
    }

    private static <V> Map.Entry<Bytes, V> one(Tree<Bytes, V> tree, Random random) {
        return tree.at(random.nextInt(tree.size()));
    }

    /** @param count how many different ones; below zero: how many, whether different or not */
    static <V> List<Map.Entry<Bytes, V>> of(Tree<Bytes, V> tree, long count, Random random) {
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
        for (int last = tree.size() - (int) count;
                last < tree.size();
                last++) { // R. Floyd's way to choose some of many.
            int position = random.nextInt(last + 1);
            positions.add(positions.contains(position) ? last : position);
        }
        positions.forEach(position -> found.add(tree.at(position)));
        return found;
    }
}
