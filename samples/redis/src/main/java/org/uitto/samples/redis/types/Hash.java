package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.uitto.samples.redis.protocol.Bytes;

/**
 * A Redis hash. Small hashes are listed in insertion order.
 *
 * @param isLarge whether it has ever exceeded the listpack limits
 * @param arrivals the number of fields inserted so far
 */
public record Hash(OrderStatisticTree<Bytes, Field> fields, boolean isLarge, long arrivals, long bytes)
        implements Value {
    static final RedisType<Hash> KIND =
            new RedisType<>(2, "hash", Hash.class, (output, hash) -> hash.write(output), Hash::read);
    public static final Hash EMPTY = new Hash(OrderStatisticTree.empty(Bytes.BY_HASH), false, 0, 0);

    private static final int OVERHEAD_BYTES = 40;

    /**
     * The value of a field.
     *
     * @param arrival the field's position in insertion order
     */
    public record Field(Bytes value, long arrival) {}

    /** Returns this hash with the field added or replaced. */
    public Hash plus(Bytes name, Bytes value, ToLongFunction<ReplicatedConfig> limits) {
        Field before = fields.get(name);
        long longest = limits.applyAsLong(ReplicatedConfig.HASH_MAX_LISTPACK_VALUE);
        long more = before == null ? name.length() + OVERHEAD_BYTES : -before.value.length();
        OrderStatisticTree<Bytes, Field> after =
                fields.plus(name, new Field(value, before == null ? arrivals : before.arrival));
        return new Hash(
                after,
                isLarge
                        || after.size() > limits.applyAsLong(ReplicatedConfig.HASH_MAX_LISTPACK_ENTRIES)
                        || name.length() > longest
                        || value.length() > longest,
                arrivals + (before == null ? 1 : 0),
                bytes + more + value.length());
    }

    /** Returns this hash without the field; the same instance if it is absent. */
    public Hash minus(Bytes name) {
        Field field = fields.get(name);
        return field == null
                ? this
                : new Hash(
                        fields.minus(name),
                        isLarge,
                        arrivals,
                        bytes - name.length() - field.value.length() - OVERHEAD_BYTES);
    }

    /** Returns all fields in reply order. */
    public List<Map.Entry<Bytes, Field>> listed() {
        List<Map.Entry<Bytes, Field>> all = new ArrayList<>(fields.size());
        fields.forEach(all::add);
        if (!isLarge) {
            all.sort(Comparator.comparingLong(each -> each.getValue().arrival));
        }
        return all;
    }

    @Override
    public RedisType<?> kind() {
        return KIND;
    }

    @Override
    public String encoding() {
        return isLarge ? "hashtable" : "listpack";
    }

    private void write(Output output) {
        output.writeBoolean(isLarge);
        output.writeVarLong(arrivals, true);
        output.writeVarInt(fields.size(), true);
        for (Map.Entry<Bytes, Field> each : fields) {
            BytesCodec.write(output, each.getKey());
            BytesCodec.write(output, each.getValue().value);
            output.writeVarLong(each.getValue().arrival, true);
        }
    }

    private static Hash read(Input input) {
        boolean isLarge = input.readBoolean();
        long arrivals = input.readVarLong(true);
        long bytes = 0;
        List<Map.Entry<Bytes, Field>> fields = new ArrayList<>();
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            Bytes name = BytesCodec.read(input);
            Bytes value = BytesCodec.read(input);
            fields.add(Map.entry(name, new Field(value, input.readVarLong(true))));
            bytes += name.length() + value.length() + OVERHEAD_BYTES;
        }
        return new Hash(OrderStatisticTree.ofSorted(Bytes.BY_HASH, fields), isLarge, arrivals, bytes);
    }
}
