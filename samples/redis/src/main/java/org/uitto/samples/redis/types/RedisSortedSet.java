package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;

/**
 * A Redis sorted set, ordered by score and then by member bytes.
 *
 * @param isLarge whether it has ever exceeded the listpack limits
 */
public record RedisSortedSet(
        OrderStatisticTree<Bytes, Double> byMember,
        OrderStatisticTree<Scored, Boolean> inOrder,
        boolean isLarge,
        long bytes)
        implements Value {
    static final RedisType<RedisSortedSet> KIND = new RedisType<>(
            4, "zset", RedisSortedSet.class, (output, scores) -> scores.write(output), RedisSortedSet::read);
    public static final RedisSortedSet NONE = new RedisSortedSet(
            OrderStatisticTree.empty(Bytes.BY_HASH), OrderStatisticTree.empty(Comparator.naturalOrder()), false, 0);

    private static final int OVERHEAD_BYTES = 40;

    /** A member and its score, which is never NaN. */
    public record Scored(double score, Bytes member) implements Comparable<Scored> {
        @Override
        public int compareTo(Scored other) {
            int byScore = Double.compare(score, other.score);
            return byScore == 0 ? member.compareTo(other.member) : byScore;
        }
    }

    public int size() {
        return byMember.size();
    }

    public @Nullable Double score(Bytes member) {
        return byMember.get(member);
    }

    /** Returns the rank of a member in ascending order; -1 if it is absent. */
    public int rank(Bytes member) {
        Double score = score(member);
        return score == null ? -1 : inOrder.rank(new Scored(score, member));
    }

    /** Builds a sorted set in bulk, which is faster than adding members one by one. */
    public static RedisSortedSet of(Map<Bytes, Double> all, ToLongFunction<ReplicatedConfig> limits) {
        List<Scored> members = new ArrayList<>(all.size());
        long longest = 0;
        for (Map.Entry<Bytes, Double> each : all.entrySet()) {
            members.add(new Scored(each.getValue() + 0.0, each.getKey()));
            longest = Math.max(longest, each.getKey().length());
        }
        return of(
                members,
                all.size() > limits.applyAsLong(ReplicatedConfig.ZSET_MAX_LISTPACK_ENTRIES)
                        || longest > limits.applyAsLong(ReplicatedConfig.ZSET_MAX_LISTPACK_VALUE));
    }

    private static RedisSortedSet of(List<Scored> members, boolean isLarge) {
        long bytes = 0;
        List<Map.Entry<Scored, Boolean>> inOrder = new ArrayList<>(members.size());
        List<Map.Entry<Bytes, Double>> byMember = new ArrayList<>(members.size());
        for (Scored each : members) {
            inOrder.add(Map.entry(each, true));
            byMember.add(Map.entry(each.member, each.score));
            bytes += each.member.length() + OVERHEAD_BYTES;
        }
        inOrder.sort(Map.Entry.comparingByKey());
        byMember.sort(Map.Entry.comparingByKey(Bytes.BY_HASH));
        return new RedisSortedSet(
                OrderStatisticTree.ofSorted(Bytes.BY_HASH, byMember),
                OrderStatisticTree.ofSorted(Comparator.naturalOrder(), inOrder),
                isLarge,
                bytes);
    }

    /** Returns this set with the member added or its score updated. */
    public RedisSortedSet plus(Bytes member, double newScore, ToLongFunction<ReplicatedConfig> limits) {
        double score = newScore + 0.0; // Normalizes -0.0 to 0.0.
        Double before = score(member);
        if (before != null && before == score) {
            return this;
        }
        OrderStatisticTree<Scored, Boolean> others =
                before == null ? inOrder : inOrder.minus(new Scored(before, member));
        return new RedisSortedSet(
                byMember.plus(member, score),
                others.plus(new Scored(score, member), true),
                isLarge
                        || others.size() >= limits.applyAsLong(ReplicatedConfig.ZSET_MAX_LISTPACK_ENTRIES)
                        || member.length() > limits.applyAsLong(ReplicatedConfig.ZSET_MAX_LISTPACK_VALUE),
                before == null ? bytes + member.length() + OVERHEAD_BYTES : bytes);
    }

    /** Returns this set without the member; the same instance if it is absent. */
    public RedisSortedSet minus(Bytes member) {
        Double score = score(member);
        return score == null
                ? this
                : new RedisSortedSet(
                        byMember.minus(member),
                        inOrder.minus(new Scored(score, member)),
                        isLarge,
                        bytes - member.length() - OVERHEAD_BYTES);
    }

    @Override
    public RedisType<?> kind() {
        return KIND;
    }

    @Override
    public String encoding() {
        return isLarge ? "skiplist" : "listpack";
    }

    private void write(Output output) {
        output.writeBoolean(isLarge);
        output.writeVarInt(size(), true);
        for (Map.Entry<Scored, Boolean> each : inOrder) {
            output.writeDouble(each.getKey().score);
            BytesCodec.write(output, each.getKey().member);
        }
    }

    private static RedisSortedSet read(Input input) {
        boolean isLarge = input.readBoolean();
        List<Scored> members = new ArrayList<>();
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            members.add(new Scored(input.readDouble(), BytesCodec.read(input)));
        }
        return of(members, isLarge);
    }
}
