package org.uitto.replicated.internal.copy;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.DoubleSummaryStatistics;
import java.util.IntSummaryStatistics;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoRegistrations;

/**
 * The serializable forms of JDK values in a {@link PortableResult}. An idempotency key stores them, so their ids and
 * their formats are fixed.
 */
public final class ResultStandIns {
    private ResultStandIns() {}

    public static void register(KryoRegistrations registrations) {
        registrations.register(Entry.class, 960);
        registrations.register(Ints.class, 961, new StatisticsSerializer());
        registrations.register(Longs.class, 962, new StatisticsSerializer());
        registrations.register(Doubles.class, 963, new StatisticsSerializer());
    }

    record Entry(@Nullable Object key, @Nullable Object value)
            implements Map.Entry<@Nullable Object, @Nullable Object> {
        @Override
        public @Nullable Object getKey() {
            return key;
        }

        @Override
        public @Nullable Object getValue() {
            return value;
        }

        @Override
        public Object setValue(@Nullable Object other) {
            throw new UnsupportedOperationException("An entry in the result of a transaction belongs to no map");
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Map.Entry<?, ?> entry
                    && Objects.equals(key, entry.getKey())
                    && Objects.equals(value, entry.getValue());
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(key) ^ Objects.hashCode(value);
        }

        @Override
        public String toString() {
            return key + "=" + value;
        }
    }

    static final class Ints extends IntSummaryStatistics {
        Ints(long count, int min, int max, long sum) {
            super(count, min, max, sum);
        }
    }

    static final class Longs extends LongSummaryStatistics {
        Longs(long count, long min, long max, long sum) {
            super(count, min, max, sum);
        }
    }

    static final class Doubles extends DoubleSummaryStatistics {
        /** The JDK refuses a sum of NaN beside other bounds, which infinities of both signs give, so it is added up again. */
        Doubles(long count, double min, double max, double sum) {
            boolean hasBothInfinities = Double.isNaN(sum) && !Double.isNaN(min);
            super(hasBothInfinities ? count - 1 : count, min, max, hasBothInfinities ? Double.NEGATIVE_INFINITY : sum);
            if (hasBothInfinities) {
                combine(new DoubleSummaryStatistics(1, min, max, Double.POSITIVE_INFINITY));
            }
        }
    }

    /** Writes the count, the minimum, the maximum and the sum, with 8 bytes each. */
    private static final class StatisticsSerializer extends Serializer<Object> {
        @Override
        public void write(Kryo kryo, Output output, Object value) {
            long[] numbers = switch (value) {
                case Ints of -> new long[] {of.getCount(), of.getMin(), of.getMax(), of.getSum()};
                case Longs of -> new long[] {of.getCount(), of.getMin(), of.getMax(), of.getSum()};
                case Doubles of ->
                    new long[] {
                        of.getCount(),
                        Double.doubleToLongBits(of.getMin()),
                        Double.doubleToLongBits(of.getMax()),
                        Double.doubleToLongBits(of.getSum())
                    };
                default -> throw new IllegalArgumentException("No statistics: " + value.getClass());
            };
            output.writeLongs(numbers, 0, numbers.length);
        }

        @Override
        public Object read(Kryo kryo, Input input, Class<?> type) {
            long count = input.readLong();
            if (type == Doubles.class) {
                return new Doubles(count, input.readDouble(), input.readDouble(), input.readDouble());
            }
            long min = input.readLong();
            long max = input.readLong();
            long sum = input.readLong();
            return type == Ints.class ? new Ints(count, (int) min, (int) max, sum) : new Longs(count, min, max, sum);
        }
    }
}
