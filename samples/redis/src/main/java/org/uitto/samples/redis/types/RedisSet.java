package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;

/**
 * A Redis set. A small set of integers is listed in numeric order.
 *
 * @param isLarge whether it has ever exceeded the intset limit or held a non-integer
 */
public record RedisSet(OrderStatisticTree<Bytes, Boolean> all, boolean isLarge, long bytes) implements Value {
    static final RedisType<RedisSet> KIND =
            new RedisType<>(3, "set", RedisSet.class, (output, members) -> members.write(output), RedisSet::read);
    private static final int MAX_INTSET_ENTRIES = 512;
    private static final int OVERHEAD_BYTES = 24;

    public static final RedisSet NONE = new RedisSet(OrderStatisticTree.empty(Bytes.BY_HASH), false, 0);

    /** Builds a set in bulk, which is faster than adding members one by one. */
    public static RedisSet of(Set<Bytes> members) {
        long bytes = 0;
        boolean isLarge = members.size() > MAX_INTSET_ENTRIES;
        List<Map.Entry<Bytes, Boolean>> all = new ArrayList<>(members.size());
        for (Bytes each : members) {
            all.add(Map.entry(each, true));
            isLarge |= !Numbers.isInteger(each);
            bytes += each.length() + OVERHEAD_BYTES;
        }
        all.sort(Map.Entry.comparingByKey(Bytes.BY_HASH));
        return new RedisSet(OrderStatisticTree.ofSorted(Bytes.BY_HASH, all), isLarge, bytes);
    }

    public RedisSet plus(Bytes member) {
        if (all.contains(member)) {
            return this;
        }
        return new RedisSet(
                all.plus(member, true),
                isLarge || all.size() >= MAX_INTSET_ENTRIES || !Numbers.isInteger(member),
                bytes + member.length() + OVERHEAD_BYTES);
    }

    public RedisSet minus(Bytes member) {
        return all.contains(member)
                ? new RedisSet(all.minus(member), isLarge, bytes - member.length() - OVERHEAD_BYTES)
                : this;
    }

    public boolean contains(Bytes member) {
        return all.contains(member);
    }

    public int size() {
        return all.size();
    }

    /** Returns all members in reply order. */
    public List<Bytes> listed() {
        List<Bytes> listed = new ArrayList<>(all.size());
        all.forEach(each -> listed.add(each.getKey()));
        if (!isLarge) {
            listed.sort(Comparator.comparingLong(Numbers::integer));
        }
        return listed;
    }

    @Override
    public RedisType<?> kind() {
        return KIND;
    }

    @Override
    public String encoding() {
        return isLarge ? "hashtable" : "intset";
    }

    private void write(Output output) {
        output.writeBoolean(isLarge);
        output.writeVarInt(all.size(), true);
        all.forEach(each -> BytesCodec.write(output, each.getKey()));
    }

    private static RedisSet read(Input input) {
        boolean isLarge = input.readBoolean();
        long bytes = 0;
        List<Map.Entry<Bytes, Boolean>> all = new ArrayList<>();
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            Bytes member = BytesCodec.read(input);
            all.add(Map.entry(member, true));
            bytes += member.length() + OVERHEAD_BYTES;
        }
        return new RedisSet(OrderStatisticTree.ofSorted(Bytes.BY_HASH, all), isLarge, bytes);
    }
}
