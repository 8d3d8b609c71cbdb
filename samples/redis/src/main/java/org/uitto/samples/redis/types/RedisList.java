package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.pcollections.TreePVector;
import org.uitto.samples.redis.protocol.Bytes;

/** A Redis list. */
public record RedisList(TreePVector<Bytes> all, long bytes) implements Value {
    static final RedisType<RedisList> KIND =
            new RedisType<>(5, "list", RedisList.class, (output, items) -> items.write(output), RedisList::read);
    public static final RedisList NONE = new RedisList(TreePVector.empty(), 0);

    private static final int OVERHEAD_BYTES = 24;

    public int size() {
        return all.size();
    }

    public RedisList plus(int index, Bytes item) {
        return new RedisList(all.plus(index, item), bytes + bytesOf(item));
    }

    /** Returns this list with {@code item} pushed to one end. */
    public RedisList plus(boolean isAtEnd, Bytes item) {
        return plus(isAtEnd ? size() : 0, item);
    }

    public RedisList minus(int index) {
        return new RedisList(all.minus(index), bytes - bytesOf(all.get(index)));
    }

    /** Returns the items in a range, in reverse order if {@code isBackwards}. */
    public List<Bytes> range(RankRange ranks, boolean isBackwards) {
        List<Bytes> found = new ArrayList<>(ranks.size());
        for (int i = 0; i < ranks.size(); i++) {
            found.add(all.get(isBackwards ? ranks.end() - 1 - i : ranks.start() + i));
        }
        return found;
    }

    /** Returns this list trimmed to a range. */
    public RedisList trim(RankRange ranks) {
        if (ranks.size() < size() / 2) { // Building a new list is cheaper than removing the other items.
            return of(range(ranks, false));
        }
        RedisList rest = this;
        while (rest.size() > Math.min(ranks.end(), size())) {
            rest = rest.minus(rest.size() - 1);
        }
        for (int i = 0; i < ranks.start() && rest.size() > 0; i++) {
            rest = rest.minus(0);
        }
        return rest;
    }

    @Override
    public RedisType<?> kind() {
        return KIND;
    }

    @Override
    public String encoding() {
        return "quicklist";
    }

    private void write(Output output) {
        BytesCodec.writeAll(output, all);
    }

    private static RedisList read(Input input) {
        return of(BytesCodec.readAll(input));
    }

    public static RedisList of(List<Bytes> all) {
        return new RedisList(
                TreePVector.from(all),
                all.stream().mapToLong(RedisList::bytesOf).sum());
    }

    private static long bytesOf(Bytes item) {
        return (long) item.length() + OVERHEAD_BYTES;
    }
}
