package org.uitto.samples.redis;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.pcollections.TreePVector;

/** What Redis calls a list. */
record RedisList(TreePVector<Bytes> all, long bytes) implements Value {
    static final RedisType<RedisList> KIND =
            new RedisType<>(5, "list", RedisList.class, (output, items) -> items.write(output), RedisList::read);
    static final RedisList NONE = new RedisList(TreePVector.empty(), 0);

    private static final int OVERHEAD_BYTES = 24;

    int size() {
        return all.size();
    }

    RedisList plus(int index, Bytes item) {
        return new RedisList(all.plus(index, item), bytes + bytesOf(item));
    }

    /** At one end. */
    RedisList plus(boolean isAtEnd, Bytes item) {
        return plus(isAtEnd ? size() : 0, item);
    }

    RedisList minus(int index) {
        return new RedisList(all.minus(index), bytes - bytesOf(all.get(index)));
    }

    /** The items of a part, the last one first if {@code isBackwards}. */
    List<Bytes> in(RankRange span, boolean isBackwards) {
        List<Bytes> found = new ArrayList<>(span.size());
        for (int i = 0; i < span.size(); i++) {
            found.add(all.get(isBackwards ? span.end() - 1 - i : span.start() + i));
        }
        return found;
    }

    /** Without those before and behind. */
    RedisList only(RankRange span) {
        if (span.size() < size() / 2) { // To put these together is less than to take the others out.
            return of(in(span, false));
        }
        RedisList rest = this;
        while (rest.size() > Math.min(span.end(), size())) {
            rest = rest.minus(rest.size() - 1);
        }
        for (int i = 0; i < span.start() && rest.size() > 0; i++) {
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
        Layout.writeAll(output, all);
    }

    private static RedisList read(Input input) {
        return of(Layout.readAll(input));
    }

    static RedisList of(List<Bytes> all) {
        return new RedisList(
                TreePVector.from(all),
                all.stream().mapToLong(RedisList::bytesOf).sum());
    }

    private static long bytesOf(Bytes item) {
        return (long) item.length() + OVERHEAD_BYTES;
    }
}
