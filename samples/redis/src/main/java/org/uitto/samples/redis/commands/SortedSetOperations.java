package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.OrderStatisticTree;
import org.uitto.samples.redis.types.RankRange;
import org.uitto.samples.redis.types.RedisSet;
import org.uitto.samples.redis.types.RedisSortedSet;

/** The union, intersection and difference of sorted sets. Members of plain sets have a score of 1. */
final class SortedSetOperations {
    private enum SetOperation {
        UNION,
        INTER,
        DIFF
    }

    private final CommandInvocation call;
    private final SetOperation operation;
    private final List<OrderStatisticTree<Bytes, Double>> inputs = new ArrayList<>();
    private final List<Double> weights = new ArrayList<>();
    private DoubleBinaryOperator aggregate = (one, other) -> Double.isNaN(one + other) ? 0 : one + other;
    private boolean isWithScores;
    private long limit;

    static void addTo(CommandTable all) {
        for (SetOperation each : SetOperation.values()) {
            String name = "z" + each.name().toLowerCase(java.util.Locale.ROOT);
            all.addUnkeyed(name, -3, "readonly movablekeys", call -> {
                SortedSetOperations joins = new SortedSetOperations(call, 1, each, false);
                RedisSortedSet joined = joins.join();
                List<RedisSortedSet.Scored> members = new RankRange(0, joined.size()).of(joined);
                return joins.isWithScores
                        ? SortedSetCommands.withScores(members)
                        : Reply.bulks(members.stream()
                                .map(RedisSortedSet.Scored::member)
                                .toList());
            });
            all.add(
                    name + "store",
                    -4,
                    "write denyoom movablekeys",
                    call -> store(call, new SortedSetOperations(call, 2, each, false).join()));
        }
        all.addUnkeyed("zintercard", -3, "readonly movablekeys", call -> {
            SortedSetOperations joins = new SortedSetOperations(call, 1, SetOperation.INTER, true);
            int size = joins.join().size();
            return Reply.of(joins.limit == 0 ? size : Math.min(size, joins.limit));
        });
    }

    /** Stores the result under the first key, replacing a value of any type. */
    static Reply store(CommandInvocation call, RedisSortedSet scores) {
        return call.store(call.arg(1), scores, scores.size());
    }

    /** @param at the index of the {@code numkeys} argument */
    private SortedSetOperations(CommandInvocation call, int at, SetOperation operation, boolean isCounting) {
        this.call = call;
        this.operation = operation;
        long count = call.integer(at);
        if (count < 1) {
            throw new RedisError("ERR at least 1 input key is needed for '"
                    + call.arg(0).toString().toLowerCase(java.util.Locale.ROOT) + "' command");
        } else if (count > call.count() - at - 1) {
            throw RedisError.syntax();
        }
        Map<Bytes, OrderStatisticTree<Bytes, Double>> byKey = new HashMap<>(); // A repeated set is converted once.
        for (Bytes key : call.countedKeys(at)) {
            inputs.add(byKey.computeIfAbsent(key, _ -> input(call.entry(key))));
            weights.add(1.0);
        }
        for (int i = at + 1 + inputs.size(); i < call.count(); i++) {
            boolean isScoring = operation != SetOperation.DIFF && !isCounting;
            if (isScoring && call.is(i, "WEIGHTS") && i + inputs.size() < call.count()) {
                for (int j = 0; j < inputs.size(); j++) {
                    weights.set(j, weight(call.arg(++i)));
                }
            } else if (isScoring && call.is(i, "AGGREGATE") && i + 1 < call.count()) {
                aggregate = aggregate(call, ++i);
            } else if (at == 1 && !isCounting && call.is(i, "WITHSCORES")) {
                isWithScores = true;
            } else if (isCounting && call.is(i, "LIMIT") && i + 1 < call.count()) {
                limit = Numbers.isInteger(call.arg(++i)) ? call.integer(i) : -1;
                if (limit < 0) {
                    throw new RedisError("ERR LIMIT can't be negative");
                }
            } else {
                throw RedisError.syntax();
            }
        }
    }

    private static double weight(Bytes text) {
        try {
            return Numbers.real(text);
        } catch (RedisError notFloat) {
            throw new RedisError("ERR weight value is not a float");
        }
    }

    private DoubleBinaryOperator aggregate(CommandInvocation from, int at) {
        if (from.is(at, "SUM")) {
            return aggregate;
        } else if (from.is(at, "MIN")) {
            return Math::min;
        } else if (from.is(at, "MAX")) {
            return Math::max;
        }
        throw RedisError.syntax();
    }

    private static OrderStatisticTree<Bytes, Double> input(Keyspace.@Nullable Entry entry) {
        if (entry == null) {
            return RedisSortedSet.NONE.byMember();
        } else if (entry.value() instanceof RedisSortedSet scores) {
            return scores.byMember();
        } else if (entry.value() instanceof RedisSet members) {
            List<Map.Entry<Bytes, Double>> all = new ArrayList<>();
            members.all().forEach(each -> all.add(Map.entry(each.getKey(), 1.0)));
            return OrderStatisticTree.ofSorted(Bytes.BY_HASH, all);
        }
        throw RedisError.wrongType();
    }

    private double weighted(int input, double score) {
        double weighted = weights.get(input) * score;
        return Double.isNaN(weighted) ? 0 : weighted;
    }

    private RedisSortedSet join() {
        Map<Bytes, Double> joined = new HashMap<>();
        if (operation == SetOperation.UNION) {
            for (int i = 0; i < inputs.size(); i++) {
                for (Map.Entry<Bytes, Double> each : inputs.get(i)) {
                    call.budget().step(1);
                    joined.merge(each.getKey(), weighted(i, each.getValue()), aggregate::applyAsDouble);
                }
            }
            return RedisSortedSet.of(joined, call::setting);
        }
        OrderStatisticTree<Bytes, Double> fewest = operation == SetOperation.DIFF
                ? inputs.getFirst()
                : inputs.stream()
                        .min(Comparator.comparingInt(OrderStatisticTree::size))
                        .orElseThrow();
        List<Integer> order = aggregationOrder();
        for (Map.Entry<Bytes, Double> each : fewest) {
            call.budget().step(inputs.size());
            Double score = operation == SetOperation.DIFF ? scoreOfOnly(each) : scoreOfCommon(each.getKey(), order);
            if (score != null) {
                joined.put(each.getKey(), score);
            }
        }
        return RedisSortedSet.of(joined, call::setting);
    }

    private @Nullable Double scoreOfOnly(Map.Entry<Bytes, Double> member) {
        boolean isElsewhere = inputs.stream().skip(1).anyMatch(input -> input.contains(member.getKey()));
        return isElsewhere ? null : member.getValue();
    }

    /** Returns the indexes of the inputs, the smallest input first as in Redis. Release 0.2 kept the order of the arguments. */
    private List<Integer> aggregationOrder() {
        boolean isBySize = operation == SetOperation.INTER && call.context().isVersion3();
        return IntStream.range(0, inputs.size())
                .boxed()
                .sorted(Comparator.comparingInt(
                        input -> isBySize ? inputs.get(input).size() : 0))
                .toList();
    }

    private @Nullable Double scoreOfCommon(Bytes member, List<Integer> order) {
        Double sum = null;
        for (int i : order) {
            Double score = inputs.get(i).get(member);
            if (score == null) {
                return null;
            } else if (sum == null) {
                sum = weighted(i, score);
            } else if (Double.isNaN(weights.get(i) * score) && call.context().isVersion3()) {
                // Redis passes infinity times zero on as NaN, which makes a sum 0 and leaves a minimum or maximum
                // unchanged.
                double result = aggregate.applyAsDouble(sum, Double.NaN);
                sum = Double.isNaN(result) ? sum : result;
            } else {
                sum = aggregate.applyAsDouble(sum, weighted(i, score));
            }
        }
        return sum;
    }
}
